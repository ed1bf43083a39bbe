import { expect, test } from 'vitest';
import { ReleasedMesh } from '../../helpers/released/released-mesh.ts';
import { fieldsIn, replayedReleases } from '../../helpers/released/replayed-releases.ts';

test('replayed releases: the oldest, the last, and each that changed the format, also back to an earlier one', () => {
  const releases = ['a', 'a', 'b', 'b', 'a', 'a', 'a'].map((format, writtenAt) => ({ format, writtenAt }));
  const replayed = replayedReleases(releases.toReversed(), ({ format }) => new Set([format]));
  expect(replayed.map(({ writtenAt }) => writtenAt)).toEqual([0, 2, 4, 6]);
});

test.for([
  ['sign-ins.yaml', ['ae4f214', 'ee5a96e']],
  ['secrets.yaml', ['ee5a96e', '9c8081c']],
  ['hooks.yaml', ['9c8081c', '1905b57']],
] as const)('replayed releases: new fields in %s count, and new keys and times do not', ([name, expected]) => {
  const [oldest] = expected;
  const since = ReleasedMesh.all.find(({ release }) => release === oldest)?.writtenAt ?? 0;
  const until = ReleasedMesh.all.find(({ release }) => release === '61bf48f')?.writtenAt ?? 0;
  const meshes = ReleasedMesh.all.filter(({ writtenAt }) => since <= writtenAt && writtenAt <= until);
  const replayed = replayedReleases(meshes, (mesh) => fieldsIn(mesh.text(name)));
  expect(replayed.map(({ release }) => release)).toEqual([...expected, '61bf48f']);
});

const stored = (kind: string, content: object) =>
  fieldsIn(`directives: |\n  ${JSON.stringify({ kind, content: btoa(JSON.stringify(content)) })}\n`);

test('replayed releases: a new kind of directive, and a new field in its content, are a new format', () => {
  expect(stored('block', { blocked: false })).toEqual(stored('block', { blocked: true }));
  expect(stored('block', { blocked: true, reason: '' })).not.toEqual(stored('block', { blocked: true }));
  expect(stored('maintenance', { blocked: true })).not.toEqual(stored('block', { blocked: true }));
});

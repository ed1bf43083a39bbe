import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FIXED_FILES, filesOfSteps, parseShare } from '../../../scripts/gate-files.ts';
import { findTestFiles, LONGEST_FILES, type TestFile } from '../../../scripts/test-files.ts';

const FILES = findTestFiles();
const GATE = /^gate=\(\n([^]*?)^\)/m.exec(readFileSync('.ci/run', 'utf8'))?.[1] ?? '';
const STEPS = [...GATE.matchAll(/^ +'(\S+)/gm)].map(([, name = '']) => name);
const SHARES = Array.from({ length: 20 }, (_, share) => share);

function filesOfShare(share: number, files: readonly TestFile[] = FILES): readonly string[] {
  return [...filesOfSteps(STEPS, files, share)].flatMap(([step, paths]) => (step.startsWith('share-') ? paths : []));
}

test('shares: twenty consecutive numbers run each file once, except those of npm test, cluster and three tags', () => {
  const expected = FILES.filter(({ suite, tag }) =>
    tag === undefined
      ? !['unit', 'integration', 'cluster'].includes(suite)
      : !['alone', 'external', 'bench'].includes(tag),
  );
  expect(expected.length).toBeGreaterThan(SHARES.length);
  const run = SHARES.flatMap((offset) => filesOfShare(parseShare(`${137 + offset}\n`) ?? Number.NaN));
  expect(run.toSorted()).toEqual(expected.map(({ path }) => path).toSorted());
});

test('shares: every gate runs all fixed files, and no file twice', () => {
  for (const share of SHARES) {
    const run = [...filesOfSteps(STEPS, FILES, share).values()].flat();
    expect(run.toSorted()).toEqual([...new Set([...FIXED_FILES, ...filesOfShare(share)])].toSorted());
  }
});

test('shares: adding or deleting a file moves no other file', () => {
  const added: TestFile = { path: 'test/browser/a/new.test.ts', suite: 'browser', tag: undefined };
  const deleted = filesOfShare(0)[0];
  const changed = [added, ...FILES.filter(({ path }) => path !== deleted)];
  for (const share of SHARES) {
    expect(filesOfShare(share, changed).filter((path) => path !== added.path)).toEqual(
      filesOfShare(share).filter((path) => path !== deleted),
    );
  }
});

test('shares: the longest files exist, and no share has more than two of them, or two of one suite', () => {
  const longest = SHARES.map((share) => filesOfShare(share).filter((path) => LONGEST_FILES.has(path)));
  expect(longest.flat().toSorted()).toEqual([...LONGEST_FILES.keys()].toSorted());
  for (const paths of longest) {
    expect(paths.length, String(paths)).toBeLessThanOrEqual(2);
    expect(new Set(paths.map((path) => path.split('/')[1])).size, String(paths)).toBe(paths.length);
  }
});

test('shares: a step that loses its only file to the share does not run, but keeps the file if it runs alone', () => {
  const file: TestFile = { path: 'test/network/gossip/partition.test.ts', suite: 'network', tag: undefined };
  const share = SHARES.findIndex((number) => filesOfShare(number).includes(file.path));
  expect([...filesOfSteps(['check', 'network', 'share-network', 'share-tools'], [file], share)]).toEqual([
    ['check', []],
    ['share-network', [file.path]],
  ]);
  expect([...filesOfSteps(['network'], [file], share)]).toEqual([['network', [file.path]]]);
});

test.each(['', '\n', '-1', '1.5', '1e3', '0x10', '2l', '3 4', '3\n4\n', '12345678901234567890'])(
  'shares: %j in .ci/share is refused',
  (text) => {
    expect(parseShare(text)).toBeUndefined();
  },
);

test('shares: .ci/share holds a number', () => {
  expect(SHARES).toContain(parseShare(readFileSync('.ci/share', 'utf8')));
});

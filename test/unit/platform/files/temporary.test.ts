import { mkdtemp, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeWhole } from '../../../../src/platform/files/write.ts';

/** No system gives out so high a process id. */
const GONE = 2 ** 30;

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-temporary-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  return folder;
}

test('the first write in a folder deletes the temporary files whose writer is gone, and no other file', async () => {
  const folder = await newFolder();
  const old = `a.muster-${process.ppid}-old.tmp`;
  const gone = [`a.muster-${GONE}-x.tmp`, `b.muster-${process.pid}-x.tmp`, old];
  const kept = [`a.muster-${process.ppid}-x.tmp`, `a.${GONE}`, 'a.tmp'];
  for (const name of [...gone, ...kept]) await writeFile(join(folder, name), '');
  await utimes(join(folder, old), 0, 0);
  await writeWhole(join(folder, 'a'), 'text');
  expect(new Set(await readdir(folder))).toEqual(new Set(['a', ...kept]));
});

test('writers with the same process id do not share a temporary file', async () => {
  const folder = await newFolder();
  await Promise.all(['one', 'two', 'three'].map(async (text) => writeWhole(join(folder, 'a'), text)));
  expect(await readdir(folder)).toEqual(['a']);
});

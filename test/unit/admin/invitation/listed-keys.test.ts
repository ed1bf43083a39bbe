import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { runInProcess } from '../../../helpers/cli/in-process.ts';

const WARNING = /warning: us will ignore the revocations .*:\n {2}muster (.*)\n/;

let parent = '';
const path = (name: string): string => join(parent, name);
const keysOf = async (id: string) =>
  (parse(await readFile(path(`${id}.yaml`), 'utf8')) as { policy?: { keys: string[] } }).policy?.keys;

/** Returns standard error. */
async function muster(line: string): Promise<string> {
  const words = Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word);
  const { code, stderr } = await runInProcess(words);
  if (code !== 0) throw new Error(stderr);
  return stderr;
}

const invite = async (id: string, flags = '') =>
  muster(`invite ${id} --host ${id}.example.com --dir ${path('acme')} --output ${path(`${id}.yaml`)}${flags}`);

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'muster-listed-keys-'));
  await muster(`init acme --dir ${path('acme')}`);
  await invite('eu');
});
afterEach(async () => rm(parent, { recursive: true }));

it.each([
  ['no key', []],
  ['only another key', [newUserKey().publicKey]],
])('an invitation with %s warns, and prints a command that adds the listed one', async (_name, own) => {
  await rm(path('acme/policy.key'));
  const [, command] = WARNING.exec(await invite('us', own.map((key) => ` --policy-key '${key}'`).join(''))) ?? [];
  expect(command).toBeDefined();
  expect((await keysOf('us')) ?? []).toEqual(own);
  expect(await muster(String(command))).not.toMatch(WARNING);
  expect(await keysOf('us')).toEqual([...own, ...((await keysOf('eu')) ?? [])]);
});

it('--drop-policy-keys silences the warning only if the cluster keeps a key', async () => {
  await rm(path('acme/policy.key'));
  expect(await invite('us', ' --drop-policy-keys')).toMatch(WARNING);
  expect(await invite('us', ` --drop-policy-keys --policy-key '${newUserKey().publicKey}'`)).not.toMatch(WARNING);
});

it('an invitation does not ask for a key that the folder has replaced', async () => {
  await rm(path('acme/policy.key'));
  await muster(`policy init --dir ${path('acme')}`);
  expect(await invite('us')).not.toMatch(WARNING);
});

it.each(['dir', 'key'])('policy init --%s does not advise a policy, which only sign-in needs', async (flag) => {
  await rm(path('acme/policy.key'));
  const { stdout } = await runInProcess(['policy', 'init', `--${flag}`, path(flag === 'dir' ? 'acme' : 'new.key')]);
  expect(stdout).toMatch(/keys:\n {6}- \S+\n$/);
});

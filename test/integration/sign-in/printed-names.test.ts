/** `muster block` and `muster unblock` with the names that Muster prints, for users without a session. */
import { createPrivateKey } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { shortKey } from '../../../src/base/metadata.ts';
import { BLOCK_KIND, BlockIndex, blockContent, type NamedUser } from '../../../src/directives/block.ts';
import { signDirective } from '../../../src/directives/signature.ts';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { MESH } from '../../helpers/directives/policy-author.ts';
import { startAgent } from '../../helpers/sign-in/policy-cluster.ts';

const [KEY, BOT_KEY] = [newUserKey(), newUserKey()];
const SUBJECT = 'https://login.example.com#U-7';
const USERS = {
  dave: { username: 'dave@example.com', subject: SUBJECT },
  olga: { username: 'olga@example.com', subject: 'https://login.example.com#U-8' },
  bot: { username: 'bot', subject: 'bot', aliases: [BOT_KEY.publicKey] },
} satisfies Record<string, NamedUser>;

async function start() {
  const agent = await startAgent([KEY.publicKey]);
  const folder = await mkdtemp(join(tmpdir(), 'muster-names-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'clusters.yaml'), JSON.stringify({ mesh: MESH, clusters: [] }));
  await writeFile(join(folder, 'policy.key'), KEY.pem, { mode: 0o600 });
  const muster = async (...args: readonly string[]) =>
    runInProcess([...args, '--yes', `--dir=${folder}`, `--http=${agent.address}`]);
  const apply = async (policy: object): Promise<void> => {
    await writeFile(join(folder, 'policy.yaml'), JSON.stringify(policy));
    expect(await muster('policy', 'apply', join(folder, 'policy.yaml'))).toMatchObject({ code: 0 });
  };
  const index = (): BlockIndex => new BlockIndex(agent.node.directives.current);
  const blocked = (): readonly string[] =>
    Object.entries(USERS).flatMap(([name, user]) => (index().isBlocked(user) ? [name] : []));
  /** Stores a block without subjects under the name as it was typed, as 0.13.0 does. */
  const store = async (name: string): Promise<void> => {
    const content = blockContent({ blocked: true, subjects: [], since: 0 });
    const draft = { kind: BLOCK_KIND, name: name.toLowerCase(), version: 1, content };
    await agent.node.addDirectives([signDirective(draft, MESH, createPrivateKey(KEY.pem))]);
  };
  return { muster, apply, index, blocked, store };
}

it.each([
  [`oidc:${SUBJECT}`, 'dave', SUBJECT],
  ['muster:dave@example.com', 'dave', 'dave@example.com'],
  ['file:bot', 'bot', 'bot'],
])('block and unblock take %s, and sign a name that needs no translation', async (typed, user, plain) => {
  const { muster, index, blocked } = await start();
  expect(await muster('block', typed)).toMatchObject({ code: 0 });
  expect([blocked(), [...index().standing.keys()]]).toEqual([[user], [plain.toLowerCase()]]);
  expect((await muster('block', typed)).stdout).toContain('is blocked already');
  expect(await muster('unblock', typed)).toMatchObject({ code: 0 });
  expect(blocked()).toEqual([]);
});

it.each([[`oidc:${SUBJECT}`], ['former', `--subject=oidc:${SUBJECT}`]])(
  'block %s keeps the exact subject, by which gateways find tunnels, and unblock takes that subject',
  async (...args) => {
    const { muster, index, blocked } = await start();
    await muster('block', ...args);
    expect([...index().standing.values()].flatMap(({ subjects }) => subjects)).toContain(SUBJECT);
    expect(await muster('unblock', 'u-7')).toMatchObject({ code: 0 });
    expect(blocked()).toEqual([]);
  },
);

it.each([BOT_KEY.publicKey, shortKey(BOT_KEY.publicKey)])(
  'block takes the key of a user of the policy',
  async (key) => {
    const { muster, apply, blocked } = await start();
    await apply({ users: [{ name: 'bot', publicKey: BOT_KEY.publicKey, grants: [{ role: 'view', period: '1h' }] }] });
    expect(await muster('block', key)).toMatchObject({ code: 0, stderr: '' });
    expect(blocked()).toEqual(['bot']);
  },
);

it('a stored block of a subject from the audit log holds, and one unblock lifts it with its repetition', async () => {
  const { muster, index, blocked, store } = await start();
  await store(`oidc:${SUBJECT}`);
  expect(blocked()).toEqual(['dave']);
  await muster('block', `oidc:${SUBJECT}`);
  expect(index().standing.get(SUBJECT.toLowerCase())).toMatchObject({ subjects: [SUBJECT] });
  expect(await muster('unblock', `oidc:${SUBJECT}`)).toMatchObject({ code: 0, stderr: '' });
  expect(blocked()).toEqual([]);
});

it('unblock warns of a stored block that has the same name behind a prefix', async () => {
  const { muster, blocked, store } = await start();
  await store('muster:dave@example.com');
  await muster('block', 'dave@example.com');
  expect((await muster('unblock', 'dave@example.com')).stderr).toContain('keeps this user out');
  expect(blocked()).toEqual(['dave']);
});

it('unblock lifts nothing for a subject of two blocks, and suggests nobody for a shared domain', async () => {
  const { muster, index } = await start();
  for (const name of ['olga@example.com', 'former']) await muster('block', name, '--subject', SUBJECT);
  expect(await muster('unblock', `oidc:${SUBJECT}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('unblock them by their names'),
  });
  expect(await muster('unblock', 'dave@example.com')).toMatchObject({
    code: 1,
    stderr: expect.not.stringContaining('olga'),
  });
  expect(index().standing.size).toBe(2);
});

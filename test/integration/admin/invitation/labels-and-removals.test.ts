// @module-tag long
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { addAdmin } from '../../../../src/admin/folder/add-admin.ts';
import { readCa } from '../../../../src/admin/folder/authority.ts';
import { createFolder } from '../../../../src/admin/folder/create.ts';
import { recordRemoval } from '../../../../src/admin/folder/removals.ts';
import { inviteCluster } from '../../../../src/admin/invitation/invite.ts';
import { type InviteFlags, parseInviteFlags } from '../../../../src/cli/invite/flags.ts';
import { createAuthority } from '../../../../src/platform/security/authority.ts';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { invokedAt } from '../../../helpers/admin/recording-invocation.ts';

const NOW = Date.parse('2026-11-21T12:00:00Z');
const HOUR_MS = 3_600_000;

let folder = '';
beforeEach(async () => {
  folder = join(await mkdtemp(join(tmpdir(), 'muster-labels-')), 'acme');
  await createFolder(folder, 'acme', await createAuthority('acme', new Date(NOW)));
  await invite('hq', { host: 'hq.example.com' });
});
afterEach(async () => rm(join(folder, '..'), { recursive: true }));

/** @throws {Error} with what the command would print */
async function invite(id: string, flags: InviteFlags, now = NOW) {
  const given = parseInviteFlags(id, flags);
  if (!given.ok) throw new Error(given.error.join());
  const invited = await inviteCluster(folder, given.value, invokedAt(now));
  if (!invited.ok) throw new Error(invited.error);
  // Helm reads YAML 1.1.
  const file = parse(invited.value.config, { version: '1.1' }) as {
    cluster?: { labels?: object; apiEndpoint?: string };
    gossip: { tls: { cert: string } };
  };
  return { file, labels: file.cluster?.labels, notices: invited.value.notices.join('\n') };
}

async function listText(): Promise<string> {
  return readFile(join(folder, 'clusters.yaml'), 'utf8');
}

async function edit(path: string, change: (text: string) => string): Promise<void> {
  await writeFile(path, change(await readFile(path, 'utf8')));
}

const append = async (lines: string) => edit(join(folder, 'clusters.yaml'), (text) => `${text}    ${lines}\n`);
const listedLabels = async () => (parse(await listText()) as { clusters: { labels: object }[] }).clusters[0]?.labels;
const many = (count: number, prefix = '') => Array.from({ length: count }, (_, at) => `${prefix}k${at}=v`);

describe('muster invite --label', () => {
  it.each([
    [{ host: 'a.example.com' }, false],
    [{ outbound: true }, false],
    [{ outbound: true }, true],
  ])('writes the labels as text, and keeps them: %j, with a Secret: %s', async (reach, hasSecret) => {
    const secret = hasSecret ? { secretFile: join(folder, '..', 'keys.yaml') } : {};
    const labels = { on: 'no', 'example.com/zone': '010', empty: '' };
    const label = ['on=no,example.com/zone=010', 'empty='];
    expect((await invite('a', { ...reach, ...secret, label })).labels).toEqual(labels);
    expect(parse(await listText())).toMatchObject({ clusters: [{ id: 'hq' }, { labels }] });
    expect((await invite('a', secret)).labels).toEqual(labels);
  });

  it('changes and drops single labels, also in the file that it replaces', async () => {
    const output = join(folder, '..', 'a.yaml');
    await invite('a', { outbound: true, output, label: ['env=dev', 'team=shop'] });
    await edit(output, (text) => text.replace('  labels:\n', '  labels:\n    own: mine\n'));
    await edit(join(folder, 'clusters.yaml'), (text) => `# my note\n${text}`);
    expect((await invite('a', { output, label: ['env=prod', 'team-'] })).labels).toEqual({ env: 'prod', own: 'mine' });

    await edit(output, (text) => text.replace('"prod"', '"test"'));
    const restored = await invite('a', { output, label: ['evn-'] });
    expect(restored.labels).toEqual({ env: 'prod', own: 'mine' });
    expect(restored.notices).toMatch(/no label evn to drop\nthe label env is "prod" again/);

    expect((await invite('a', { output, label: ['env-', 'own-'] })).file).not.toHaveProperty('cluster');
    expect(await listText()).toMatch(/^# my note\n(?!.*labels)/s);
  });

  it.each([
    [['env'], /must be KEY=VALUE/],
    [[''], /must be KEY=VALUE/],
    [['env=a b'], /the value of label "env"/],
    [['-env=a'], /the key of a label/],
    [['env=a', 'env=b'], /given twice/],
    [['env=a', 'env-'], /given twice/],
    [many(64), /at most 64 labels, got 65/],
    [many(60, `${'abcde.'.repeat(30)}com/`), /must be shorter/],
  ])('refuses what an agent would refuse, and changes nothing (%#)', async (label, message) => {
    await invite('a', { outbound: true, label: ['first=1'] });
    const before = await listText();
    await expect(invite('a', { label })).rejects.toThrow(message);
    expect(await listText()).toBe(before);
  });

  it('keeps a note of the user that is called labels', async () => {
    await edit(join(folder, 'clusters.yaml'), (text) => `${text}    labels: { ask: the shop team }\n`);
    expect((await invite('hq', {})).labels).toBeUndefined();
    expect(await listText()).toContain('ask: the shop team');
  });
});

const endpointOf = async (id: string, flags: InviteFlags) => (await invite(id, flags)).file.cluster?.apiEndpoint;

describe('muster invite --api-endpoint', () => {
  const apiEndpoint = 'https://api.example.org:6443';

  it.each([
    [{ host: 'a.example.com' }, false],
    [{ outbound: true }, false],
    [{ outbound: true }, true],
  ])('stays in later invitations until it is removed: %j, with a Secret: %s', async (reach, hasSecret) => {
    const secret = hasSecret ? { secretFile: join(folder, '..', 'keys.yaml') } : {};
    const output = join(folder, '..', 'a.yaml');
    expect(await endpointOf('a', { ...reach, ...secret, apiEndpoint })).toBe(apiEndpoint);
    expect(await endpointOf('a', { ...secret, output })).toBe(apiEndpoint);
    expect(await endpointOf('a', { output, keepKeys: true, apiEndpoint: 'https://[::1]' })).toBe('https://[::1]');
    expect(await endpointOf('a', { output, keepKeys: true, apiEndpoint: '' })).toBeUndefined();
    expect(await endpointOf('a', secret)).toBeUndefined();
  });

  it('says that it replaces another value in the file', async () => {
    const output = join(folder, '..', 'hq.yaml');
    await invite('hq', { output, apiEndpoint });
    await edit(output, (text) => text.replace(apiEndpoint, 'https://other.example.org'));
    expect(await invite('hq', { output })).toMatchObject({
      file: { cluster: { apiEndpoint } },
      notices: expect.stringContaining(`the API endpoint is "${apiEndpoint}" again`),
    });
  });

  it('neither publishes nor changes a note that is called apiEndpoint', async () => {
    await append('apiEndpoint: https://note.example.org');
    expect(await endpointOf('hq', {})).toBeUndefined();
    expect(await endpointOf('hq', { apiEndpoint })).toBe(apiEndpoint);
    expect(await endpointOf('hq', { apiEndpoint: '' })).toBeUndefined();
    expect(await listText()).toContain(' apiEndpoint: https://note.example.org\n');
  });

  it.each(['api.example.org', 'https://me:hunter2@api.example.org'])('never publishes %s', async (url) => {
    await expect(invite('hq', { apiEndpoint: url })).rejects.toThrow(/^--api-endpoint: must (?!.*hunter2)/);
    await append(`publishedApiEndpoint: ${url}`);
    expect(await endpointOf('hq', {})).toBeUndefined();
  });
});

it('a list that begins with %YAML 1.1 is edited, and keeps its values as they were typed', async () => {
  await append('labels: &all { gpu: no }\n    notes: { <<: *all, since: 2026-01-01, opens: 8:30 }');
  await edit(join(folder, 'clusters.yaml'), (text) => `%YAML 1.1\n---\n${text}`);
  const before = await listText();
  await invite('no', { outbound: true });
  expect(await listText()).toContain(before);
  expect((await invite('hq', { label: ['on=off'] })).labels).toEqual({ gpu: 'no', on: 'off' });
  expect(parse(await listText())).toMatchObject({ clusters: [{ labels: { on: 'off' } }, { id: 'no' }] });
});

describe('what a command cannot read', () => {
  it.each([
    ['{ env: prod, gpu: }', null],
    ['{ env: prod, gpu }', null],
    ['{ env: prod, gpu: a b }', 'a b'],
    ['{ env: prod, gpu: [a] }', ['a']],
    ['\n      env: prod\n      gpu:', null],
  ])('stays in the labels %j, and takes no other label away', async (labels, gpu) => {
    await append(`labels: ${labels}`);
    expect((await invite('hq', {})).labels).toEqual({ env: 'prod' });
    expect(await listedLabels()).toEqual({ env: 'prod', gpu });
    await invite('hq', { label: ['env-', 'zone=010'] });
    expect(await listedLabels()).toEqual({ zone: '010', gpu });
    await invite('hq', { label: ['gpu=yes'] });
    expect(await listedLabels()).toEqual({ zone: '010', gpu: 'yes' });
  });

  it.each(['labels: env=prod', 'labels: [ env=prod ]', 'policyKeys: ask the team'])(
    'becomes a comment if it is replaced: %s',
    async (line) => {
      await edit(join(folder, 'clusters.yaml'), (text) => text.replace(/ *policyKeys.*\n/, ''));
      await append(line);
      await invite('hq', { label: ['a=b'], policyKey: [newUserKey().publicKey] });
      expect(await listText()).toContain(`# ${line}\n`);
    },
  );

  it.each(['labels: *all', 'labels: { <<: *all }', '<<: { labels: *all }'])('stays in a list with %s', async (line) => {
    await append('labels: &all { env: prod, gpu: }\n    room: "0123" # my note');
    await invite('a', { outbound: true });
    await append(line);
    await invite('a', { label: ['env-'] });
    expect(await listText()).toContain('room: "0123" # my note');
    const { clusters } = parse(await listText()) as { clusters: { labels: object }[] };
    expect(clusters.map(({ labels }) => labels)).toEqual([{ env: 'prod', gpu: null }, { gpu: null }]);
  });

  it.each([
    ['env=prod', '# labels: env=prod'],
    ['{ gpu: }', 'gpu:'],
  ])('stays in the file of --output with the labels %s', async (labels, kept) => {
    const output = join(folder, '..', 'hq.yaml');
    await writeFile(output, `nodeId: hq\nmesh: acme\ncluster:\n  labels: ${labels}\n`);
    await invite('hq', { output, label: ['a=b'] });
    expect(await readFile(output, 'utf8')).toContain(kept);
  });

  it.each(['admins.json', 'removals.json'])('stays in %s', async (file) => {
    const admin = { name: 'ci', publicKey: newUserKey().publicKey, caKey: (await readCa(folder)).caKey };
    const change = async () =>
      Promise.all([addAdmin(folder, admin), recordRemoval(folder, 'ci', { revoked: false, from: NOW })]);
    await change();
    await edit(join(folder, file), (text) => text.replace('{', '{"note":"mine",'));
    expect(await change()).toMatchObject([{ ok: true }, { ok: true }]);
    expect(await readFile(join(folder, file), 'utf8')).toContain('"note":"mine"');
  });
});

describe('muster invite after muster remove', () => {
  const from = NOW - HOUR_MS + 1;

  it.each([
    ['in the same second', 0, NOW - HOUR_MS + 1_000],
    ['with a clock that is two hours slow', -2 * HOUR_MS, NOW - HOUR_MS + 1_000],
    ['a day later', 24 * HOUR_MS, NOW + 23 * HOUR_MS],
  ])('issues a certificate that the removal admits: %s', async (_, shift, start) => {
    await invite('ci', { outbound: true });
    await recordRemoval(folder, 'ci', { revoked: false, from, removed: true });
    const { file } = await invite('ci', { outbound: true }, NOW + shift);
    expect(Date.parse(new X509Certificate(file.gossip.tls.cert).validFrom)).toBe(start);
  });

  it('deletes only that cluster from the list, and its successor inherits no labels', async () => {
    const output = join(folder, '..', 'ci.yaml');
    await edit(join(folder, 'clusters.yaml'), (text) => `${text}    room: "0123" # my note\n`);
    const before = await listText();
    await invite('ci', { outbound: true, output, label: ['env=prod'] });
    await recordRemoval(folder, 'ci', { revoked: false, from, removed: true });
    expect(await listText()).toBe(before);
    expect((await invite('ci', { outbound: true, output })).labels).toBeUndefined();
    await recordRemoval(folder, 'ci', { revoked: false, from, removed: true });
    expect(await listText()).toContain('id: ci');
  });

  it('says that a revoked cluster needs to be readmitted', async () => {
    await recordRemoval(folder, 'ci', { revoked: true, issued: from, removed: true });
    expect((await invite('ci', { outbound: true })).notices).toContain('muster revoke --undo ci');
    expect(await listText()).toContain('revoked: true');
  });

  it('names a damaged file of removals', async () => {
    await writeFile(join(folder, 'removals.json'), '[{}]');
    await expect(invite('ci', { outbound: true })).rejects.toThrow('removals.json is damaged');
  });
});

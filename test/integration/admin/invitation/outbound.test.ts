// @module-tag long
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { createFolder } from '../../../../src/admin/folder/create.ts';
import { inviteCluster } from '../../../../src/admin/invitation/invite.ts';
import { type InviteFlags, parseInviteFlags } from '../../../../src/cli/invite/flags.ts';
import { loadAuthConfig } from '../../../../src/platform/config/auth.ts';
import { createAuthority } from '../../../../src/platform/security/authority.ts';
import { authCertificateProblem } from '../../../../src/sign-in/auth/certificate.ts';
import { recordingInvocation } from '../../../helpers/admin/recording-invocation.ts';
import { configOf, inputOf } from '../../../unit/platform/config/inputs.ts';

const OUTBOUND = { outbound: true };

let parent = '';
let list = '';
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'muster-invite-'));
  list = join(parent, 'acme', 'clusters.yaml');
  await createFolder(join(parent, 'acme'), 'acme', await createAuthority('acme', new Date()));
});
afterEach(async () => rm(parent, { recursive: true }));

async function invite(id: string, flags: InviteFlags = {}) {
  const invitation = parseInviteFlags(id, flags);
  if (!invitation.ok) throw new Error(invitation.error.join('\n'));
  const invited = await inviteCluster(join(parent, 'acme'), invitation.value, recordingInvocation());
  if (!invited.ok) throw new Error(invited.error);
  const { config: file, notices } = invited.value;
  return { file, notices, settings: parse(file) as Record<string, unknown> };
}

async function inviteReachable(...ids: readonly string[]): Promise<void> {
  for (const id of ids) await invite(id, { host: `${id}.example.com` });
}

async function entryOf(id: string): Promise<unknown> {
  const { clusters } = parse(await readFile(list, 'utf8')) as { clusters: { id: string }[] };
  const {
    notBefore: _,
    notAfter: __,
    ...entry
  } = { notBefore: '', notAfter: '', ...clusters.find((one) => one.id === id) };
  return entry;
}

describe('muster invite --outbound', () => {
  it('writes a file without host or port, with the reachable clusters as bootstrap peers', async () => {
    await inviteReachable('eu', 'us');
    await invite('store-1', OUTBOUND);
    const { settings, file } = await invite('store-2', OUTBOUND);
    expect(settings).toEqual({
      nodeId: 'store-2',
      mesh: 'acme',
      outbound: true,
      gossip: { bootstrapPeers: ['eu.example.com:7946', 'us.example.com:7946'], tls: expect.any(Object) },
      auth: { tls: expect.any(Object) },
    });
    expect(configOf({ file })).toMatchObject({ outbound: true, isRelay: false, rollingUpdate: false });
    const proxied = configOf({ file: file.replace('# proxy:', 'proxy:') });
    expect(proxied.gossip.proxy?.address).toEqual({ host: 'proxy.example.com', port: 3128 });
  });

  it.each(['store-17', 'Store_17.EU'])('gives the auth server of %s a fit certificate and a free port', async (id) => {
    await inviteReachable('eu');
    const { file } = await invite(id, OUTBOUND);
    const loaded = loadAuthConfig(inputOf({ file: file.replace('# usersFile', 'usersFile') }));
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
    const { tls: { cert } = { cert: '' }, meshCa = '', bind } = loaded.value;
    expect(authCertificateProblem(cert, loaded.value, meshCa)).toBeUndefined();
    expect(new X509Certificate(cert).subjectAltName).toMatch(/, DNS:localhost, IP Address:127.0.0.1$/);
    expect(bind).toEqual({ host: '127.0.0.1', port: 0 });
  });

  it('writes Helm values without keys, and without an empty section that would drop defaults', async () => {
    await inviteReachable('eu');
    const secretFile = join(parent, 'keys.yaml');
    const { settings } = await invite('store', { outbound: true, relay: ['eu'], secretFile });
    expect(settings).toEqual({
      nodeId: 'store',
      mesh: 'acme',
      outbound: true,
      relays: ['eu'],
      gossip: { bootstrapPeers: ['eu.example.com:7946'] },
      kubernetes: { existingSecret: 'muster-keys' },
    });
    expect(await readFile(secretFile, 'utf8')).toContain('auth.key: ');
    expect(() => configOf({ file: JSON.stringify(settings) })).toThrow('kubernetes');
  });

  it('puts the cluster into the bootstrap list of nobody', async () => {
    await inviteReachable('eu');
    await invite('store', OUTBOUND);
    const { file } = await invite('us', { host: 'us.example.com' });
    expect(file).not.toMatch(/store|invalid/);
    expect(await entryOf('store')).toEqual({ id: 'store', outbound: true });
  });

  it('fails and changes nothing if no other cluster is reachable', async () => {
    await expect(invite('store', OUTBOUND)).rejects.toThrow(
      /^store needs a reachable.*\n {2}muster invite ID --host HOST$/,
    );
    await inviteReachable('eu');
    await invite('store', OUTBOUND);
    const before = await readFile(list, 'utf8');
    await expect(invite('eu', OUTBOUND)).rejects.toThrow('eu needs a reachable');
    expect(await readFile(list, 'utf8')).toBe(before);
  });

  it.each<[InviteFlags, string]>([
    [{ host: 'a.example.com' }, '--host'],
    [{ gossipPort: '443' }, '--gossip-port'],
    [{ gossipBindPort: '443' }, '--gossip-bind-port'],
    [{ authHost: 'a.example.com' }, '--auth-host'],
    [{ authPort: '443' }, '--auth-port'],
    [{ authBindPort: '443' }, '--auth-bind-port'],
    [{ noRelay: true }, '--no-relay'],
  ])('conflicts with %j', async (flags, flag) => {
    await expect(invite('store', { ...flags, outbound: true })).rejects.toThrow(
      `${flag}: must not be given with --outbound`,
    );
  });

  it.each<[InviteFlags, RegExp]>([
    [{}, /^--host is required.*give --outbound$/],
    [{ relay: ['eu'] }, /^--relay needs --outbound/],
    [{ relay: ['eu'], host: 'a.example.com' }, /^--relay needs --outbound/],
    [{ relay: ['eu,store'], outbound: true }, /^--relay: must name other clusters than this one, got "store"$/],
    [{ relay: ['eu.example.com:7946'], outbound: true }, /^--relay: must be a list of member ids/],
    [
      { host: 'store.outbound.invalid' },
      /^--host: must be a DNS name or an IP address that the other clusters can reach/,
    ],
  ])('refuses %j', async (flags, message) => {
    await expect(invite('store', flags)).rejects.toThrow(message);
  });
});

describe('the renewal of an outbound cluster', () => {
  beforeEach(async () => {
    await inviteReachable('eu', 'us', 'ap');
    await invite('store', { outbound: true, relay: ['eu', 'us,eu'] });
  });

  it.each([{}, OUTBOUND])('keeps it outbound with its relays, and prints no notice of them, with %j', async (flags) => {
    expect(await invite('store', flags)).toMatchObject({
      settings: { outbound: true, relays: ['eu', 'us'] },
      notices: expect.not.arrayContaining([expect.stringMatching(/dials|relay of/)]),
    });
  });

  it('takes other relays, or any relay with an empty --relay', async () => {
    await invite('store', { relay: ['ap', 'us'] });
    expect(await entryOf('store')).toEqual({ id: 'store', outbound: true, relays: ['ap', 'us'] });
    expect((await invite('store', { relay: [''] })).settings).not.toHaveProperty('relays');
    expect(await entryOf('store')).toEqual({ id: 'store', outbound: true });
  });

  it('keeps the comments among its relays', async () => {
    const relays = 'relays:\n      - eu\n      - us # the nearest';
    await writeFile(list, (await readFile(list, 'utf8')).replace(/relays: .*/, relays));
    await invite('store');
    expect(await readFile(list, 'utf8')).toContain('- us # the nearest');
  });

  it('makes it reachable with --host, and outbound again with --outbound', async () => {
    await expect(invite('store', { authPort: '443' })).rejects.toThrow(/^--auth-port is for a reachable.*add --host$/);
    const { file } = await invite('store', { host: 'store.example.com', authHost: 'login.example.com', noRelay: true });
    expect(configOf({ file })).toMatchObject({ outbound: false, relays: [] });
    expect(await entryOf('store')).toEqual({
      id: 'store',
      address: 'store.example.com:7946',
      authPort: 8443,
      authHost: 'login.example.com',
      noRelay: true,
    });
    const back = await invite('store', OUTBOUND);
    expect(back.file).not.toContain('store.example.com');
    expect(back.notices).toContainEqual(expect.stringMatching(/^store was reachable at store.example.com:7946/));
    expect(await entryOf('store')).toEqual({ id: 'store', outbound: true });
  });
});

describe('rollingUpdate in the file of an outbound cluster', () => {
  beforeEach(async () => inviteReachable('eu'));

  it('stays if the user has added it, and goes when the cluster becomes reachable', async () => {
    const output = join(parent, 'store.yaml');
    const { file } = await invite('store', { ...OUTBOUND, output });
    await writeFile(output, `${file}kubernetes:\n  rollingUpdate: true\n`);
    const again = await invite('store', { output });
    expect(again.settings).toHaveProperty('kubernetes.rollingUpdate', true);
    expect(configOf({ file: again.file })).toMatchObject({ outbound: true, rollingUpdate: false });
    expect((await invite('store', { host: 'store.example.com', output })).file).not.toContain('rollingUpdate');
  });
});

describe('muster invite --no-relay', () => {
  it('lasts through a renewal, and keeps the cluster a bootstrap peer', async () => {
    await invite('eu', { host: 'eu.example.com', noRelay: true });
    expect(configOf({ file: (await invite('eu')).file })).toMatchObject({ noRelay: true, isRelay: false });
    const { settings, notices } = await invite('store', OUTBOUND);
    expect(settings).toMatchObject({ gossip: { bootstrapPeers: ['eu.example.com:7946'] } });
    expect(notices).toEqual([expect.stringMatching(/^no invited cluster relays for store/)]);
  });
});

describe('the notices about outbound clusters', () => {
  it('name what a new one dials, and how to name a proxy', async () => {
    await invite('eu', { host: 'eu.example.com', authHost: 'login.example.com', authPort: '443' });
    await inviteReachable('us');
    expect((await invite('store', OUTBOUND)).notices).toEqual([
      'store needs no open port. It connects to eu.example.com:7946, us.example.com:7946 (with sign-in, also to login.example.com:443, us.example.com:8443)',
      expect.stringMatching(/a sidecar cannot relay$/),
      expect.stringMatching(/behind a proxy, set gossip\.proxy/),
    ]);
  });

  it('warn of a single relay, and name the files to replace when a second one comes', async () => {
    await inviteReachable('eu');
    expect((await invite('store', OUTBOUND)).notices.slice(3)).toEqual([
      'eu is the only relay of store, which is cut off while eu is down. Invite another cluster with --host',
    ]);
    expect((await invite('us', { host: 'us.example.com' })).notices).toEqual([
      expect.stringMatching(/^eu was invited first/),
      expect.stringMatching(/^eu is the only bootstrap peer of store\. To add us, invite each again with --keep-keys/),
    ]);
  });

  it('name each --relay that is unknown, outbound or does not relay', async () => {
    await inviteReachable('eu', 'us');
    await invite('ap', { host: 'ap.example.com', noRelay: true });
    await invite('edge', OUTBOUND);
    expect((await invite('store', { outbound: true, relay: ['eu', 'ue', 'edge', 'ap'] })).notices.slice(3)).toEqual([
      expect.stringMatching(/^the relay ue is not in clusters.yaml/),
      'edge cannot relay, because it is outbound',
      expect.stringMatching(/^ap does not relay/),
      expect.stringMatching(/^eu is the only relay of store.*Name two reachable clusters with --relay$/),
    ]);
  });

  it.each([OUTBOUND, { noRelay: true }])('name those that lose their second relay by %j', async (flags) => {
    await inviteReachable('eu', 'us', 'ap');
    await invite('free', OUTBOUND);
    await invite('bound', { outbound: true, relay: ['eu', 'us'] });
    await invite('other', { outbound: true, relay: ['ap'] });
    expect((await invite('us', flags)).notices.at(-1)).toBe(
      'us no longer relays, which leaves fewer than two relays for bound',
    );
  });
});

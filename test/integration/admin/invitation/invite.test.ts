// @module-tag long
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { createFolder } from '../../../../src/admin/folder/create.ts';
import { findFolder } from '../../../../src/admin/folder/find.ts';
import { parseMeshName } from '../../../../src/admin/folder/mesh-name.ts';
import { inviteCluster } from '../../../../src/admin/invitation/invite.ts';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { STANDARD_IDENTITY } from '../../../../src/base/node-identity.ts';
import { short } from '../../../../src/base/text.ts';
import { type InviteFlags, parseInviteFlags } from '../../../../src/cli/invite/flags.ts';
import { createAuthority } from '../../../../src/platform/security/authority.ts';
import { type PemCredentials, parseCredentials } from '../../../../src/platform/security/credentials.ts';
import { newUserKey, publicKeyOf } from '../../../../src/platform/security/user-key.ts';
import { firstUserFiles } from '../../../../src/sign-in/admin/first-user.ts';
import { parsePolicy } from '../../../../src/sign-in/auth/policy/file.ts';
import { invokedAt } from '../../../helpers/admin/recording-invocation.ts';
import { configOf } from '../../../unit/platform/config/inputs.ts';

const NOW = new Date('2026-11-21T12:00:00Z');

let parent = '';
let folder = '';
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'muster-invite-'));
  folder = join(parent, 'acme');
  await createFolder(folder, 'acme', await createAuthority('acme', NOW));
});
afterEach(async () => rm(parent, { recursive: true }));

/** Invites a cluster and returns what is printed. */
async function printed(id: string, flags: InviteFlags = { host: `${id}.example.com` }) {
  const invitation = parseInviteFlags(id, flags);
  if (!invitation.ok) throw new Error(invitation.error.join());
  const invited = await inviteCluster(folder, invitation.value, invokedAt(NOW));
  if (!invited.ok) throw new Error(invited.error);
  return invited.value;
}

/** Invites a cluster and returns its configuration file. */
async function invite(id: string, flags?: InviteFlags): Promise<string> {
  return (await printed(id, flags)).config;
}

async function listText(): Promise<string> {
  return readFile(join(folder, 'clusters.yaml'), 'utf8');
}

async function inviteAndEdit(edit: (text: string) => string): Promise<void> {
  await invite('a', { host: 'a.example.com', authPort: '443', days: '90' });
  await invite('b');
  await writeFile(join(folder, 'clusters.yaml'), edit(await listText()));
}

async function filesOfMesh(): Promise<readonly string[]> {
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile());
  return Promise.all(files.map(async ({ parentPath, name }) => readFile(join(parentPath, name), 'utf8')));
}

describe('muster init', () => {
  it('lets only the owner read the key of the CA', async () => {
    expect((await stat(join(folder, 'ca.key'))).mode & 0o777).toBe(0o600);
  });

  it('changes nothing when the folder exists', async () => {
    const before = await readFile(join(folder, 'ca.crt'), 'utf8');
    const created = await createFolder(folder, 'acme', await createAuthority('acme', NOW));
    expect(created.ok ? '' : created.error).toMatch(/acme already exists; nothing was changed$/);
    expect(await readFile(join(folder, 'ca.crt'), 'utf8')).toBe(before);
  });

  it('accepts only names that are valid in a certificate', () => {
    expect(parseMeshName('acme-2.prod')).toEqual({ ok: true, value: 'acme-2.prod' });
    expect(parseMeshName('Acme')).toEqual({ ok: false, error: ['MESH: must be in lower case, got "Acme"'] });
    expect(parseMeshName('a/b')).toMatchObject({ ok: false, error: [expect.stringMatching(/^MESH: must be 1 to 63/)] });
  });
});

describe('the policy keys of an invited cluster', () => {
  it('are absent if the folder has none', async () => {
    expect(parse(await invite('a'))).not.toHaveProperty('policy');
  });

  it('are the present and the next one, also in values without secrets', async () => {
    const [present, next] = [newUserKey(), newUserKey()];
    await writeFile(join(folder, 'policy.key'), present.pem);
    await writeFile(join(folder, 'policy.next.key'), next.pem);
    const secretFile = join(parent, 'keys.yaml');
    for (const file of [await invite('a'), await invite('b', { outbound: true, secretFile })]) {
      expect(parse(file)).toMatchObject({ policy: { keys: [present.publicKey, next.publicKey] } });
      expect(file).not.toContain(present.pem.split('\n')[1]);
    }
  });

  it('must not be damaged, and are never replaced by the output', async () => {
    const output = join(folder, 'policy.key');
    await expect(invite('a', { host: 'a.example.com', output })).rejects.toThrow(/is the policy\.key of the mesh/);
    await writeFile(output, newUserKey().pem.slice(0, 60));
    await expect(invite('a')).rejects.toThrow(/policy\.key is invalid: the key is cut off/);
    expect(await listText()).not.toContain('id: a');
  });
});

/** Edits the file of the cluster `a`, and writes another invitation to it. */
async function renewed(edit: (text: string) => string, flags: InviteFlags = {}) {
  const output = join(parent, 'a.yaml');
  await invite('relay');
  await writeFile(output, edit(await invite('a', { host: 'a.example.com', authHost: 'login.example.com' })));
  const { notices } = await printed('a', { ...flags, output });
  const text = await readFile(output, 'utf8');
  return { text, settings: parse(text) as Record<string, unknown>, notices: notices.join('\n') };
}
const withRoles = (text: string) => text.replace('\nauth:\n', '\nauth:\n  grantableRoles: [edit] # ours\n');

describe('an invitation into an existing file', () => {
  it('keeps and names the settings that the user has added', async () => {
    const labels = '\ncluster:\n  labels: { rack: 0123, id: *id }\n';
    const { text, settings, notices } = await renewed(
      (old) =>
        `${withRoles(old).replace('nodeId: ', 'nodeId: &id ').replace('\ncluster:\n', labels)}log:\n  level: debug\n`,
      { authPort: '443' },
    );
    expect(settings).toMatchObject({
      cluster: { apiPort: 443, labels: { rack: '0123', id: 'a' } },
      auth: { grantableRoles: ['edit'] },
      log: { level: 'debug' },
    });
    expect(text).toMatch(/^# Configuration of a [^]*# ours/);
    expect(notices).toContain('a.yaml: cluster.labels.rack, cluster.labels.id, auth.grantableRoles, log.level');
  });

  it('drops the addresses and keys of the last invitation', async () => {
    const { settings } = await renewed(withRoles, { outbound: true, secretFile: join(parent, 'keys.yaml') });
    expect(settings['auth']).toEqual({ grantableRoles: ['edit'] });
    expect(Object.keys(settings['gossip'] ?? {})).toEqual(['bootstrapPeers']);
    expect(settings).not.toHaveProperty('cluster');
  });

  it('keeps policy keys if the folder has none, and names those that --drop-policy-keys removes', async () => {
    const [{ publicKey }, { pem }] = [newUserKey(), newUserKey()];
    const { settings } = await renewed((old) => `${old}policy: { keys: [${publicKey}] }\n`);
    expect(settings['policy']).toEqual({ keys: [publicKey] });
    await writeFile(join(folder, 'policy.key'), pem);
    const { config, notices } = await printed('a', { output: join(parent, 'a.yaml'), dropPolicyKeys: true });
    expect(config).not.toContain(publicKey);
    expect(notices.join()).toContain(`no longer has the policy key ${publicKey.slice(16, 24)}`);
  });
});

describe('muster init --user', () => {
  it.each(['alice@example.com', 'no', '0123', 'Ana "A" #1: ü'])('writes a policy with the key of %s', (name) => {
    const files = firstUserFiles(name);
    const { 'policy.yaml': policy = '', 'user.key': key = '' } = files.ok ? files.value : {};
    const keys = [publicKeyOf(createPrivateKey(key))];
    expect(parsePolicy(policy)).toMatchObject({
      value: { users: [{ name, keys, grants: [{ role: 'muster-view' }] }] },
    });
  });

  it.each(['', 'a'.repeat(254)])('refuses a name that no policy can have', (name) => {
    expect(firstUserFiles(name)).toMatchObject({ ok: false, error: expect.stringMatching(/^--user: must be/) });
  });
});

describe('the configuration file of an invited cluster', () => {
  it('has all that the cluster needs', async () => {
    const config: unknown = parse(
      await invite('prod-eu', { host: 'eu.example.com', gossipPort: '17946', authPort: '443' }),
    );
    expect(config).toEqual({
      nodeId: 'prod-eu',
      mesh: 'acme',
      cluster: { apiPort: 443 },
      gossip: {
        bind: '0.0.0.0:17946',
        advertise: 'eu.example.com:17946',
        bootstrapPeers: ['eu.example.com:17946'],
        tls: {
          cert: expect.stringMatching(/^-----BEGIN CERTIFICATE-----\n/),
          key: expect.stringMatching(/^-----BEGIN PRIVATE KEY-----\n/),
          ca: await readFile(join(folder, 'ca.crt'), 'utf8'),
        },
      },
      auth: {
        bind: '0.0.0.0:443',
        tls: {
          cert: expect.stringMatching(/^-----BEGIN CERTIFICATE-----\n/),
          key: expect.stringMatching(/^-----BEGIN PRIVATE KEY-----\n/),
        },
      },
    });
  });

  it.each([
    ['eu.example.com', 'DNS:eu.example.com'],
    ['2001:db8::1', 'IP Address:2001:DB8:0:0:0:0:0:1'],
  ])('has a certificate for the auth server at %s, which agents refuse', async (host, name) => {
    const { auth, gossip } = parse(await invite('prod-eu', { host })) as Record<
      'auth' | 'gossip',
      { readonly tls: PemCredentials }
    >;
    const certificate = new X509Certificate(auth.tls.cert);
    expect(certificate.subjectAltName).toBe(`URI:spiffe://acme/auth/prod-eu, ${name}`);
    expect(certificate.checkPrivateKey(createPrivateKey(auth.tls.key))).toBe(true);
    const owner = { mesh: 'acme', identity: STANDARD_IDENTITY, id: nodeId('prod-eu'), at: unixMillis(NOW.getTime()) };
    expect(parseCredentials({ ...auth.tls, ca: gossip.tls.ca }, owner)).toEqual({
      ok: false,
      error: expect.stringContaining('spiffe://acme/auth/prod-eu'),
    });
  });

  it('has the same CA if the files of the mesh were saved as UTF-16 with CRLF', async () => {
    const ca = await readFile(join(folder, 'ca.crt'), 'utf8');
    for (const name of await readdir(folder)) {
      const text = await readFile(join(folder, name), 'utf8');
      await writeFile(join(folder, name), `\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    }
    const config = await invite('prod-eu');
    expect(config).not.toContain('\r');
    expect(parse(config).gossip.tls.ca.trim()).toBe(ca.trim());
  });

  it('is a valid configuration of an agent', async () => {
    const { nodeId, gossip } = configOf({ file: await invite('prod-eu') });
    const { cert = '', key = '', ca = '' } = gossip.tls;
    const owner = { mesh: 'acme', identity: gossip.tls.identity, id: nodeId, at: unixMillis(NOW.getTime()) };
    expect(parseCredentials({ cert, key, ca }, owner)).toMatchObject({ ok: true });
  });

  it('has the addresses of all clusters invited so far', async () => {
    await invite('prod-eu');
    expect(parse(await invite('prod-us'))).toMatchObject({
      gossip: { bootstrapPeers: ['prod-eu.example.com:7946', 'prod-us.example.com:7946'] },
    });
  });

  it('has at most 16 addresses', async () => {
    const dates = 'notBefore: 2026-01-01T00:00:00Z, notAfter: 2028-01-01T00:00:00Z';
    const clusters = Array.from({ length: 40 }, (_, at) => `- { id: c${at}, address: "c${at}:7946", ${dates} }\n`);
    await writeFile(join(folder, 'clusters.yaml'), `mesh: acme\nclusters:\n${clusters.join('')}`);
    expect(configOf({ file: await invite('prod-eu') }).gossip.bootstrapPeers).toHaveLength(16);
  });

  it('keeps names as text that YAML could read as something else', async () => {
    expect(parse(await invite('1.0'), { version: '1.1' })).toMatchObject({ nodeId: '1.0' });
    expect(parse(await invite('no'), { version: '1.1' })).toMatchObject({ nodeId: 'no' });
  });

  it('listens on IPv6 when the cluster has such an address', async () => {
    expect(parse(await invite('prod-eu', { host: '2001:DB8::1' }))).toMatchObject({
      gossip: { bind: '[::]:7946', advertise: '[2001:db8::1]:7946' },
    });
  });
});

describe('a cluster that is invited again', () => {
  it('keeps the host, ports and days that are not given anew', async () => {
    await invite('prod-eu', { host: '2001:db8::1', gossipPort: '17946', authPort: '443', days: '90' });
    const again = await invite('prod-eu', {});
    expect(parse(again)).toMatchObject({ cluster: { apiPort: 443 }, gossip: { advertise: '[2001:db8::1]:17946' } });
    expect(again).toContain('The certificates expire on 2027-02-19.');
    const moved = await invite('prod-eu', { host: 'eu.example.com', authPort: '8443', days: '30' });
    expect(parse(moved)).toMatchObject({ cluster: { apiPort: 8443 }, gossip: { advertise: 'eu.example.com:17946' } });
    expect(moved).toContain('The certificates expire on 2026-12-21.');
  });

  it('says that it replaces the keys, and what would then lock the cluster out', async () => {
    expect((await printed('prod-eu')).notices.join()).not.toContain('replaced');
    expect((await printed('prod-eu', {})).notices.slice(0, 3)).toEqual([
      expect.stringMatching(/^replaced the keys of prod-eu\. .* use --keep-keys$/),
      expect.stringMatching(/old keys stop working .* sidecar beside the chart$/),
      expect.stringMatching(/Helm rollback to the old values locks prod-eu out; --secret-file/),
    ]);
  });

  it('needs its host again after it was deleted from the list', async () => {
    await expect(invite('prod-eu', {})).rejects.toThrow(/^--host is required, because .*clusters.yaml has no address/);
  });

  it('is issued while others are', async () => {
    const ids = ['a', 'b', 'c', 'd'];
    await Promise.all(ids.map(async (id) => invite(id)));
    const list = parse(await readFile(join(folder, 'clusters.yaml'), 'utf8')) as { clusters: { id: string }[] };
    expect(list.clusters.map(({ id }) => id).toSorted()).toEqual(ids);
  });

  it('keeps its place in the list and gets a certificate that begins later', async () => {
    const starts: number[] = [];
    for (const id of ['prod-eu', 'prod-us', 'prod-eu']) {
      const { gossip } = parse(await invite(id)) as { readonly gossip: { readonly tls: { readonly cert: string } } };
      starts.push(Date.parse(new X509Certificate(gossip.tls.cert).validFrom));
    }
    expect(starts[2]).toBeGreaterThan(starts[0] ?? Number.POSITIVE_INFINITY);
    const list: unknown = parse(await readFile(join(folder, 'clusters.yaml'), 'utf8'));
    expect(list).toMatchObject({ clusters: [{ id: 'prod-eu' }, { id: 'prod-us' }] });
  });
});

describe('a cluster list that was edited by hand', () => {
  it('keeps its comments and further keys', async () => {
    await inviteAndEdit((text) => `${text.replace('id: a\n', 'id: a # Dublin\n    team: core\n')}# - id: gone\n`);
    await invite('a', { host: 'new.example.com' });
    await invite('c');
    expect(await listText()).toMatch(
      /id: a # Dublin\n {4}team: core\n {4}address: new.example.com:7946\n.*# - id: gone/s,
    );
  });

  it.each(['clusters:\n', 'clusters:\n  # - id: a\n'])(
    'may end with %j after its last cluster is deleted',
    async (end) => {
      await inviteAndEdit((text) => text.replace(/clusters:\n.*/s, end));
      expect(parse(await invite('c'))).toMatchObject({ gossip: { bootstrapPeers: ['c.example.com:7946'] } });
      expect(await listText()).toContain(end.trim().split('\n').at(-1));
      expect(await listText()).toContain('  - id: c\n    address: c.example.com:7946\n');
    },
  );

  it('keeps the port of a cluster that shares it with a changed one by an anchor', async () => {
    await inviteAndEdit((text) => text.replace(': 443', ': &port 443').replace(': 8443', ': *port'));
    await invite('a', { authPort: '444' });
    expect(parse(await listText())).toMatchObject({ clusters: [{ authPort: 444 }, { authPort: 443 }] });
  });

  it('may lack authPort, and have times as YAML tools write them', async () => {
    await inviteAndEdit((text) => text.replace(/ *authPort.*\n/, '').replace('T11:00:00.000Z', ' 13:00:00+02:00'));
    const config = await invite('a', {});
    expect(parse(config)).toMatchObject({ cluster: { apiPort: 8443 } });
    expect(config).toContain('The certificates expire on 2027-02-19.');
    expect(await listText()).toContain('notBefore: 2026-11-21T11:00:01.000Z');
  });

  it('has a notice when its mesh is not that of the CA', async () => {
    await inviteAndEdit((text) => text.replace('mesh: acme', 'mesh: acme2'));
    const { notices } = await printed('a');
    expect(notices).toContainEqual(expect.stringContaining('names the mesh "acme2", but the CA is that of "acme"'));
  });

  it.each([
    ['mesh: acme', 'mesh: Acme', /line 3: mesh must be .* in lower case, got "Acme"$/],
    ['id: b', 'id: b c', /line 10: id must be .*, got "b c"$/],
    ['id: b', 'id: a', /line 10: id must be unique, got "a"$/],
    ['b.example.com:7946', 'b.example.com', /line 11: address must be HOST:PORT, got "b.example.com"$/],
    ['address: b', 'adress: b', /line 10: address is missing$/],
    ['authPort: 443', 'auth_port: 443', /line 7: auth_port must be spelt authPort$/],
    ['authPort: 443', 'authPort: https', /line 7: authPort must be a number from 1 to 65535/],
    ['11:00:00.000Z', '11:00:00', /line 8: notBefore must be a time with its zone/],
    ['notBefore: 2026', 'notBefore: 2062', /^notBefore of a in .* is in the future/],
    ['notAfter: 2027', 'notAfter: 2026', /^--days is required, because notAfter of a/],
    ['  - id: a', '\t- id: a', /is not YAML: line 5: Tabs/],
    ['id: a', 'id: *a', /is not YAML: Unresolved alias/],
  ])('is refused and left alone when "%s" becomes "%s"', async (from, to, problem) => {
    await inviteAndEdit((text) => text.replace(from, to));
    const before = await listText();
    await expect(invite('a', {})).rejects.toThrow(problem);
    expect(await listText()).toBe(before);
  });
});

const aboutPeers = (notices: readonly string[]) =>
  notices.filter((notice) => /bootstrap peer|invited first/.test(notice));

describe('the bootstrap peers of the first cluster', () => {
  it('include the others after it is invited again', async () => {
    expect(parse(await invite('a'))).toMatchObject({ gossip: { bootstrapPeers: ['a.example.com:7946'] } });
    await invite('b');
    await invite('c');
    expect(parse(await invite('a', {}))).toMatchObject({
      gossip: { bootstrapPeers: ['a.example.com:7946', 'b.example.com:7946', 'c.example.com:7946'] },
    });
  });

  it('have a notice only when the second cluster is new', async () => {
    const notices = [];
    for (const id of ['a', 'a', 'b', 'b', 'a', 'c']) notices.push(aboutPeers((await printed(id)).notices));
    const command = expect.stringMatching(
      /^a was invited first.*:\n {2}muster invite a --keep-keys --output \S+acme\/a.yaml$/,
    );
    expect(notices).toEqual([[], [], [command], [], [], []]);
  });

  it('have a notice whose command keeps the folder', async () => {
    await printed('a', { host: 'a', secretFile: join(parent, 'keys.yaml'), secretName: 'keys' });
    const flags = { host: 'b', dir: "Bo's mesh" };
    expect((await printed('b', flags)).notices[0]).toContain(
      String.raw`muster invite a --keep-keys --dir 'Bo'\''s mesh' --output ${join(folder, 'a.yaml')}`,
    );
  });
});

describe('a cluster behind a load balancer', () => {
  const flags = {
    host: 'gossip.example.com',
    gossipPort: '443',
    gossipBindPort: '7946',
    authHost: 'login.example.com',
    authPort: '443',
    authBindPort: '8443',
  };
  const settings = {
    cluster: { apiPort: 443, authUrl: 'https://login.example.com:443' },
    gossip: { bind: '0.0.0.0:7946', advertise: 'gossip.example.com:443' },
    auth: { bind: '0.0.0.0:8443' },
  };

  it('has public port 443 and bound port 7946, one name for gossip and another for the auth server', async () => {
    const config = parse(await invite('a', flags));
    expect(config).toMatchObject(settings);
    expect(new X509Certificate(config.auth.tls.cert).subjectAltName).toContain('DNS:login.example.com');
    expect(parse(await invite('b')).gossip.bootstrapPeers).toContain('gossip.example.com:443');
  });

  it('keeps them when it is invited again, also with another public port', async () => {
    await invite('a', flags);
    expect(parse(await invite('a', {}))).toMatchObject(settings);
    expect(parse(await invite('a', { gossipPort: '444' })).gossip.bind).toBe('0.0.0.0:7946');
  });

  it('follows --host and the public ports again once it was given the same values', async () => {
    await invite('a', flags);
    await invite('a', { authHost: flags.host, gossipPort: '7946', authPort: '8443' });
    expect(await listText()).not.toMatch(/authHost|BindPort/);
    const config = parse(await invite('a', { host: 'new.example.com', gossipPort: '17946' }));
    expect(config.cluster).toEqual({ apiPort: 8443 });
    expect(config.gossip.bind).toBe('0.0.0.0:17946');
    expect(new X509Certificate(config.auth.tls.cert).subjectAltName).toContain('DNS:new.example.com');
  });

  it.each([
    [{}, []],
    [{ gossipBindPort: '443' }, [/agent will listen on port 443, .* --gossip-bind-port 7946$/]],
    [{ authBindPort: '443' }, [/sign-in server will listen on port 443, .* --auth-bind-port 8443$/]],
    [{ authHost: flags.host }, [/the same address; give another --auth-host or --auth-port$/]],
    [{ authBindPort: '7946' }, [/cannot both listen on port 7946/]],
  ])('gets notices of ports that may not work: %o', async (change, notices) => {
    await invite('first');
    await invite('second');
    expect((await printed('a', { ...flags, ...change })).notices).toEqual(notices.map((n) => expect.stringMatching(n)));
  });
});

describe('muster invite --output', () => {
  const host = 'eu.example.com';

  it.each([true, false])('writes a file that only its owner can read; it existed: %s', async (existed) => {
    const output = join(parent, 'eu.yaml');
    if (existed) await writeFile(output, '', { mode: 0o644 });
    const config = await invite('prod-eu', { host, output });
    expect(await readFile(output, 'utf8')).toBe(config);
    expect((await stat(output)).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['missing/eu.yaml', /eu.yaml cannot be written: ENOENT/],
    ['acme/ca.key', /--output .* is the ca.key of the mesh/],
    ['acme/../keys.yaml', /--secret-file .* is the file of --output/],
  ])('refuses the file %s, and writes nothing', async (file, problem) => {
    const before = await filesOfMesh();
    const files = { output: `${parent}/${file}`, secretFile: join(parent, 'keys.yaml') };
    await expect(invite('prod-eu', { host, ...files })).rejects.toThrow(problem);
    expect(await filesOfMesh()).toEqual(before);
    expect(await readdir(parent)).toEqual(['acme']);
  });

  it('leaves the former file as it is if the invitation fails', async () => {
    const output = join(parent, 'eu.yaml');
    await writeFile(output, 'old');
    await expect(invite('prod-eu', { output })).rejects.toThrow('--host is required');
    expect(await readFile(output, 'utf8')).toBe('old');
  });
});

describe('muster invite --secret-file', () => {
  const host = 'eu.example.com';
  let secretFile = '';
  beforeEach(() => {
    secretFile = join(parent, 'keys.yaml');
  });

  it('writes a Secret with the certificates and keys of the agent and the auth server', async () => {
    await invite('prod-eu', { host, secretFile });
    const { data, ...secret } = parse(await readFile(secretFile, 'utf8')) as { data: Record<string, string> };
    expect(secret).toEqual({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'muster-keys' }, type: 'Opaque' });
    expect(Object.keys(data)).toEqual(['gossip.crt', 'gossip.key', 'auth.crt', 'auth.key', 'ca.crt']);
    const [cert = '', key = '', authCert = '', authKey = '', ca = ''] = Object.values(data).map((text) => atob(text));
    const owner = { mesh: 'acme', identity: STANDARD_IDENTITY, id: nodeId('prod-eu'), at: unixMillis(NOW.getTime()) };
    expect(parseCredentials({ cert, key, ca }, owner)).toMatchObject({ ok: true });
    const auth = new X509Certificate(authCert);
    expect(auth.subjectAltName).toBe(`URI:spiffe://acme/auth/prod-eu, DNS:${host}`);
    expect(auth.checkPrivateKey(createPrivateKey(authKey))).toBe(true);
  });

  it('prints the other settings, the name of the Secret and the command for renewal', async () => {
    const values = await invite('prod-eu', { host, secretFile, secretName: 'no' });
    expect(parse(values, { version: '1.1' })).toEqual({
      nodeId: 'prod-eu',
      mesh: 'acme',
      cluster: { apiPort: 8443 },
      gossip: { bind: '0.0.0.0:7946', advertise: `${host}:7946`, bootstrapPeers: [`${host}:7946`] },
      auth: { bind: '0.0.0.0:8443' },
      kubernetes: { existingSecret: 'no' },
    });
    expect(values).toContain('#   muster invite prod-eu --secret-file acme/prod-eu-keys.yaml --secret-name no\n');
    expect(values).not.toMatch(/private key/i);
    expect(parse(await readFile(secretFile, 'utf8'), { version: '1.1' })).toMatchObject({ metadata: { name: 'no' } });
  });

  it('replaces a file that others could read by one that only its owner can', async () => {
    await writeFile(secretFile, '');
    await chmod(secretFile, 0o644);
    await invite('prod-eu', { host, secretFile });
    expect((await stat(secretFile)).mode & 0o777).toBe(0o600);
    expect(await readFile(secretFile, 'utf8')).toContain('kind: Secret');
  });

  it.each([
    ['missing/keys.yaml', /keys.yaml cannot be written: ENOENT/],
    ['acme', /acme is not a regular file$/],
    ['acme/ca.key', /is the ca.key of the mesh/],
    ['acme/ca.crt', /is the ca.crt of the mesh/],
    ['acme/clusters.yaml', /is the clusters.yaml of the mesh/],
    ['acme/clusters.yaml.lock', /is the clusters.yaml.lock of the mesh/],
    ['link', /link is the ca.key of the mesh/],
  ])('refuses the file %s and changes nothing in the folder of the mesh', async (file, problem) => {
    await symlink(join(folder, 'ca.key'), join(parent, 'link'));
    const before = await filesOfMesh();
    await expect(invite('prod-eu', { host, secretFile: join(parent, file) })).rejects.toThrow(problem);
    expect(await filesOfMesh()).toEqual(before);
  });

  it.each([
    [{ secretName: 'keys' }, '--secret-name: needs --secret-file'],
    [{ secretFile: 'f', secretName: 'Muster_Keys' }, '--secret-name: must be at most 253 lower-case letters'],
    [{ secretFile: 'f', secretName: `${'a.'.repeat(127)}a` }, '--secret-name: must be at most 253'],
    [{ secretFile: '-' }, '--secret-file: must be the path of a file'],
    [{ secretFile: '' }, '--secret-file: must be the path of a file'],
  ])('refuses the flags %o', (flags, problem) => {
    expect(parseInviteFlags('prod-eu', flags)).toEqual({ ok: false, error: [expect.stringContaining(problem)] });
  });
});

describe('muster invite', () => {
  it('names every invalid argument', () => {
    const flags = { host: 'eu.example.com:7946', gossipPort: '0', authPort: 'x', days: '3650' };
    const parsed = parseInviteFlags('prod eu', flags);
    expect(parsed.ok ? [] : parsed.error.map((line) => line.split(': must be')[0])).toEqual([
      'ID',
      '--host',
      '--gossip-port',
      '--auth-port',
      '--days',
    ]);
  });

  it.each(['0.0.0.0', '::', '[::1]', 'a b', ''])('refuses the host "%s"', (host) => {
    expect(parseInviteFlags('prod-eu', { host })).toMatchObject({ ok: false });
  });

  it('finds the only folder with a CA: the current one, or one directly in it', async () => {
    expect(await findFolder(parent)).toEqual({ ok: true, value: folder });
    expect(await findFolder(folder)).toEqual({ ok: true, value: folder });
  });

  it('says that a clone lacks ca.key, and does not ask for --dir', async () => {
    await rm(join(folder, 'ca.key'));
    expect(await findFolder(parent)).toEqual({
      ok: false,
      error: expect.stringMatching(/^the folder .* lacks ca\.key/),
    });
  });

  it('requires --dir when no folder or several have a CA', async () => {
    await mkdir(join(parent, 'empty'));
    const none = await findFolder(join(parent, 'empty'));
    expect(none.ok ? '' : none.error).toMatch(/because no folder here has a ca.key$/);
    await createFolder(join(parent, 'lab'), 'lab', await createAuthority('lab', NOW));
    const several = await findFolder(parent);
    // The temporary folder of macOS is so long that the list is shortened.
    const names = short(`${join(parent, 'acme')}, ${join(parent, 'lab')}`);
    expect(several.ok ? '' : several.error).toContain(`because several here have a ca.key: ${names}`);
  });

  it.each([
    ['ca.crt', 'damaged', /acme: ca.crt or ca.key is damaged: /],
    ['clusters.yaml', 'clusters: 1', /clusters.yaml is damaged: /],
    ['clusters.yaml', 'a: b: c', /clusters.yaml is not YAML: /],
  ])('names %s when it contains "%s"', async (file, content, problem) => {
    await writeFile(join(folder, file), content);
    await expect(invite('prod-eu')).rejects.toThrow(problem);
  });
});

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { describe, expect, onTestFinished, type TestContext, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { Profiles } from '../../../src/sign-in/login/profile/profile.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { type ProgramOptions, runMuster } from '../../helpers/general/program.ts';
import { RELEASED_ANNOTATIONS } from '../../helpers/memberlist/annotations.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { makeCertificate, tlsSettings } from '../../helpers/platform/certificates.ts';
import { at } from '../../helpers/released/clock.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { ReleasedMesh } from '../../helpers/released/released-mesh.ts';
import { ReleasedSidecar } from '../../helpers/released/released-sidecar.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';

const DAY_MS = 86_400_000;

interface Invitation {
  readonly gossip: { readonly tls: { readonly cert: string } };
  readonly auth: { readonly tls: object };
}

/** The options of a test that starts processes for each release. The gate takes only the last, or it would grow. */
function gateOnlyIfLast(release: string): { tags: string[] } {
  return { tags: release === lastRelease() ? [] : ['full'] };
}

/** The settings of a configuration, without certificates, keys and the addresses of other clusters. */
function settingsIn(text: string): Record<string, unknown> {
  return parse(text, (key, value) => (key === 'tls' || key === 'bootstrapPeers' ? undefined : value)) as Record<
    string,
    unknown
  >;
}

const keysIn = (text: string) => text.match(/BEGIN PRIVATE KEY[^]*?END/g);

function clustersIn(text: string): object {
  const times = new Set<unknown>(['notBefore', 'notAfter', 'renewedAt']);
  return parse(text, (key, value) => (times.has(key) ? undefined : value)) as object;
}

/**
 * A copy of the folder. In that of a team, `muster invite` would ask the servers of the past if it had `policy.key`.
 */
async function folderOf(mesh: ReleasedMesh, context: TestContext): Promise<string> {
  const dir = join(await agentsOf(context).directory(), 'acme');
  await cp(mesh.path('acme'), dir, { recursive: true });
  if (mesh.isSince020) await rm(join(dir, 'policy.key'));
  return dir;
}

describe.for(ReleasedMesh.all)('the mesh of release $release', (mesh) => {
  const nextDay = at(mesh.writtenAt + DAY_MS);
  const options = gateOnlyIfLast(mesh.release);

  test('its folder and files give each cluster a label without new keys and without ca.key', {
    tags: 'full',
  }, async (context) => {
    const dir = await folderOf(mesh, context);
    await rm(join(dir, 'ca.key'));
    for (const id of ['eu', 'store']) {
      const output = join(dir, `${id}.yaml`);
      await cp(mesh.path(`${id}.yaml`), output);
      // Some of these files are from before a change of administrators.
      const flags = ['--keep-keys', '--label=rack=7', ...(mesh.isSince020 ? ['--drop-policy-keys'] : [])];
      await outputOf(['invite', id, '--dir', dir, '--output', output, ...flags], nextDay);
      const text = await readFile(output, 'utf8');
      expect(keysIn(text)).toEqual(keysIn(mesh.text(`${id}.yaml`)));
      expect(settingsIn(text)).toHaveProperty('cluster.labels.rack', '7');
    }
    const values = await outputOf(['invite', 'ap', '--dir', dir, '--keep-keys'], nextDay);
    expect(settingsIn(values)).toMatchObject(settingsIn(mesh.text('ap.yaml')));
  });

  test('its folder renews each cluster with the same settings, CA and policy keys', {
    tags: 'full',
  }, async (context) => {
    const dir = await folderOf(mesh, context);
    const ca = new X509Certificate(mesh.text('acme/ca.crt'));
    for (const id of ['eu', 'store']) {
      const renewed = await outputOf(['invite', id, '--dir', dir], nextDay);
      expect(settingsIn(renewed)).toMatchObject(settingsIn(mesh.text(`${id}.yaml`)));
      const { cert } = (parse(renewed) as Invitation).gossip.tls;
      expect(new X509Certificate(cert).verify(ca.publicKey)).toBe(true);
      expect(renewed).not.toContain(
        (parse(mesh.text('us.yaml')) as { gossip: { advertise: string } }).gossip.advertise,
      );
    }
    const values = await outputOf(['invite', 'ap', '--dir', dir, '--secret-file', join(dir, 'secret')], nextDay);
    expect(settingsIn(values)).toMatchObject(settingsIn(mesh.text('ap.yaml')));

    const list = await readFile(join(dir, 'clusters.yaml'), 'utf8');
    expect(clustersIn(list)).toMatchObject(clustersIn(mesh.text('acme/clusters.yaml')));
    for (const name of ['ca.crt', 'ca.key', mesh.isSince020 ? 'admins.json' : 'policy.key']) {
      expect(await readFile(join(dir, name), 'utf8')).toBe(mesh.text(`acme/${name}`));
    }
  });

  test.for(['eu', 'store'])(
    'the configuration of %s keeps the settings of its agent, and its certificates',
    options,
    async (id) => {
      const file = mesh.path(`${id}.yaml`);
      const printed = parse(await outputOf(['agent', '--config', file, '--print-config'], nextDay)) as object;
      const { auth: _, ...ofAgent } = settingsIn(mesh.text(`${id}.yaml`));
      expect(printed).toMatchObject(ofAgent);
      expect(await outputOf(['cert', 'inspect', file], nextDay)).toContain(`it belongs to ${id} in the mesh acme`);
    },
  );

  test.for(['acme/policy.yaml', 'policy.yaml'])('%s is a valid policy', options, async (name) => {
    expect(await outputOf(['policy', 'check', mesh.path(name)])).toContain('valid');
  });

  test(
    'an agent with its snapshot keeps all directives, and refuses revoked and removed clusters',
    options,
    async (context) => {
      const agents = agentsOf(context);
      const [data, issuer] = [await agents.directory(), await agents.ca];
      await cp(mesh.path('snapshot.txt'), join(data, 'snapshot.json'));
      const start = async (id: string, from: Date | undefined, ...flags: readonly string[]) => {
        const names = [{ type: 6 as const, value: `spiffe://acme/node/${id}` }];
        const env = tlsSettings(await makeCertificate({ issuer, names, ...(from && { from }) }), issuer);
        return agents.add(new AgentProcess(id, ['--mesh=acme', ...flags], { env })).ready();
      };
      const eu = await start('eu', undefined, '--data-dir', data, `--policy-key=${mesh.policyKeys.join()}`);

      const beforeReadmission = new Date(mesh.writtenAt - DAY_MS);
      const removed = mesh.isSince020 ? [['kiosk', beforeReadmission] as const] : [];
      for (const [id, from] of [['us', undefined], ['store', beforeReadmission], ...removed] as const) {
        const refused = await start(id, from, '--join', eu.gossip);
        await eventually({
          what: `${id} is told that it is revoked`,
          read: () => JSON.stringify(refused.log),
          until: (log) => log.includes('revoked'),
        });
        expect(await eu.memberlist()).toMatchObject([{ id: 'eu' }]);
      }
      await start('store', undefined, '--join', eu.gossip);
      await eu.waitFor(allHealthy('eu', 'store'), HANG_MS, 'the readmitted cluster');

      eu.kill('SIGTERM');
      await eu.exited;
      const { directives } = JSON.parse(mesh.text('snapshot.txt')) as { readonly directives: readonly object[] };
      const written = JSON.parse(await readFile(join(data, 'snapshot.json'), 'utf8')) as object;
      expect(directives).toHaveLength(mesh.isSince020 ? 8 : 5);
      expect(written).toMatchObject({
        records: [{ id: 'store' }],
        directives: expect.arrayContaining([...directives]),
      });
    },
  );

  test.for([
    ['carol/profile.txt', 'acme.json'],
    ['dave/profile.txt', 'acme.json'],
    ['dave/acme.trust', 'acme.trust'],
  ] as const)('%s opens with all its fields', async ([name, storedAs], context) => {
    const home = await agentsOf(context).directory();
    await cp(mesh.path(name), join(home, 'muster', storedAs));
    expect(await new Profiles({ XDG_CONFIG_HOME: home }).known()).toMatchObject([JSON.parse(mesh.text(name))]);
  });
});

test.for(ReleasedMesh.since0110)(
  'the profile of release $release after a second login keeps the replaced session and the short role',
  async (mesh, context) => {
    const home = await agentsOf(context).directory();
    await cp(mesh.path('carol/second-profile.txt'), join(home, 'muster/acme.json'));
    const profile = await new Profiles({ XDG_CONFIG_HOME: home }).of('acme');
    expect(profile).toEqual(JSON.parse(mesh.text('carol/second-profile.txt')));
    expect(profile).toMatchObject({
      clusters: [{ id: 'eu', shortRoles: [{ role: 'edit' }] }],
      replaced: [{ clusters: [{ id: 'eu', keptUntil: expect.any(Number) }] }],
    });
  },
);

describe.for(ReleasedMesh.since020)('the team and the renewal of release $release', { tags: 'full' }, (mesh) => {
  const nextDay = at(mesh.writtenAt + DAY_MS);
  const certificate = (name: string): X509Certificate => new X509Certificate(mesh.text(name));
  const invited = parse(mesh.text('eu.yaml')) as Invitation;
  /** Without a renewed certificate, eu would not start at this time. */
  const afterExpiry = at(Date.parse(new X509Certificate(invited.gossip.tls.cert).validTo) + DAY_MS);

  /** Starts the agent of eu with the certificate of its invitation, and with these files in its data directory. */
  async function startEu(context: TestContext, files: Record<string, string>, clock: ProgramOptions) {
    const agents = agentsOf(context);
    const data = await agents.directory();
    for (const [name, from] of Object.entries(files)) await cp(mesh.path(from), join(data, name));
    const settings = { ...invited, auth: undefined, gossip: { tls: invited.gossip.tls } };
    await writeFile(join(data, 'eu.yaml'), stringify(settings));
    return agents.add(new AgentProcess('eu', ['--config', join(data, 'eu.yaml'), '--data-dir', data], clock)).ready();
  }

  async function expectRenewedCertificate(agent: AgentProcess): Promise<void> {
    await eventually({
      what: 'the agent uses its renewed certificate',
      read: async () => (await agent.get('/api/v1alpha1/local/extension')).text(),
      until: (text) => text.includes(certificate('extension.crt').raw.toString('base64')),
    });
  }

  test('admins.json names who has signed, an administrator still counts, and the retired key does not', async (context) => {
    const eu = await startEu(context, { 'snapshot.json': 'snapshot.txt' }, nextDay);
    const dir = await folderOf(mesh, context);
    const as = async (name: string, line: string) =>
      runMuster([...line.split(' '), '--dir', dir, '--http', eu.http, '--key', mesh.path(`${name}.key`)], nextDay);
    expect(await as('frank', 'block dave --yes')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('retired'),
    });
    await as('erin', 'block mallory --yes --timeout 1ms');
    const { stdout } = await as('acme/policy', 'policy status');
    expect(stdout).toMatch(/^Policy: .* by alice /m);
    expect(stdout).toMatch(/^ +bob: .* by erin /m);
    const day = new Date(mesh.writtenAt + DAY_MS).toISOString().slice(0, 10);
    expect(stdout).toMatch(new RegExp(`^ +mallory: signed ${day} .* by erin `, 'm'));
    expect(stdout).not.toContain('dave');
  });

  test('with removals.json, an invitation starts after the removal, although the clock is slow', async (context) => {
    const [removal] = JSON.parse(mesh.text('acme/removals.json')) as readonly { readonly refusedUpTo: string }[];
    const dir = await folderOf(mesh, context);
    const again = await outputOf(['invite', 'kiosk', '--outbound', '--dir', dir], at(mesh.writtenAt - 600_000));
    const { validFrom } = new X509Certificate((parse(again) as Invitation).gossip.tls.cert);
    expect(Date.parse(validFrom)).toBe(Date.parse(removal?.refusedUpTo ?? '') + 1_000);
  });

  test('with certificates/, muster renew extends a cluster that the mesh has never seen', async (context) => {
    const eu = await startEu(context, {}, nextDay);
    const dir = await folderOf(mesh, context);
    const flags = ['--dir', dir, '--http', eu.http, '--key', mesh.path('acme/policy.key'), '--timeout=1ms', '--yes'];
    const { stderr } = await runMuster(['renew', 'store', '--days=2000', ...flags], nextDay);
    for (const name of ['certificates/store.gossip.crt', 'certificates/store.auth.crt']) {
      const [before, after] = [certificate(`acme/${name}`), new X509Certificate(await readFile(join(dir, name)))];
      expect(after.publicKey.equals(before.publicKey)).toBe(true);
      expect(Date.parse(after.validTo), stderr).toBeGreaterThan(mesh.writtenAt + 2_000 * DAY_MS);
    }
  });

  test.for([
    ['extension.crt', { 'extension.crt': 'extension.crt' }],
    ['the directive in its snapshot', { 'snapshot.json': 'snapshot.txt' }],
  ] as const)('an agent whose certificate has expired goes on with %s', async ([, files], context) => {
    await expectRenewedCertificate(await startEu(context, files, afterExpiry));
  });

  test('with value-certificates, an expired auth server presents its renewed certificate and gives the agent its own', async (context) => {
    const agents = agentsOf(context);
    const folder = await agents.directory();
    const server = await mesh.clusterWith('value-certificates').listen();
    const contexts = [{ name: 'eu', context: { cluster: 'eu' } }];
    const kubeconfig = { clusters: [{ name: 'eu', cluster: { server } }], contexts, 'current-context': 'eu' };
    await writeFile(join(folder, 'kubeconfig'), stringify(kubeconfig));
    const [http, port = 0] = await reservePorts(2);
    const settings = {
      ...invited,
      log: { format: 'json' },
      http: { bind: `127.0.0.1:${http}` },
      cluster: { apiEndpoint: server },
      gossip: { bind: '127.0.0.1:0', tls: invited.gossip.tls },
      auth: { bind: `127.0.0.1:${port}`, tls: invited.auth.tls, kubeconfig: join(folder, 'kubeconfig') },
    };
    await writeFile(join(folder, 'up.yaml'), stringify(settings));
    const up = { file: join(folder, 'up.yaml'), http: `127.0.0.1:${http}` };
    await expectRenewedCertificate(await agents.add(new AgentProcess('eu', [], { ...afterExpiry, up })).ready());

    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
    onTestFinished(() => void socket.destroy());
    await once(socket, 'secureConnect');
    expect(socket.getPeerCertificate().raw).toEqual(certificate('acme/certificates/eu.auth.crt').raw);
  });
});

describe.for(ReleasedMesh.since030)('values-without-keys/ of release $release', { tags: 'full' }, (mesh) => {
  async function rewrite(dir: string, id: string, name: string, ...more: readonly string[]): Promise<string> {
    const flags = ['--dir', dir, '--output', join(dir, name), '--keep-keys', '--drop-policy-keys', '--label=rack=7'];
    await outputOf(['invite', id, ...flags, ...more], at(mesh.writtenAt + DAY_MS));
    return readFile(join(dir, name), 'utf8');
  }

  test('with the manifest of their Secret, values get a label, keep their settings, and get no keys', async (context) => {
    const dir = await folderOf(mesh, context);
    await cp(mesh.path('ap-secret.yaml'), join(dir, 'secret'));
    const text = await rewrite(dir, 'ap', 'values-without-keys/ap.yaml', '--secret-file', join(dir, 'secret'));
    const { policy: _, ...before } = settingsIn(mesh.text('acme/values-without-keys/ap.yaml'));
    expect(settingsIn(text)).toMatchObject(before);
    expect(settingsIn(text)).toHaveProperty('cluster.labels.rack', '7');
    expect(keysIn(text)).toBeNull();
  });

  test('the values that Helm has stored keep their keys, and lose the settings that the folder has', async (context) => {
    const dir = await folderOf(mesh, context);
    await cp(mesh.path('store-values.yaml'), join(dir, 'store.yaml'));
    const text = await rewrite(dir, 'store', 'store.yaml');
    expect(new Set(keysIn(text))).toEqual(new Set(keysIn(mesh.text('store.yaml'))));
    expect([mesh.text('store-values.yaml'), text].map((each) => each.includes('grantableRoles'))).toEqual([
      true,
      false,
    ]);
  });
});

describe.for(ReleasedSidecar.all)('the sidecar of release $release', (sidecar) => {
  const { writtenAt, records, directives, extension } = sidecar.state;
  const nextDay = at(writtenAt + DAY_MS);
  const options = gateOnlyIfLast(sidecar.release);
  const annotated = ReleasedSidecar.since070.includes(sidecar) && { annotations: RELEASED_ANNOTATIONS };

  test('its overrides.yaml keeps every value', options, async () => {
    const files = ['--config', sidecar.path('eu.yaml'), '--overrides-file', sidecar.path('overrides.yaml')];
    const printed = await outputOf(['agent', ...files, '--print-config'], nextDay);
    expect(parse(printed)).toMatchObject(parse(sidecar.text('overrides.yaml')) as object);
    expect(parse(printed)).toMatchObject({ cluster: { ...annotated } });
  });

  test.for(['state Secret', 'snapshot'])(
    'a pod with only its %s has the members, a maintenance, the directives and the renewed certificate',
    options,
    async (source, context) => {
      const agents = agentsOf(context);
      const data = await agents.directory();
      if (source === 'snapshot') await cp(sidecar.path('snapshot.txt'), join(data, 'snapshot.json'));
      const env = { ...nextDay.env, ...(source === 'state Secret' && (await sidecar.serveSecret(data))) };
      // The stored ports may belong to another program by now, so all gossip ends at this proxy.
      const dialled: unknown[] = [];
      const proxy = createServer().on('connect', ({ url }, socket) => {
        dialled.push(url);
        socket.destroy();
      });
      const flags = [
        '--config',
        sidecar.path('eu.yaml'),
        '--replicated',
        '--data-dir',
        data,
        '--check-last-known=false',
      ];
      flags.push(`--gossip-proxy=http://${await listen(proxy)}`);
      const eu = await agents.add(new AgentProcess('eu', flags, { env })).ready();

      const patiently = { timeout: HANG_MS, interval: 200 };
      await expect
        .poll(async () => eu.memberlist(), patiently)
        .toMatchObject([
          { id: 'ap', verified: true, service: { url: 'https://shop.ap.example.com', status: 'UNKNOWN' } },
          { id: 'eu' },
          { id: 'sa', peerState: 'DEAD' },
          { id: 'us', state: { labels: { env: 'prod' }, ...annotated }, serviceMaintenance: 'Umzug nach Zürich: #7' },
        ]);
      await expect.poll(() => dialled, patiently).toContain(records.find(({ id }) => id === 'ap')?.address);
      await expect
        .poll(async () => (await eu.get('/api/v1alpha1/local/extension')).text(), patiently)
        .toContain(new X509Certificate(extension).raw.toString('base64'));
      eu.kill('SIGTERM');
      await eu.exited;
      const written = JSON.parse(await readFile(join(data, 'snapshot.json'), 'utf8')) as object;
      expect(directives).toHaveLength(3);
      expect(written).toMatchObject({ directives: expect.arrayContaining([...directives]) });
    },
  );
});

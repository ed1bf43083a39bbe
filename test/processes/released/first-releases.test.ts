/** Opens the files of the first two releases that no `throwaway-mesh` has (test/released/README.md). */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { describe, expect, onTestFinished, type TestContext, test } from 'vitest';
import { parse } from 'yaml';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { kubeconfigFor, type StartedServer, startServer } from '../../helpers/general/server-process.ts';
import { allHealthy, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';
import { at } from '../../helpers/released/clock.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

describe('files of eb0c813', () => {
  test('its token file and its session key file give the same access', async (context) => {
    const saved = 'test/released/eb0c813/throwaway-access';
    const flags = ['--http-token-file', `${saved}/tokens`, '--http-session-key-file', `${saved}/session-keys`];
    const agent = await agentsOf(context).start('eu', ...flags);
    const [reader, writer] = ['read-0123456789abcdef', 'write+0123456789/abcdef=='];
    const statuses = [reader, writer, `${reader}x`].map(async (token) => {
      const headers = { authorization: `Bearer ${token}` };
      const write = await fetch(`http://${agent.http}/api/v1alpha1/members/nobody`, { method: 'DELETE', headers });
      return [(await agent.get(MEMBERLIST, headers)).status, write.status].join();
    });
    expect(await Promise.all(statuses)).toEqual(['200,403', '200,404', '401,401']);
  });

  test('an agent that starts from its snapshot while the only peer is down keeps that peer and its metadata', async (context) => {
    const agents = agentsOf(context);
    const [data, peer] = await Promise.all([agents.directory(), agents.start('peer')]);
    const snapshot = (await readFile('test/released/eb0c813/snapshot.txt', 'utf8'))
      .replace('"acme"', `"${agents.mesh}"`)
      .replaceAll(/127\.0\.0\.1:\d+/g, peer.gossip);
    await writeFile(join(data, 'snapshot.json'), snapshot);
    const flags = ['--data-dir', data, '--label=env=prod'];

    peer.kill('SIGSTOP');
    const alone = await agents.start('node', ...flags);
    alone.kill('SIGTERM');
    await alone.exited;
    peer.kill('SIGCONT');

    const node = await agents.start('node', ...flags);
    await node.waitFor(allHealthy('node', 'peer'), HANG_MS, 'the pair');
    expect((await node.memberlist())[0]?.state).toMatchObject({ apiPort: 9443, labels: { live: 'yes' } });
  });
});

const path = (name: string): string => join('test/released/deddb0c/throwaway-sign-in', name);
const text = async (name: string): Promise<string> => readFile(path(name), 'utf8');
const certificateIn = (config: string, part: 'gossip' | 'auth'): X509Certificate =>
  new X509Certificate((parse(config) as Record<typeof part, { tls: { cert: string } }>)[part].tls.cert);

describe('files of deddb0c', async () => {
  const { signedInAt } = JSON.parse(await text('profile.txt')) as { readonly signedInAt: number };
  const nextDay = at(signedInAt + 86_400_000);

  async function startAuthServer(context: TestContext, flags = {}): Promise<StartedServer> {
    const kubeconfig = join(await agentsOf(context).directory(), 'kubeconfig');
    await writeFile(kubeconfig, kubeconfigFor({ server: await new FakeCluster().listen() }));
    const standard = {
      'auth-bind': '127.0.0.1:0',
      'auth-agent': `http://${await closedAddress()}`,
      'auth-kubeconfig': kubeconfig,
      'auth-users-file': path('users.yaml'),
    };
    return startServer('auth-server', { ...standard, ...flags }, nextDay);
  }

  test('its folder renews and invites with the same CA, and keeps the other clusters', async (context) => {
    const dir = join(await agentsOf(context).directory(), 'acme');
    await cp(path('acme'), dir, { recursive: true });
    const read = async (name: string): Promise<string> => readFile(join(dir, name), 'utf8');
    const clusters = async () => (parse(await read('clusters.yaml')) as { clusters: object[] }).clusters;
    const [kept, renewed] = await clusters();
    const { publicKey } = new X509Certificate(await text('acme/ca.crt'));
    for (const args of [['us'], ['new', '--host=127.0.0.1']]) {
      const invitation = await outputOf(['invite', ...args, '--dir', dir], nextDay);
      expect(certificateIn(invitation, 'gossip').verify(publicKey)).toBe(true);
    }
    for (const name of ['ca.crt', 'ca.key']) expect(await read(name)).toBe(await text(`acme/${name}`));
    expect(await clusters()).toEqual([
      kept,
      { ...renewed, notBefore: expect.any(String), notAfter: expect.any(String) },
      expect.objectContaining({ id: 'new' }),
    ]);
  });

  test('its invitation keeps every setting, and the auth server uses its certificate', async (context) => {
    const config = path('us.yaml');
    const printed = await outputOf(['agent', '--config', config, '--print-config'], nextDay);
    expect(parse(printed)).toMatchObject(parse(await text('us-printed.yaml')) as object);
    expect(await outputOf(['cert', 'inspect', config], nextDay)).toContain('it belongs to us in the mesh acme');

    const { address, output } = await startAuthServer(context, { config });
    expect(output).not.toContain('AUTH_CERTIFICATE_UNFIT');
    const socket = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), rejectUnauthorized: false });
    onTestFinished(() => void socket.destroy());
    await once(socket, 'secureConnect');
    expect(socket.getPeerCertificate().raw).toEqual(certificateIn(await text('us.yaml'), 'auth').raw);
  });

  test('its users file gives everybody the same role for the same time', async (context) => {
    const { address } = await startAuthServer(context);
    const signIn = async (name: string, wish = {}): Promise<object> => {
      const headers = { authorization: `Bearer token-of-the-${name}`, 'content-type': 'application/json' };
      const init = { method: 'POST', headers, body: JSON.stringify(wish) };
      const body = (await (await fetch(`http://${address}/api/v1alpha1/login`, init)).json()) as { until?: string };
      return { ...body, hours: Math.round((Date.parse(body.until ?? '') - new FakeCluster().serverTime) / 3_600_000) };
    };
    expect(await signIn('hashed')).toMatchObject({ username: 'hashed@example.com', role: 'view', hours: 8 });
    expect(await signIn('hashed', { role: 'edit' })).toMatchObject({ namespaces: ['cart', 'shop'], hours: 1 });
    expect(await signIn('grouped')).toMatchObject({ role: 'admin', namespaces: ['tools'], hours: 2 });
    expect(await signIn('idle')).toMatchObject({ code: 'NO_GRANT' });
  });

  test('a merge keeps or updates its kubeconfig entries, and a prune removes only those of a removed cluster', async () => {
    const mesh = await InvitedMesh.init({});
    for (const id of ['eu', 'us']) await mesh.invite(id, {});
    const [former, renewed] = [await selfSigned('former'), await selfSigned('renewed')];
    const apiServer = createServer(former, (_, response) => void response.setHeader('connection', 'close').end('ok'));
    const endpoint = `https://${await listen(apiServer)}`;
    const flags = ['--api-endpoint', endpoint, '--api-ca-file', await mesh.write('api.crt', former.cert)];
    const [eu, us] = await Promise.all([mesh.start('eu', {}, ...flags), mesh.start('us', {}, ...flags)]);
    const untilBothPublish = async (cert: string): Promise<unknown> => {
      const hasIt = ({ state }: MemberJson): boolean => JSON.stringify(state).includes(cert.split('\n')[1] ?? '');
      return eu.waitFor((members) => members.filter(hasIt).length === 2, HANG_MS, 'the certificate authority');
    };
    await untilBothPublish(former.cert);
    const written = (await text('merged-kubeconfig'))
      .replaceAll(/https:\/\/127\.0\.0\.1:\d+/g, endpoint)
      .replaceAll(/(?<=certificate-authority-data: ")[^"]+/g, btoa(`${former.cert.trim()}\n`));
    const file = await mesh.write('kubeconfig', written);
    const after = async (...more: readonly string[]): Promise<string> => {
      await outputOf(['kubeconfig', '--http', eu.http, '--file', file, ...more]);
      return readFile(file, 'utf8');
    };
    expect(await after('--merge')).toBe(written);
    expect(await after('--prune')).toBe(written);

    // Only entries that Muster recognises as its own get a new certificate authority.
    apiServer.setSecureContext(renewed);
    await mesh.write('api.crt', renewed.cert);
    await untilBothPublish(renewed.cert);
    const updated = await after('--merge', '--yes');
    const authorities = [...updated.matchAll(/certificate-authority-data"?: "?([\w+/=]+)/g)];
    expect(authorities.map(([, data = '']) => atob(data).trim())).toEqual([renewed.cert.trim(), renewed.cert.trim()]);

    us.kill('SIGTERM');
    await outputOf(['wait', '--http', eu.http, '--for', 'member=us', '--state', 'DEAD']);
    await outputOf(['forget', '--http', eu.http, 'us']);
    const before = parse(updated) as Record<'clusters' | 'contexts', readonly { readonly name: string }[]>;
    const [clusters, contexts] = [before.clusters, before.contexts].map((all) =>
      all.filter(({ name }) => name !== 'us'),
    );
    expect(parse(await after('--prune', '--yes'))).toEqual({ ...before, clusters, contexts });
  });
});

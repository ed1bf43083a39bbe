import { expect, onTestFinished, test } from 'vitest';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

test('muster doctor follows the ways of an outbound cluster through its proxy, before and after it starts', async () => {
  const mesh = await InvitedMesh.init({});
  const [euGossip = 0, euAuth = 0, usGossip = 0, usAuth = 0, ...httpPorts] = await reservePorts(7);
  const proxy = await startForwardProxy({ ports: [euGossip, euAuth, usGossip] });
  onTestFinished(async () => proxy.stop());
  const users = await mesh.write('users.yaml', JSON.stringify({ users: [] }));

  async function invite(id: string, flags: readonly string[], variables: Readonly<Record<string, string>>) {
    const file = await mesh.write(`${id}.yaml`, await outputOf(['invite', id, '--dir', mesh.path('acme'), ...flags]));
    const server = await new FakeCluster().listen();
    const kubeconfig = {
      'current-context': id,
      contexts: [{ name: id, context: { cluster: id } }],
      clusters: [{ name: id, cluster: { server } }],
    };
    const http = `127.0.0.1:${httpPorts.pop()}`;
    const env = {
      HOME: mesh.folder,
      MUSTER_CONFIG: file,
      MUSTER_HTTP_BIND: http,
      MUSTER_AUTH_USERS_FILE: users,
      MUSTER_AUTH_KUBECONFIG: await mesh.write(`${id}.kubeconfig`, JSON.stringify(kubeconfig)),
      ...variables,
    };
    const startAgent = async (more = {}): Promise<AgentProcess> => {
      const bind = ['--gossip-bind', variables['MUSTER_GOSSIP_BIND'] ?? '127.0.0.1:0'];
      const agent = new AgentProcess(id, [...bind, '--http-bind', http, '--data-dir', mesh.path(id)], {
        env: { ...env, ...more },
      });
      mesh.started.push(agent);
      return agent.ready();
    };
    const startAuthServer = async (): Promise<AuthProcess> => {
      const auth = new AuthProcess([], ['auth-server', '--log-format', 'json'], { env });
      onTestFinished(() => auth.kill('SIGKILL'));
      return auth.ready();
    };
    const doctor = async (more = {}) => (await runMuster(['doctor'], { env: { ...env, ...more } })).stdout;
    return { startAgent, startAuthServer, doctor };
  }
  const reachable = async (id: string, gossip: number, auth: number) =>
    invite(id, ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`], {
      MUSTER_GOSSIP_BIND: `127.0.0.1:${gossip}`,
      MUSTER_AUTH_BIND: `127.0.0.1:${auth}`,
    });
  const eu = await reachable('eu', euGossip, euAuth);
  const us = await reachable('us', usGossip, usAuth);
  const shop = await invite('shop', ['--outbound'], { MUSTER_GOSSIP_PROXY: proxy.url });

  expect(await shop.doctor()).toMatch(/^problem +peer .*bootstrap address.* the proxy .* returned 500/m);

  const [relay] = await Promise.all([eu.startAgent(), us.startAgent(), eu.startAuthServer(), us.startAuthServer()]);
  const listed = async (pattern: RegExp): Promise<number> =>
    eventually({
      what: `the memberlist matches ${pattern.source}`,
      read: async () => JSON.stringify(await relay.memberlist()),
      until: (text) => pattern.test(text),
    });
  await listed(/relaysTunnels.*relaysTunnels/);
  const stopped = await shop.doctor();
  expect(stopped).toMatch(/^ok +relay +eu at .*: its gossip port is reachable$/m);
  expect(stopped).toMatch(/^ok +relay +us at .*: its gossip port is reachable$/m);
  expect(stopped).toMatch(/^ok +relay +the sign-in server of eu at .* is reachable$/m);
  expect(stopped).toMatch(/^problem +relay +the sign-in server of us .* returned 403 .*allow this host and port/m);
  expect(await relay.memberlist()).toHaveLength(2);

  expect(stopped).toMatch(/^warning +auth server +has users but no OpenID Connect provider.*set auth.oidc.issuer/m);
  expect(stopped).not.toContain('other settings');

  const cutOff = await shop.startAgent({ MUSTER_GOSSIP_PROXY: `http://${await closedAddress()}` });
  const misled = await shop.doctor({ MUSTER_HAS_AUTH_SERVER: 'false' });
  cutOff.kill('SIGKILL');
  await cutOff.exited;
  expect(misled).toMatch(/^warning +agent +has no link, .* other settings, such as MUSTER_GOSSIP_PROXY/m);
  expect(misled).toMatch(/^warning +auth server +this cluster announces no sign-in server/m);
  expect(misled).toMatch(/^problem +policy +not enforced: its sign-in server does not report/m);
  expect(misled).toMatch(/^problem +agent +This outbound member has no link/m);
  expect(misled).toMatch(/^problem +agent +is waiting for 127.* to respond$/m);

  await Promise.all([shop.startAgent(), shop.startAuthServer()]);
  await listed(/"relays":\["\w+","\w+"\],"tunnelRelays":\["eu"\]/);
  await listed(/("enforced".*){3}/);
  const [running, atRelay] = await Promise.all([shop.doctor(), eu.doctor()]);
  expect(running).toMatch(/^ok +relay +eu at .*: connections work in both directions$/m);
  expect(running).toMatch(/^warning +auth server +is reached via eu only: the second relay is missing$/m);
  expect(running.match(/^problem.*/gm)).toEqual([expect.stringContaining('the sign-in server of us')]);
  expect(running).not.toContain('other settings');
  expect(atRelay).not.toContain('OpenID Connect');
  expect(atRelay).toMatch(/^ok +outbound +shop: via (eu, us|us, eu)$/m);
  expect(atRelay).toMatch(/^warning +tunnels +shop: the second relay is missing/m);
  expect([stopped, running, atRelay, await proxy.log()].join()).not.toContain('.invalid');
});

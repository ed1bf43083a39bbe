import { once } from 'node:events';
import { request } from 'node:https';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { lastRelease, mixedBuilds, programOf } from '../../helpers/released/release.ts';
import { releasesWith } from '../../helpers/released/saved-files.ts';
import { cookiesOf, PASSWORD, type Sent } from '../../helpers/sign-in/cluster-mesh.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { addOutbound, addSuccessor, type Cluster, openTunnel, startPair } from '../../helpers/sign-in/gateway-pair.ts';

const users = [{ name: 'alice', token: PASSWORD, grants: [{ role: 'view', period: '1h' }] }];

async function ask({ port }: Cluster, path: string, { method = 'POST', headers = {}, body = '' }: Sent = {}) {
  const asked = request({ host: '127.0.0.1', port, path, method, headers, rejectUnauthorized: false, agent: false });
  const response = await responseOf(asked.end(body));
  return { status: response.statusCode, headers: response.headers, text: await text(response) };
}

async function expectTunnels(gateways: readonly Cluster[], store: Cluster, apiServer: string): Promise<void> {
  const signedIn = await ask(store, '/api/v1alpha1/login', { headers: { authorization: `Bearer ${PASSWORD}` } });
  const { ticket } = JSON.parse(signedIn.text) as { readonly ticket: string };
  for (const gateway of gateways) {
    const tunnel = openTunnel([gateway, store], new URL(apiServer).host, onTestFinished, ticket);
    expect(String(await once(tunnel, 'data'))).toMatch(/^HTTP\/1\.1 200 /);
  }
}

test.for(mixedBuilds())(
  'upgrade: a gateway of %s leads browsers and tunnels to an auth server of %s',
  async ([ofGateway, ofTarget]) => {
    const target = new FakeCluster();
    // Tickets end by the clock of the API server.
    target.serverTime = unixMillis(Date.now());
    const apiServer = await target.listen();
    const pair = await startPair(
      { apiServer: await new FakeCluster().listen(), users, build: await programOf(ofGateway) },
      { apiServer, users, build: await programOf(ofTarget) },
      onTestFinished,
    );
    const [eu, us] = pair;

    const form = { 'content-type': 'application/x-www-form-urlencoded' };
    let cookie = cookiesOf(await ask(eu, '/login', { headers: form, body: `token=${PASSWORD}` }));
    const access = await ask(eu, '/clusters/us/access', { method: 'GET', headers: { cookie } });
    expect(JSON.parse(access.text)).toMatchObject({ grants: [{ role: 'view' }] });
    await eventually({
      what: 'the browser has a token for us',
      read: async () => {
        const response = await ask(eu, '/clusters/us/sign-in', { headers: { cookie } });
        if (response.status === 200) cookie += `; ${cookiesOf(response)}`;
        return response;
      },
      until: ({ status }) => status === 200,
    });
    const listed = await ask(eu, '/clusters/us/apis/muster.internal/v1alpha1/signins', {
      method: 'GET',
      headers: { cookie },
    });
    expect(JSON.parse(listed.text)).toMatchObject({ items: [{ spec: { username: 'alice', role: 'view' } }] });

    const signedIn = await ask(us, '/api/v1alpha1/login', { headers: { authorization: `Bearer ${PASSWORD}` } });
    const { ticket } = JSON.parse(signedIn.text) as { readonly ticket: string };
    const tunnel = openTunnel(pair, new URL(apiServer).host, onTestFinished, ticket);
    expect(String(await once(tunnel, 'data'))).toMatch(/^HTTP\/1\.1 200 /);
  },
);

test.for([...releasesWith('throwaway-sign-in/acme'), ...releasesWith('throwaway-mesh/acme')])(
  'upgrade: certificates of $release serve a relay and a gateway of an outbound cluster',
  async ({ path }) => {
    const target = new FakeCluster();
    target.serverTime = unixMillis(Date.now());
    const apiServer = await target.listen();
    const reachable = { apiServer: await new FakeCluster().listen(), savedMesh: dirname(path) };
    const pair = await startPair(reachable, reachable, onTestFinished);
    const store = await addOutbound(pair, { apiServer, users }, onTestFinished);
    await expectTunnels(pair, store, apiServer);
  },
);

test.for(mixedBuilds())(
  'upgrade: a relay of %s leads tunnels to an outbound cluster of %s',
  async ([ofRelay, ofOutbound]) => {
    const target = new FakeCluster();
    target.serverTime = unixMillis(Date.now());
    const apiServer = await target.listen();
    const reachable = { apiServer: await new FakeCluster().listen() };
    const pair = await startPair({ ...reachable, build: await programOf(ofRelay) }, reachable, onTestFinished);
    const store = await addOutbound(pair, { apiServer, users, build: await programOf(ofOutbound) }, onTestFinished);
    await expectTunnels(pair, store, apiServer);
  },
);

test('upgrade: a rolling update ends well at a relay of the last release', async () => {
  const target = new FakeCluster();
  target.serverTime = unixMillis(Date.now());
  const apiServer = await target.listen();
  const reachable = { apiServer: await new FakeCluster().listen() };
  const pair = await startPair({ ...reachable, build: await programOf(lastRelease()) }, reachable, onTestFinished);
  const old = await addOutbound(pair, { apiServer, users, settings: { rollingUpdate: true } }, onTestFinished);
  const signedIn = await ask(old, '/api/v1alpha1/login', { headers: { authorization: `Bearer ${PASSWORD}` } });
  const { ticket } = JSON.parse(signedIn.text) as { readonly ticket: string };
  const open = () => openTunnel([pair[0], old], new URL(apiServer).host, onTestFinished, ticket);
  const helm = open();
  expect(String(await once(helm, 'data'))).toMatch(/^HTTP\/1\.1 200 /);

  const next = await addSuccessor(old, onTestFinished);
  await eventually({
    what: 'the new pod is ready',
    read: async () => [
      await fetch(`${next.agent}/readyz/linked`),
      await ask(next, '/readyz/linked', { method: 'GET' }),
    ],
    until: (responses) => responses.every(({ status }) => status === 200),
  });
  old.up.kill('SIGTERM');
  await eventually({
    what: 'the old agent has stopped',
    read: async () => fetch(`${old.agent}/livez`).catch(() => undefined),
    until: (response) => response === undefined,
  });
  helm.write('GET /apis/muster.internal/v1alpha1/signins HTTP/1.1\r\nHost: api\r\n\r\n');
  expect(String(await once(helm, 'data'))).toMatch(/^HTTP\/1\.1 200 /);
  helm.destroy();
  await old.up.exited;
  await eventually({
    what: 'the ticket of the old pod leads to the new one',
    read: async () => String(await once(open(), 'data')),
    until: (response) => response.startsWith('HTTP/1.1 200 '),
  });
});

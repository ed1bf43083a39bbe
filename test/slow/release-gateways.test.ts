import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { unixMillis } from '../../src/base/brands.ts';
import { cookiesOf, PASSWORD, type Sent } from '../helpers/cluster-mesh.ts';
import { eventually } from '../helpers/eventually.ts';
import { FakeCluster } from '../helpers/fake-cluster.ts';
import { addOutbound, type Cluster, openTunnel, startPair } from '../helpers/gateway-pair.ts';
import type { ProgramOptions } from '../helpers/program.ts';
import { buildRelease, lastReleaseCommit, programIn, RELEASE_BUILD_MS } from '../helpers/release.ts';

const users = [{ name: 'alice', token: PASSWORD, grants: [{ role: 'view', period: '1h' }] }];
const builds: Record<'the last release' | 'today', ProgramOptions> = { 'the last release': {}, today: {} };

beforeAll(async () => {
  builds['the last release'] = programIn(await buildRelease(lastReleaseCommit()));
}, RELEASE_BUILD_MS);

async function ask({ port }: Cluster, path: string, { method = 'POST', headers = {}, body = '' }: Sent = {}) {
  const asked = request({ host: '127.0.0.1', port, path, method, headers, rejectUnauthorized: false, agent: false });
  const [response] = (await once(asked.end(body), 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, text: await text(response) };
}

test.for([
  ['the last release', 'today'],
  ['today', 'the last release'],
] as const)(
  'upgrade: a gateway of %s leads browsers and tunnels to an auth server of %s',
  async ([ofGateway, ofTarget]) => {
    const target = new FakeCluster();
    // Tickets end by the clock of the API server.
    target.serverTime = unixMillis(Date.now());
    const apiServer = await target.listen();
    const pair = await startPair(
      { apiServer: await new FakeCluster().listen(), users, build: builds[ofGateway] },
      { apiServer, users, build: builds[ofTarget] },
      onTestFinished,
    );
    const [eu, us] = pair;

    const form = { 'content-type': 'application/x-www-form-urlencoded' };
    let cookie = cookiesOf(await ask(eu, '/login', { headers: form, body: `token=${PASSWORD}` }));
    const access = await ask(eu, '/clusters/us/access', { method: 'GET', headers: { cookie } });
    expect(JSON.parse(access.text)).toMatchObject({
      reason: ofGateway === 'today' ? 'EARLIER_RELEASE' : 'UNAUTHENTICATED',
    });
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

test('upgrade: certificates of the last release serve a relay and a gateway of an outbound cluster', async () => {
  const target = new FakeCluster();
  target.serverTime = unixMillis(Date.now());
  const apiServer = await target.listen();
  const reachable = { apiServer: await new FakeCluster().listen(), invitedBy: builds['the last release'] };
  const pair = await startPair(reachable, reachable, onTestFinished);
  const store = await addOutbound(pair, { apiServer, users }, onTestFinished);
  const signedIn = await ask(store, '/api/v1alpha1/login', { headers: { authorization: `Bearer ${PASSWORD}` } });
  const { ticket } = JSON.parse(signedIn.text) as { readonly ticket: string };
  for (const gateway of pair) {
    const tunnel = openTunnel([gateway, store], new URL(apiServer).host, onTestFinished, ticket);
    expect(String(await once(tunnel, 'data'))).toMatch(/^HTTP\/1\.1 200 /);
  }
});

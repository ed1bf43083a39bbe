import { createServer, type RequestListener } from 'node:http';
import { expect, test } from 'vitest';
import { SteadyVersion, versionIn } from '../../../../src/checks/probes/api-server/version.ts';
import { listen, monitor } from '../../../helpers/node/api-monitor.ts';

const [OLD, NEW] = ['v1.30.9', 'v1.30.10'];

/** The versions that are published in turn, while requests go round robin to these API servers. */
async function publishedBy(version: SteadyVersion, servers: readonly (string | undefined)[], checks: number) {
  const published = [version.current];
  let requests = 0;
  for (let check = 0; check < checks; check += 1) {
    // That of /readyz.
    requests += 1;
    await version.check(async () => servers[requests++ % servers.length]);
    if (version.current !== published.at(-1)) published.push(version.current);
  }
  return { published, requests: requests - checks };
}

test.each([
  'v1.30.4-eks-a737599',
  'v1.31.1+k3s1',
  'v1.29.8-gke.1211000',
  'v1.28.9+rke2r1',
  'v1.33.0-alpha.1.42+0a1b2c-dirty',
])('Kubernetes version: %s is published as it is', (gitVersion) => {
  expect(versionIn(Buffer.from(JSON.stringify({ major: '1', minor: '30+', gitVersion })))).toBe(gitVersion);
});

test('Kubernetes version: an unchanged one is requested once a minute, and an upgrade shows within it', async () => {
  expect(await publishedBy(new SteadyVersion(OLD), [OLD], 60)).toEqual({ published: [OLD], requests: 10 });
  const version = new SteadyVersion(OLD);
  await publishedBy(version, [OLD], 1);
  expect((await publishedBy(version, [NEW], 6)).published).toEqual([OLD, NEW]);
});

test('Kubernetes version: it is kept while requests fail, and requested at once after an outage', async () => {
  const version = new SteadyVersion(OLD);
  expect((await publishedBy(version, [undefined], 61)).published).toEqual([OLD]);
  version.noteFailure();
  expect((await publishedBy(version, [NEW], 1)).published).toEqual([OLD, NEW]);
});

test.each([[[OLD, NEW]], [[NEW, OLD]], [[OLD, OLD, NEW]], [[NEW, OLD, OLD]], [[OLD, NEW, NEW]]])(
  'Kubernetes version: it does not go back while the API servers have %j',
  async (servers) => {
    expect((await publishedBy(new SteadyVersion(NEW), servers, 1_000)).published).toEqual([NEW]);
    expect((await publishedBy(new SteadyVersion(), servers, 1_000)).published).toEqual([undefined, NEW]);
  },
);

test.each([
  [NEW, OLD],
  ['v1.30.4-eks-a737599', 'v1.30.4-eks-1552ad0'],
])('Kubernetes version: %s yields to %s once no API server has it', async (from, to) => {
  const version = new SteadyVersion(from);
  expect((await publishedBy(version, [to], 9)).published).toEqual([from]);
  expect((await publishedBy(version, [to], 1)).published).toEqual([from, to]);
});

async function serving(version: RequestListener): Promise<string> {
  const server = createServer((request, response) =>
    request.url === '/k8s/c-1/version' ? version(request, response) : response.end('ok'),
  );
  return `${(await listen(server)).url}/k8s/c-1`;
}

const json = (gitVersion: unknown, padding = ''): string => JSON.stringify({ gitVersion, padding });

test.each<[string, RequestListener]>([
  ['a refusal', (_, response) => response.writeHead(403).end(json(NEW))],
  ['a page', (_, response) => response.end('<html>')],
  ['null', (_, response) => response.end('null')],
  ['a number', (_, response) => response.end(json(1.3))],
  ['control characters', (_, response) => response.end(json('v1.30.0\u001b[2J'))],
  ['a long version', (_, response) => response.end(json(`v1.30.${'1'.repeat(100)}`))],
  ['a body without an end', (_, response) => response.write(json(NEW, 'x'.repeat(100_000)))],
  ['a reset', (request) => request.socket.destroy()],
])('Kubernetes version: %s leaves status and version as they are', async (_, respond) => {
  const status = monitor(await serving(respond), { known: () => ({ kubernetesVersion: OLD }) });
  expect((await status('READY')).kubernetesVersion).toBe(OLD);
});

test('Kubernetes version: without an endpoint it comes from beside --api-check-url', async () => {
  const url = await serving((_, response) => response.end(json(NEW)));
  const status = monitor('', { insideUrl: `${url}/readyz?exclude=etcd` });
  expect((await status('READY')).kubernetesVersion).toBe(NEW);
});

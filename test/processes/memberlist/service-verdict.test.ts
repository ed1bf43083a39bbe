import { createServer } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Pod } from '../../../src/checks/pod/pod.ts';
import { createClient, type Member } from '../../../src/client/index.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { openAgent } from '../../../src/node/agent.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { AGENT_CONFIG } from '../../../src/platform/config/load.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { inputOf, runningConfigOf } from '../../unit/platform/config/inputs.ts';

const PATIENTLY = { timeout: HANG_MS, interval: 500 };
const REFUSED = 'failing its health check (connection refused)';

/** What all readers must say of the member `shop`. */
interface Expected {
  /** How the page and `members` count it. */
  readonly category: string;
  /** The health in `describe`. */
  readonly status: string;
  /** The words of both pages, `members` and `describe`. */
  readonly cause: string;
  readonly isListed: boolean;
  /** `muster_cluster_service_ready` and `muster_cluster_service_passing`; `-` for no series. */
  readonly metrics: string;
}

interface Situation {
  readonly flags?: FlagValues;
  readonly server?: 'absent' | 'killed';
  readonly isCopy?: true;
}

const UNUSABLE = { category: 'unusable', status: 'UNUSABLE', isListed: false };
const LISTED = { isListed: true, metrics: '1 1' };

test.each<[string, Situation, Expected]>([
  [
    'no check',
    { flags: { serviceCheckUrl: undefined } },
    { ...UNUSABLE, cause: 'it has no health check', metrics: '- -' },
  ],
  ['starting', { server: 'absent' }, { ...UNUSABLE, cause: REFUSED, metrics: '- 0' }],
  ['ready', {}, { ...LISTED, category: 'healthy', status: 'HEALTHY', cause: 'ready' }],
  [
    'failing',
    { server: 'killed', flags: { drainTimeout: '2m' } },
    { ...UNUSABLE, cause: 'not usable: its health check failed with', metrics: '- 0' },
  ],
  [
    'failed',
    { server: 'killed', flags: { drainTimeout: '1s' } },
    {
      category: 'degraded',
      status: 'DEGRADED',
      cause: 'is unreachable: its server failed the health check: connection refused',
      isListed: false,
      metrics: '0 0',
    },
  ],
  [
    'maintenance',
    { flags: { serviceMaintenance: 'disks' } },
    {
      category: 'in maintenance',
      status: 'MAINTENANCE',
      cause: 'in maintenance: disks',
      isListed: false,
      metrics: '- -',
    },
  ],
  [
    'refused overrides',
    { flags: { overridesFile: 'overrides.yaml' } },
    { ...LISTED, category: 'with warnings', status: 'WARNING', cause: 'its overrides are invalid' },
  ],
  ['copy', { isCopy: true }, { ...LISTED, category: 'degraded', status: 'DEGRADED', cause: 'this agent is a copy' }],
])('all readers agree on a service in the state: %s', async (_state, situation, expected) => {
  const server = await listen(createServer((_request, response) => response.end()));
  if (situation.server === 'absent') server.stop();
  // A real copy needs a second cluster with its own DNS.
  const copy = vi.spyOn(Pod.prototype, 'isCopy', 'get').mockReturnValue(situation.isCopy === true);
  onTestFinished(() => copy.mockRestore());
  const service = { serviceUrl: server.url, serviceCheckUrl: server.url, serviceTolerance: '0s' };
  const url = await startAgent({ nodeId: 'shop', ...service, ...situation.flags });
  if (situation.server === 'killed') {
    await untilListed(url);
    server.stop();
  }
  await expect.poll(async () => readAll(url), PATIENTLY).toEqual(matching(expected));
});

test('all readers agree on a service in the state: remembered', async (context) => {
  const agents = agentsOf(context);
  const server = await listen(createServer((_request, response) => response.end()));
  const shop = await agents.start('shop', '--service-url', server.url, '--service-check-url', server.url);
  const url = await startAgent({ nodeId: 'reader', mesh: agents.mesh, join: [shop.gossip] });
  await untilListed(url);
  const watch = createClient({ server: url }).watchMembers({}, { signal: context.signal });
  await watch.next();
  shop.kill('SIGKILL');
  const cause = 'last known, responds';
  const expected = { category: 'unknown', status: 'UNKNOWN', cause, isListed: true, metrics: '- -' };
  await expect.poll(async () => readAll(url), PATIENTLY).toEqual(matching(expected));
  expect((await runInProcess(['describe', 'shop', '--http', url])).stdout).toMatch(/^Agent: +DEAD /m);
  expect((await runInProcess(['services', '--http', url])).stdout).toContain(cause);
  for await (const [, member] of watch) if (member?.peerState === 'DEAD' && member.service?.responds === true) break;
});

test('a watch follows a lost URL and the own failed check without a poll or a heartbeat', async (context) => {
  const agents = agentsOf(context);
  let status = 200;
  const server = await listen(createServer((_request, response) => response.writeHead(status).end()));
  let ownStatus = 500;
  const own = await listen(createServer((_request, response) => response.writeHead(ownStatus).end()));
  const shop = await agents.start('shop', '--service-url', server.url, '--service-check-url', server.url);
  // Each heartbeat of the watches reads the whole list again.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const service = { serviceUrl: own.url, serviceCheckUrl: own.url };
  const url = await startAgent({ nodeId: 'reader', mesh: agents.mesh, join: [shop.gossip], ...service });
  await untilListed(url);
  let members: readonly Member[] = [];
  const follow = async () => {
    for await (members of createClient({ server: url }).watchMembers({}, { signal: context.signal }));
  };
  follow().catch(() => undefined);
  const watched = (id: string) => expect.poll(() => members.find((each) => each.id === id)?.service, PATIENTLY);
  await watched('reader').toMatchObject({ status: 'UNKNOWN', message: expect.stringContaining('500') });
  ownStatus = 404;
  await watched('reader').toMatchObject({ status: 'UNKNOWN', message: expect.stringContaining('404') });
  shop.kill('SIGKILL');
  for (status of [200, 503, 200])
    await watched('shop').toMatchObject({ status: 'UNKNOWN', lastKnown: true, responds: status === 200 });
});

/** Starts a whole agent in this process, and returns its URL. */
async function startAgent(given: FlagValues): Promise<string> {
  const httpBind = await closedAddress();
  const flags = { gossipBind: '127.0.0.1:0', httpBind, httpRate: '10000', ...given };
  const config = runningConfigOf(AGENT_CONFIG, inputOf({ flags, readFile: () => 'cluster: [' }));
  const logger = createLogger({ level: 'silent', format: 'json' });
  const metrics = createMetrics({ version: 'test', process: false });
  const agent = await openAgent(config, { logger, metrics });
  await agent.start(new Promise(() => undefined));
  onTestFinished(async () => agent.stop());
  return `http://${httpBind}`;
}

async function untilListed(url: string): Promise<void> {
  expect(await runInProcess(['wait', '--for=service=shop', '--http', url])).toMatchObject({ code: 0 });
}

async function readAll(url: string) {
  const get = async (path: string) => (await fetch(url + path, { headers: { accept: 'text/html' } })).text();
  const page = async (path: string) => (await get(path)).replaceAll(/(?:<[^>]*>|\s)+/g, ' ');
  const run = async (...args: string[]) => runInProcess([...args, '--http', url]);
  const [list, members, described] = [await page(MEMBERLIST), await run('members'), await run('describe', 'shop')];
  const [services, metrics] = [await run('services'), await get('/metrics')];
  const metric = (name: string) => new RegExp(`_service_${name}\\{member="shop"\\} (\\d)`).exec(metrics)?.[1] ?? '-';
  const category = /\b1 (failed|degraded|suspected|unusable|unknown|with warnings|in maintenance)/;
  const texts = [list, await page('/members/shop'), members.stdout + members.stderr, described.stdout];
  return {
    categories: [list, members.stderr].map((text) => category.exec(text)?.[1] ?? 'healthy'),
    status: /^Health: +(.*)/m.exec(described.stdout)?.[1],
    texts: texts.map((text) => text.toLowerCase()),
    services: { code: services.code, isListed: /^shop /m.test(services.stdout) },
    metrics: ['ready', 'passing'].map(metric).join(' '),
  };
}

function matching({ category, status, cause, isListed, metrics }: Expected) {
  return {
    categories: [category, category],
    status: expect.stringMatching(`^${status}`),
    texts: Array.from({ length: 4 }, () => expect.stringContaining(cause)),
    services: { code: 0, isListed },
    metrics,
  };
}

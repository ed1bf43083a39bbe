/** Runs the programs of examples/README.md against one mesh of real agents. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer, get } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect } from 'vitest';
import type { AgentProcess } from '../helpers/agent-process.ts';
import { Agents } from '../helpers/agents.ts';
import { eventually } from '../helpers/eventually.ts';
import { type Example, Examples, type Services } from '../helpers/examples.ts';
import { responseOf } from '../helpers/http-messages.ts';
import { HANG_MS } from '../helpers/patience.ts';
import { reservePorts } from '../helpers/ports.ts';
import { procedure } from '../helpers/procedure.ts';

const TOKEN = 'token-of-the-examples-1';
const RESTARTS = 20;
/** The first start downloads Gson, and compiles Go's standard library. */
const BUILD_MS = 400_000;

/** A slow peer must not count as failed. */
const agents = new Agents({ MUSTER_RPC_TIMEOUT: '5s' });
const servers: Server[] = [];
/** While it is pending, no new gossip connection gets through. */
let gate: Promise<unknown> = Promise.resolve();

async function listen(server: Server): Promise<string> {
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A plain HTTP server that responds with the cluster's id, and its agent, whose gossip port accepts a connection after a delay. */
async function makeCluster(id: string, env: string, delayMs: number) {
  const [port = 0] = await reservePorts(1);
  const state = { works: true };
  const url = `http://${await listen(createHttpServer((_, response) => response.writeHead(state.works ? 200 : 503).end(id)))}`;
  const gossip = await listen(
    createServer({ noDelay: true }, (socket) => {
      socket.on('error', () => undefined);
      const forward = async (): Promise<void> => {
        await Promise.all([gate, delay(delayMs)]);
        // The caller may have given up, and Node.js 24 throws for a pipeline to a closed stream.
        if (socket.destroyed) return;
        pipeline(socket, connect({ host: '127.0.0.1', port, noDelay: true }), socket, () => socket.destroy());
      };
      void forward();
    }),
  );
  const own = [
    '--gossip-bind',
    `127.0.0.1:${port}`,
    '--gossip-advertise',
    gossip,
    '--label',
    `env=${env}`,
    '--service-check-url',
    url,
  ];
  const start = async (path: string, ...flags: string[]) =>
    agents.start(id, ...own, '--service-url', url + path, ...flags);
  return { url, gossip, state, start };
}

type Cluster = Awaited<ReturnType<typeof makeCluster>>;

let clusters: Record<'local' | 'eu' | 'slow' | 'dead' | 'dev', Cluster>;
let running: Record<keyof typeof clusters, AgentProcess>;
let startLocal: (path: string) => Promise<AgentProcess>;
let data: string;
let balancer: string;
let examples: Examples;
let programs: readonly Example[] = [];

const urlsOf = (...ids: (keyof typeof clusters)[]): Services =>
  Object.fromEntries(ids.map((id) => [id, clusters[id].url]));

async function allShow(services: Services, deadlineMs = 3 * HANG_MS): Promise<void> {
  await eventually({
    what: `all programs show ${JSON.stringify(services)}`,
    deadlineMs,
    read: () => programs.filter(({ lists }) => !isDeepStrictEqual(lists.at(-1), services)),
    until: (behind) => behind.length === 0 || behind.some(({ isRunning }) => !isRunning),
    show: (behind) => JSON.stringify(behind.map(({ name, lists }) => [name, lists.at(-1)])),
  });
  expect(programs.filter(({ isRunning }) => !isRunning).map(({ name }) => name)).toEqual([]);
}

/** Who responds to 12 requests through haproxy. Each has a new connection, because an old process keeps its own after a reload. */
async function backends(): Promise<string[]> {
  const seen = new Set<string>();
  for (let count = 0; count < 12; count += 1) {
    const response = await responseOf(get(`http://${balancer}`, { agent: false }));
    seen.add(await text(response));
  }
  return [...seen].toSorted();
}

async function allFollow(services: Services, deadlineMs?: number): Promise<void> {
  await allShow(services, deadlineMs);
  const ids = Object.keys(services).toSorted();
  await eventually({
    what: `haproxy reaches ${ids.join()}`,
    read: backends,
    until: (seen) => isDeepStrictEqual(seen, ids),
  });
}

beforeAll(async () => {
  const [httpPort, balancerPort] = await reservePorts(2);
  const [http, root] = [`127.0.0.1:${httpPort}`, await agents.directory()];
  balancer = `127.0.0.1:${balancerPort}`;
  data = join(root, 'data');
  await writeFile(join(root, 'tokens'), `read ${TOKEN}\n`, { mode: 0o600 });
  examples = new Examples(root, { MUSTER_HTTP: `http://${http}`, MUSTER_TOKEN: `${TOKEN}\n`, LISTEN: balancer });

  clusters = {
    local: await makeCluster('local', 'prod', 100),
    eu: await makeCluster('eu', 'prod', 100),
    slow: await makeCluster('slow', 'prod', 600),
    dead: await makeCluster('dead', 'prod', 0),
    dev: await makeCluster('dev', 'dev', 100),
  };
  const seeds = ['--join', clusters.dead.gossip, '--join', clusters.slow.gossip];
  startLocal = async (path) =>
    clusters.local.start(
      path,
      ...seeds,
      '--http-bind',
      http,
      '--http-token-file',
      join(root, 'tokens'),
      '--data-dir',
      data,
    );
  const start = async (id: keyof typeof clusters) => clusters[id].start('', ...seeds);
  const [slow, dead, eu, dev] = await Promise.all([start('slow'), start('dead'), start('eu'), start('dev')]);
  running = { slow, dead, eu, dev, local: await startLocal('') };
  programs = examples.startAll();
});

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    for (const { name, log } of programs) process.stderr.write(`${name}:\n${log.slice(-2_000)}\n`);
    process.stderr.write(`${running.local.describe()}\n`);
  });
});

afterAll(async () => {
  await examples.stop();
  await agents.dispose();
  for (const server of servers) server.close();
});

describe('the examples', () => {
  const step = procedure();

  step('show the working services with env=prod', async () => {
    expect(programs.map(({ name }) => name)).toEqual(['TypeScript', 'Python', 'Go', 'Java', 'haproxy']);
    await allFollow(urlsOf('local', 'eu', 'slow', 'dead'), BUILD_MS);
  });

  step('follow the failure of a service, and the death of an agent', async () => {
    clusters.eu.state.works = false;
    running.dead.kill('SIGKILL');
    await allFollow(urlsOf('local', 'slow'));
  });

  step('follow the recovery of a service', async () => {
    clusters.eu.state.works = true;
    await allFollow(urlsOf('local', 'eu', 'slow'));
  });

  step('follow a change of labels', async () => {
    await running.dev.send('PATCH', '/api/v1alpha1/local/metadata', { labels: { env: 'prod' } });
    await running.eu.send('PATCH', '/api/v1alpha1/local/metadata', { labels: { env: 'dev' } });
    await allFollow(urlsOf('local', 'dev', 'slow'));
  });

  step(`lose no live cluster in ${RESTARTS} restarts of the local agent`, async () => {
    const live = ['dev', 'local', 'slow'];
    for (const { lists } of programs) lists.length = 0;
    for (let round = 0; round < RESTARTS; round += 1) {
      const [isKilled, losesData] = [round % 2 === 1, round % 4 >= 2];
      running.local.kill(isKilled ? 'SIGKILL' : 'SIGTERM');
      await running.local.exited;
      // An agent that is killed before its first snapshot has not made the folder.
      if (losesData) await rm(data, { recursive: true, force: true });
      // In one round the list stays short until every program has met it. In the others that is a matter of timing.
      if (round === 2) {
        for (const program of programs) program.log = '';
        const read = () => programs.filter(({ log }) => !log.includes('may lack members')).map(({ name }) => name);
        gate = eventually({ what: 'all programs have met a short list', read, until: (left) => left.length === 0 });
      }
      // The new path shows that a program has the list of the new process.
      running.local = await startLocal(`/${round}`);
      await gate;
      await allShow({ ...urlsOf('dev', 'slow'), local: `${clusters.local.url}/${round}` });
      for (const { name, lists } of programs) {
        const wrong = lists.filter((list) => !isDeepStrictEqual(Object.keys(list).toSorted(), live));
        expect(wrong, `${name} in round ${round}: ${JSON.stringify(wrong)}`).toEqual([]);
      }
      expect(await backends()).toEqual(live);
    }
  });

  step('end with an error if the agent refuses their token', async () => {
    const refused = examples.startAll({ MUSTER_TOKEN: 'another-token-of-no-agent' });
    await Promise.all(refused.map(async ({ exited }) => exited));
    for (const { name, exited, log } of refused) {
      expect(await exited, name).not.toBe(0);
      expect(log, name).toMatch(/token|credentials/i);
    }
  });

  step("haproxy gets no configuration and no command from a member's text", async () => {
    for (const program of programs) program.kill();
    await Promise.all(programs.map(async ({ exited }) => exited));
    const cwd = join(examples.folder, 'haproxy');
    const { url } = clusters.eu;
    const members = [
      ['a\n  server b $(touch ran)', `${url}/$(touch ran)`],
      ['secure', url.replace('http:', 'https:')],
      ['line', `${url}\n  server b ${clusters.dev.url.slice('http://'.length)}`],
      ['option', `${url} backup`],
      ['socket', 'http://unix@haproxy.sock'],
      ['variable', 'http://$LISTEN'],
      ['empty-label', 'http://a..invalid'],
      ['port', 'http://127.0.0.1:99999'],
      ['no-url', undefined],
    ].map(([id, address]) => ({ id, service: { url: address } }));
    const run = promisify(execFile)('./handler.py', { cwd, env: examples.env });
    run.child.stdin?.end(JSON.stringify(members));
    expect((await run).stderr.match(/^Skipping/gm)).toHaveLength(7);
    expect(readFileSync(join(cwd, 'backend.cfg'), 'utf8').split('\n')).toEqual([
      'backend services',
      expect.stringMatching(/^ {2}server [\w:]+ 127\.0\.0\.1:\d+$/),
      expect.stringMatching(/^ {2}server secure 127\.0\.0\.1:\d+ ssl verify required /),
      '',
    ]);
    await eventually({ what: 'haproxy reaches only eu', read: backends, until: (seen) => seen.join() === 'eu' });
    expect(existsSync(join(cwd, 'ran'))).toBe(false);
  });
});

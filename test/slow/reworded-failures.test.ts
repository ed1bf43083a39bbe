import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { unixMillis } from '../../src/base/brands.ts';
import type { NodeMetadata } from '../../src/base/metadata.ts';
import { encodeMetadata } from '../../src/wire/metadata.ts';
import { METADATA_RULES } from '../../src/wire/replica-metadata.ts';
import { AgentProcess } from '../helpers/agent-process.ts';
import { agentsOf } from '../helpers/agents.ts';
import { HANG_MS } from '../helpers/patience.ts';
import { buildRelease, programIn, RELEASE_BUILD_MS } from '../helpers/release.ts';
import { appIn, Replicas, SETTLED_MS } from '../helpers/replicas.ts';

/** 0.7.0 says "it answers 503". */
const RELEASE = '8a8eaa4';
const PATIENTLY = { timeout: SETTLED_MS + HANG_MS, interval: 1_000 };

let folder: string;

beforeAll(async () => {
  folder = await buildRelease(RELEASE);
}, RELEASE_BUILD_MS);

test('pods of 0.7.0 and today that word one failure differently settle on one record', {
  timeout: 600_000,
}, async (context) => {
  let status = 200;
  const server = createServer((_request, response) => response.writeHead(status).end()).listen(0, '127.0.0.1');
  context.onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const agents = agentsOf(context);
  const peer = await agents.start('peer');
  const replicas = await Replicas.open(context, agents);
  const env = { MUSTER_HAS_AUTH_SERVER: 'true', MUSTER_AUTH_BIND: address };
  const urls = ['--service-url', '--service-check-url', '--api-endpoint'].map((flag) => `${flag}=http://${address}`);
  const flags = ['--mesh', agents.mesh, '--join', peer.gossip, ...urls];
  const start = async (program: object): Promise<AgentProcess> =>
    replicas.startWith(async (own) =>
      agents.add(new AgentProcess('app', [...own, ...flags], { ...program, env })).ready(),
    );
  const pods = [await start(programIn(folder)), await start({})];
  for (const pod of pods) await expect.poll(() => pod.logged('SERVICE_READY'), PATIENTLY).not.toEqual([]);

  status = 503;
  for (const code of ['SERVICE_FAILING', 'API_SERVER_FAILING', 'AUTH_SERVER_FAILING']) {
    await expect
      .poll(() => pods.map((pod) => pod.logged(code).at(-1)?.['problem']), PATIENTLY)
      .toEqual([expect.stringContaining('answers 503'), expect.stringContaining('returned 503')]);
  }

  const records = async () => Promise.all([peer, ...pods].map(async (agent) => appIn(await agent.memberlist())));
  let last = { versions: '', since: 0 };
  const unchangedMs = async (): Promise<number> => {
    const versions = (await records()).map((record) => record?.version).join();
    if (versions !== last.versions) last = { versions, since: performance.now() };
    return performance.now() - last.since;
  };
  await expect.poll(unchangedMs, { ...PATIENTLY, timeout: 4 * SETTLED_MS }).toBeGreaterThan(SETTLED_MS);
  const shown = await records();
  const failure = { message: expect.stringContaining('503') };
  const settled = { version: shown[0]?.version, service: failure, apiServer: failure, authServer: failure };
  expect(shown).toMatchObject([settled, settled, settled]);
});

const bytes = (fields: Partial<NodeMetadata>) => encodeMetadata({ apiEndpoint: '', apiPort: 1, labels: {}, ...fields });

// A pod corrects an observation only after five minutes, which is longer than the test above watches.
test.for(['service', 'apiServer', 'authServer'])('neither release corrects the wording of %s later', async (field) => {
  const released: { METADATA_RULES: typeof METADATA_RULES } = await import(
    join(folder, 'src/wire/replica-metadata.ts')
  );
  const failing = (message: string) => bytes({ [field]: { status: 'NOT_READY', since: unixMillis(1), message } });
  const [old, today] = [failing('it answers 503'), failing('the health check returned 503')];
  expect([released.METADATA_RULES.contradicts(old, today), METADATA_RULES.contradicts(today, old)]).toEqual([
    false,
    false,
  ]);
});

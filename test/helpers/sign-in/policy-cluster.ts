import { onTestFinished } from 'vitest';
import { systemClock } from '../../../src/driver/clock.ts';
import { HttpServer } from '../../../src/http/server.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { MusterNode } from '../../../src/node/muster-node.ts';
import { controlPort, directivesPort } from '../../../src/node/ports/control.ts';
import { judgedListOf } from '../../../src/node/ports/memberlist.ts';
import { AgentPolicy } from '../../../src/node/sign-in/policy.ts';
import { loadAuthConfig } from '../../../src/platform/config/auth.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { createServerMetrics } from '../../../src/platform/observability/server-metrics.ts';
import { AuthServer } from '../../../src/sign-in/server/server.ts';
import { configOf, inputOf } from '../../unit/platform/config/inputs.ts';
import { MESH } from '../directives/policy-author.ts';
import type { FakeCluster } from './fake-cluster.ts';

export const CLUSTER = 'prod-eu';

function logging() {
  const codes: unknown[] = [];
  const write = (line: string): unknown => codes.push((JSON.parse(line) as { code?: string }).code);
  return { codes, logger: createLogger({ level: 'info', format: 'json' }, { write }) };
}

function untilTestEnds(stop: () => Promise<unknown>): () => Promise<unknown> {
  let stopped: Promise<unknown> | undefined;
  const once = async (): Promise<unknown> => {
    stopped ??= stop();
    return stopped;
  };
  onTestFinished(async () => void (await once()));
  return once;
}

/** An agent in this process, without certificates and without a disk. */
export async function startAgent(keys: readonly string[], flags: FlagValues = {}, isCopy?: () => boolean) {
  const places = { gossipBind: '127.0.0.1:0', httpBind: '127.0.0.1:0' };
  const config = configOf({ flags: { nodeId: CLUSTER, mesh: MESH, policyKey: keys, ...places, ...flags } });
  const { codes, logger } = logging();
  const metrics = createMetrics({ version: 'test', process: false });
  const node: MusterNode = new MusterNode({ config, logger, metrics, accountOf: (id) => list.accountOf(id) });
  const { driver, directives, tls } = node;
  const shared = { metrics, logger, now: () => systemClock().wall };
  const policy = new AgentPolicy({
    ...shared,
    driver,
    directives,
    tls,
    config,
    current: () => config,
    meshCa: () => undefined,
  });
  const pod = {
    reliesOnCalls: false,
    tellSiblings: () => undefined,
    get findings() {
      return isCopy?.() === true ? { isCopy: true, lastCheckFailure: undefined, othersMayDiffer: false } : undefined;
    },
  };
  const service = { isFirstCheckOpen: false, pod };
  const list = judgedListOf(node, config, service, { warnings: () => [] });
  const http = await HttpServer.open(config, {
    ...shared,
    port: list.port,
    services: list,
    control: controlPort(node, config),
    directives: { ...directivesPort(node, () => config), ...policy.port },
    reports: [policy.reports],
    version: 'test',
  });
  await node.start();
  const { httpAddress: address } = await http.listen();
  policy.start();
  const stop = untilTestEnds(async () => {
    policy.stop();
    await Promise.all([http.close(), node.stop()]);
  });
  return { node, metrics, codes, address, url: `http://${address}`, stop };
}

/** An auth server in this process, with nothing but policy keys. */
export async function startAuthServer(
  keys: readonly string[],
  cluster: FakeCluster,
  authAgent: string,
  flags: FlagValues = {},
) {
  const configFor = (policyKey: readonly string[]) => {
    const own = { nodeId: CLUSTER, mesh: MESH, authBind: '127.0.0.1:0', authAgent, policyKey };
    const loaded = loadAuthConfig(inputOf({ flags: { ...own, ...flags } }));
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
    return loaded.value;
  };
  const { codes, logger } = logging();
  const server = await AuthServer.start({
    config: configFor(keys),
    access: { server: new URL(await cluster.listen()), tls: {}, namespace: 'muster', credentials: async () => ({}) },
    metrics: createServerMetrics({ version: 'test', process: false }),
    logger,
  });
  const setKeys = (changed: readonly string[]): void => server.reload(configFor(changed));
  return { codes, url: `http://${server.address}`, setKeys, stop: untilTestEnds(server.stop) };
}

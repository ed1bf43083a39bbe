import { onTestFinished } from 'vitest';
import type { Clock } from '../../../src/driver/clock.ts';
import { createMetrics, type Metrics } from '../../../src/metrics/metrics.ts';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import { eventually } from '../general/eventually.ts';
import { HANG_MS } from '../general/patience.ts';
import type { LogLine } from '../node/agent-process.ts';
import { localNode } from '../node/local-node.ts';
import { type Issued, makeNodeCertificate } from '../platform/certificates.ts';
import { MESH, type PolicyAuthor } from './policy-author.ts';

export interface TestNode {
  readonly node: MusterNode;
  readonly metrics: Metrics;
  readonly logged: (code: string) => readonly LogLine[];
}

export interface TestNodeOptions {
  readonly keys: readonly PolicyAuthor[];
  readonly join?: string;
  /** Absent: plaintext. */
  readonly ca?: Issued;
  readonly outbound?: true;
  readonly dataDir?: string;
  readonly clock?: Clock;
}

/** Starts a node with real sockets, which stops with the test. */
export async function startNode(id: string, options: TestNodeOptions): Promise<TestNode> {
  const { keys, join, ca, outbound, dataDir, clock } = options;
  const issued = ca && (await makeNodeCertificate(MESH, id, ca));
  const log: LogLine[] = [];
  const metrics = createMetrics({ version: 'test', process: false });
  const node = localNode({
    id,
    mesh: MESH,
    join: join === undefined ? [] : [join],
    flags: {
      policyKey: keys.map(({ publicKey }) => publicKey),
      gossipInterval: '100ms',
      rpcTimeout: `${HANG_MS}ms`,
      ...(issued && { gossipTlsCert: issued.cert, gossipTlsKey: issued.key, gossipTlsCa: ca.cert }),
      ...(outbound && { outbound }),
    },
    metrics,
    ...(clock && { clock }),
    log: (line) => log.push(JSON.parse(line) as LogLine),
    ...(dataDir === undefined ? {} : { dataDir }),
  });
  await node.start();
  onTestFinished(async () => (node.listening ? node.stop() : undefined));
  return { node, metrics, logged: (code) => log.filter((line) => line.code === code) };
}

export function namesAt({ node }: TestNode): readonly string[] {
  return [...node.directives.current.values()].map(({ name }) => name).toSorted();
}

/** Waits until each node holds exactly the directives with these names. */
export async function untilAllHold(nodes: readonly TestNode[], names: readonly string[]): Promise<void> {
  await eventually({
    what: `all hold the ${names.length} directives`,
    read: () => nodes.map(namesAt),
    until: (held) => held.every((own) => own.join() === names.toSorted().join()),
  });
}

export async function untilAllList(nodes: readonly TestNode[], count: number): Promise<void> {
  await eventually({
    what: `all show ${count} HEALTHY members`,
    read: () => nodes.map(({ node }) => node.members().filter(({ state }) => state === 'HEALTHY').length),
    until: (counts) => counts.every((seen) => seen === count),
  });
}

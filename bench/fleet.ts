import { readFileSync } from 'node:fs';
import { parseDocument } from 'yaml';
import { type RunningFleet, startFleet, untilQuiet } from './fleet/running-fleet.ts';
import {
  applyPolicy,
  block,
  kubectlInAll,
  logIn,
  renew,
  restartRelay,
  spreadBlock,
  spreadLabel,
} from './fleet/steps.ts';
import type { Bench, BenchOptions } from './harness/bench.ts';
import { type Figure, ratios, summarize } from './harness/figure.ts';

const CHART_VALUES = new URL('../deploy/helm/muster/values.yaml', import.meta.url);
/** Where the chart has the resources of each container. */
const CONTAINERS = { agent: ['kubernetes'], 'auth-server': ['kubernetes', 'authServer'] } as const;
const SPREADS = 3;
/** In one gossip interval a relay regains its whole budget for pushes. */
const SETTLE_SECONDS = 10;
/** Readings in these units count failures. */
const FAILURES: ReadonlySet<string> = new Set(['members', 'requests']);

/** One value of one run. Without `against`, a time of the large fleet is set against that of the small one. */
interface Reading {
  readonly what: string;
  readonly unit: string;
  readonly value: number;
  against?: { readonly what: string; readonly value: number };
}

/**
 * The commands for a whole fleet, with two real relays. Each run has a tenth of the outbound members first, and then
 * all.
 *
 * Up to 75 members share a process and its signature checks, and they gossip only every 10 s. Every member receives
 * every other member's confirmation of a command, so the work grows with the square of the mesh. That work saturates
 * two cores, whereas a real mesh spreads it over 300 machines.
 */
export const fleet: Bench = async (options) => {
  const { runs, nodes = 300 } = options;
  const tenth = Math.ceil(nodes / 10);
  const all: Reading[][] = [];
  for (let run = 0; run < runs; run += 1) {
    const small = tenth === nodes ? [] : await measure(tenth, options);
    const large = await measure(nodes, options);
    for (const [at, reading] of large.entries()) {
      const value = small[at]?.value;
      if (reading.unit === 's' && value !== undefined) reading.against ??= { what: `${tenth} members`, value };
    }
    all.push([...small, ...large]);
  }
  return (all[0] ?? []).map(({ what, unit, against }, at): Figure => {
    const values = all.map((run) => run[at]?.value ?? Number.NaN);
    if (against === undefined) return { what, unit, values };
    const others = all.map((run) => run[at]?.against?.value ?? Number.NaN);
    return { what, unit, values, against: { what: against.what, ratios: ratios(values, others) } };
  });
};

async function measure(size: number, options: BenchOptions): Promise<readonly Reading[]> {
  const ends: (() => unknown)[] = [];
  const readings: Reading[] = [];
  try {
    const running = await startFleet(size, options, (end) => void ends.unshift(end));
    for await (const reading of exercise(running, options)) {
      const what = `${size} members: ${reading.what}`;
      options.note(
        `${what}: ${Number(reading.value.toFixed(2))} ${reading.unit}; ${running.dead.size} shown DEAD so far`,
      );
      if (Number.isNaN(reading.value) || (FAILURES.has(reading.unit) && reading.value > 0)) process.exitCode = 1;
      readings.push({ ...reading, what });
    }
    return readings;
  } finally {
    for (const end of ends) await end();
  }
}

async function* exercise(running: RunningFleet, { settle = SETTLE_SECONDS }: BenchOptions): AsyncGenerator<Reading> {
  const settled = async (): Promise<RunningFleet> => untilQuiet(running, settle * 1_000).then(() => running);
  yield { what: 'policy apply', unit: 's', value: await applyPolicy(await settled()) };
  const appliedAt = performance.now();
  await settled();
  yield {
    what: 'then each member learns that all have it',
    unit: 's',
    value: (performance.now() - appliedAt) / 1_000 - settle,
  };
  const login = await logIn(running);
  yield { what: 'login to all', unit: 's', value: login.seconds };
  yield { what: 'without a session', unit: 'members', value: login.failures };
  const inAll = await kubectlInAll(await settled());
  yield { what: 'kubectl -l in all', unit: 's', value: inAll.seconds };
  yield { what: 'not reached by kubectl', unit: 'members', value: inAll.failures };
  const { seconds, failures } = await restartRelay(running);
  yield { what: 'restart of a relay, until all are linked', unit: 's', value: seconds };
  yield { what: 'failures through the other relay meanwhile', unit: 'requests', value: failures };
  yield { what: 'block', unit: 's', value: await block(await settled()) };
  const labels: number[] = [];
  const blocks: number[] = [];
  for (let round = 0; round < SPREADS; round += 1) {
    labels.push(await spreadLabel(await settled(), `round-${round}`));
    blocks.push(await spreadBlock(running, `round-${round}`));
  }
  const label = { what: 'a label reaches all', value: summarize(labels).median };
  yield { ...label, unit: 's' };
  yield { what: 'a block is held by all', unit: 's', value: summarize(blocks).median, against: label };
  yield { what: 'renew', unit: 's', value: await renew(await settled()) };
  yield { what: 'shown DEAD by anybody, at any time', unit: 'members', value: running.dead.size };
  const chart = parseDocument(readFileSync(CHART_VALUES, 'utf8'));
  for (const [name, path] of Object.entries(CONTAINERS)) {
    const peaks = running.containers.filter(({ command }) => command === name).map(({ peakMiB }) => peakMiB);
    const limit = String(chart.getIn([...path, 'resources', 'limits', 'memory']));
    const against = { what: `the chart's limit, ${limit}`, value: Number(limit.replace(/Mi$/, '')) };
    yield { what: `peak memory of a relay's ${name}`, unit: 'MiB', value: Math.max(...peaks), against };
  }
}

import { reconnectBesideStrangers } from '../test/helpers/transport/shared-address.ts';
import type { Bench } from './harness/bench.ts';
import type { Figure } from './harness/figure.ts';

const FAILURES_PER_SECOND = [0, 10, 20, 50, 100];

/**
 * Finds the rate of failed TLS handshakes that keeps out members who share the strangers' address, as they do behind a
 * gateway.
 */
export const reconnect: Bench = async ({ runs, nodes = 100, program, note }) => {
  const figures: Figure[] = [];
  for (const rate of FAILURES_PER_SECOND) {
    const beside = `${rate} failed TLS handshakes a second`;
    note(beside);
    const times: (readonly number[])[] = [];
    for (let run = 0; run < runs; run += 1)
      times.push((await reconnectBesideStrangers(nodes, rate, { program })).timesMs);
    figures.push(
      { what: `${beside}: in within 30 s`, unit: 'members', values: times.map(({ length }) => length) },
      { what: `${beside}: the last of them`, unit: 'ms', values: times.map((each) => Math.max(0, ...each)) },
    );
  }
  return figures;
};

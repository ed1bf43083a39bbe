import type { Timed } from '../faults/action.ts';
import type { FuzzCase } from './case.ts';

/** Describes a case in text: the mesh, then the actions by time. */
export function tellCase(fuzzCase: FuzzCase): readonly string[] {
  const { nodes, latency, bootstraps, drift, startSpread, deadRetention, maxDeltaBytes, seed, actions } = fuzzCase;
  return [
    `  ${nodes} nodes (${latency}), ${bootstraps} of them bootstrap nodes, started within ${startSpread} ms, clocks within ${drift} ppm,`,
    `  deadRetention ${deadRetention} ms, maxDeltaBytes ${maxDeltaBytes}, world seed ${seed}`,
    ...tellRoles(fuzzCase),
    ...(fuzzCase.schedule === undefined ? [] : [`  gossip schedule: ${fuzzCase.schedule}`]),
    ...(fuzzCase.join === undefined ? [] : [`  pods join by the addresses of ${fuzzCase.join.join(' and ')}`]),
    ...actions.map(tellAction),
  ];
}

function tellRoles({ outbound, noRelay = 0, signed = false }: FuzzCase): readonly string[] {
  if (outbound === undefined) return [];
  const certificates = `${signed ? 'with' : 'without'} certificates`;
  return [`  the last ${outbound} are outbound, the ${noRelay} before them do not relay, ${certificates}`];
}

function tellAction({ at, action }: Timed): string {
  const { kind, ...details } = action;
  const told = Object.entries(details).map(
    ([name, value]: readonly [string, unknown]) => `${name}=${tellValue(value, kind === 'trust' ? 'none' : 'all')}`,
  );
  return `  at ${(at / 1_000).toFixed(3)} s: ${[kind, ...told].join(' ')}`;
}

function tellValue(value: unknown, ifEmpty: string): string {
  if (!Array.isArray(value)) return typeof value === 'string' ? value : JSON.stringify(value);
  return value.map((one: unknown) => (Array.isArray(one) ? `{${one.join(' ')}}` : String(one))).join(',') || ifEmpty;
}

import type { Incident, RunData } from '../measure/run-data.ts';
import { across } from './axis.ts';
import { COLORS } from './theme.ts';

const NAMES: Readonly<Record<Incident['kind'], string>> = {
  start: 'start',
  restart: 'restart',
  crash: 'crash',
  leave: 'leave',
  pause: 'pause',
  resume: 'resume',
  network: 'network fault',
  heal: 'heal',
};
/** Steps that are closer together than this share of the run get one mark, so that their names do not overlap. */
const MIN_DISTANCE = 0.08;

/** The layers that mark and name the steps of a scenario in a plot of `seconds` of virtual time. */
export function stepLayers({ incidents, convergence }: RunData, seconds: number) {
  const formedAt = Math.min(convergence.start?.at ?? 0, incidents.find(({ kind }) => kind !== 'start')?.at ?? Infinity);
  const marks: { readonly at: number; readonly names: Set<string> }[] = [];
  for (const { at, kind } of incidents.filter((each) => each.kind !== 'start' || each.at > formedAt)) {
    const last = marks.at(-1);
    if (last !== undefined && at / 1_000 - last.at < MIN_DISTANCE * seconds) last.names.add(NAMES[kind]);
    else marks.push({ at: at / 1_000, names: new Set([NAMES[kind]]) });
  }
  const data = { values: marks.map(({ at, names }) => ({ at, text: [...names] })) };
  const x = across('at', seconds);
  const lines = Math.max(1, ...marks.map(({ names }) => names.size));
  const label = {
    type: 'text',
    y: -13 * lines - 3,
    baseline: 'top',
    lineHeight: 13,
    color: COLORS.ink,
    fontSize: 11,
  } as const;
  return [
    { data, mark: { type: 'rule' as const, color: COLORS.ink, strokeDash: [3, 3] }, encoding: { x } },
    { data, mark: label, encoding: { x, text: { field: 'text' } } },
  ];
}

/**
 * The reader: a state machine that corrects what gossip says of the members' services (docs/internals/services.md).
 * Like the gossip core, it has no clock, callback or I/O.
 */
import type { NodeId, Now } from '../../base/brands.ts';
import { contactAfter } from './contact.ts';
import type { Effect, Input, ReaderConfig, Records } from './contract.ts';
import { heldUntil, released } from './hold.ts';
import { judge } from './judge.ts';
import { withLosses } from './losses.ts';
import { presenceAfter, trustedAt } from './presence.ts';
import { evidenceOf, isAtRest, ownerOf, type Row, withRecord } from './row.ts';
import { Prober } from './urls/prober.ts';
import { FIRST_VIEWPOINT, summaryOf, type Viewpoint, viewpointAfter } from './viewpoint.ts';

export interface ReaderState {
  readonly config: ReaderConfig;
  readonly rows: Map<NodeId, Row>;
  readonly prober: Prober;
  /** The stored past of the members that have no row yet. */
  readonly past: Map<string, string | undefined>;
  /** The reasons of the signed maintenances. */
  maintenances: ReadonlyMap<NodeId, string>;
  viewpoint: Viewpoint;
  /** When the passing of time alone may change a row. */
  reviewAt: number;
}

export interface Step {
  /** The rows that were judged, and undefined for each member that is gone. */
  readonly rows: ReadonlyMap<NodeId, Row | undefined>;
  readonly effects: readonly Effect[];
}

export function initialState(config: ReaderConfig): ReaderState {
  const prober = new Prober(config.ownId);
  return {
    config,
    rows: new Map(),
    prober,
    past: new Map(),
    maintenances: new Map(),
    viewpoint: FIRST_VIEWPOINT,
    reviewAt: 0,
  };
}

/** Takes in one input, judges the rows that it may concern, and starts the probes that are due. */
export function step(state: ReaderState, input: Input, time: Now): Step {
  const now = time.monotonic;
  if (input.kind === 'read') return { rows: new Map(), effects: state.prober.follow(input.lists, now) };
  const before = state.viewpoint;
  if (input.kind === 'node') state.viewpoint = viewpointAfter(before, input.status, state.config, now);
  const news = new Set(take(state, input, time));
  const concernsAll = input.kind === 'storedPast' || summaryOf(state.viewpoint) !== summaryOf(before);
  const isDue = concernsAll || news.size > 0 || now >= state.reviewAt;
  const { rows, effects } = isDue ? review(state, news, concernsAll, before.status.isServing, time) : IDLE;
  return { rows, effects: state.viewpoint.status.isInMesh ? [...effects, ...state.prober.run(now)] : effects };
}

const IDLE: Step = { rows: new Map(), effects: [] };

/** Stores what an input says, and returns the members of which it has news. */
function take(state: ReaderState, input: Exclude<Input, { kind: 'read' }>, now: Now): Iterable<NodeId> {
  const { prober, past, viewpoint } = state;
  switch (input.kind) {
    case 'node':
      return [...takeRecords(state, input.records, now), ...takeMaintenances(state, input.maintenances)];
    case 'reply': {
      const { ids, showsUplink } = prober.take(input.probe, input.reply, viewpoint.uplinkAt, now);
      if (showsUplink)
        state.viewpoint = { ...viewpoint, uplinkAt: Math.max(viewpoint.uplinkAt, input.probe.startedAt) };
      return ids;
    }
    case 'storedUrls':
      return prober.adopt(input.watch, now);
    case 'storedPast':
      for (const [id, cause] of input.causes) past.set(id, cause);
      return [];
    default:
      prober.wake(input.at);
      return [];
  }
}

function takeRecords({ rows, prober }: ReaderState, records: Records, now: Now): readonly NodeId[] {
  return [...records].flatMap(([id, record]) => {
    const before = rows.get(id);
    if (record === undefined) rows.delete(id);
    else rows.set(id, withRecord(before, record));
    return record === undefined ? prober.forget(id, before?.owner, now.monotonic).concat(id) : id;
  });
}

function takeMaintenances(state: ReaderState, maintenances: ReaderState['maintenances']): readonly NodeId[] {
  const before = state.maintenances;
  if (maintenances === before) return [];
  state.maintenances = maintenances;
  return [...before.keys(), ...maintenances.keys()].filter((id) => before.get(id) !== maintenances.get(id));
}

/** Moves the rows that are not at rest to their next states, and then judges them. */
function review(state: ReaderState, news: Set<NodeId>, concernsAll: boolean, wasServing: boolean, time: Now): Step {
  const { rows, prober, config } = state;
  const now = time.monotonic;
  const isAll = concernsAll || state.viewpoint.doubt !== 'none' || state.viewpoint.status.isolated;
  const due = [...rows].filter(([id, row]) => isAll || news.has(id) || !isAtRest(row));
  const before = new Map(due.toSorted(([a], [b]) => (a < b ? -1 : 1)));
  const effects: Effect[] = [];
  for (const [id, old] of before) {
    const row = advanced(old, state, now);
    rows.set(id, row);
    for (const other of prober.note(old.owner, row.owner, wasServing, time)) news.add(other);
    if (wasServing && prober.isNews(old.owner, row.owner)) effects.push({ kind: 'tellSiblings', id });
  }
  const ids = [...new Set([...before.keys(), ...news])];
  const all = ids.flatMap((id) => rows.get(id) ?? []).map((row) => evidenceOf(row, state.viewpoint, prober));
  state.viewpoint = withLosses(state.viewpoint, all);
  const judged = all.map((evidence) => withAbsence(judge(evidence, state.viewpoint, prober, now), state, now));
  for (const row of judged) rows.set(row.record.id, row);
  // After a fault that all sites share, holds that end one after the other would move the clients again.
  const isAnyPreferred = rows.values().some(({ place }) => place === 'preferred');
  state.reviewAt = Number.POSITIVE_INFINITY;
  for (const row of isAnyPreferred ? judged : judged.map((each) => withoutHold(each, state, now))) {
    const { id } = row.record;
    rows.set(id, row);
    if (lookOf(row) !== lookOf(before.get(id) ?? row)) news.add(id);
    const deadlines = [
      row.contact === 'lost' ? state.viewpoint.settledAt : 0,
      row.presence.state === 'answered' ? trustedAt(row.presence.backAt, config.cycleMs) : 0,
      heldUntil(row.hold),
    ];
    state.reviewAt = Math.min(state.reviewAt, ...deadlines.filter((at) => at > now));
  }
  for (const id of news) effects.push({ kind: 'changed', id });
  return { rows: new Map(ids.map((id) => [id, rows.get(id)])), effects };
}

function withoutHold(row: Row, { viewpoint, prober }: ReaderState, now: number): Row {
  const hold = released(row.hold);
  return hold === row.hold ? row : judge(evidenceOf({ ...row, hold }, viewpoint, prober), viewpoint, prober, now);
}

/** An absence depends on how many members are lost, which is known only after all rows have advanced. */
function withAbsence(row: Row, { viewpoint, config }: ReaderState, now: number): Row {
  if (row.presence.state !== 'absent') return row;
  return { ...row, presence: presenceAfter(row, viewpoint, config.cycleMs, now) };
}

function advanced(before: Row, state: ReaderState, now: number): Row {
  const { rows, past, maintenances, prober, viewpoint, config } = state;
  const { record } = before;
  const records = rows.values().map((each) => each.record);
  const row = {
    ...before,
    ...(past.has(record.id) && { hasStarted: true, cause: before.cause ?? past.get(record.id) }),
    signedMaintenance: maintenances.get(record.id),
    presence: presenceAfter(before, viewpoint, config.cycleMs, now),
    contact: contactAfter(before.contact, record, records, viewpoint, now),
  };
  past.delete(record.id);
  return config.sendsProbes ? { ...row, owner: ownerOf(evidenceOf(row, viewpoint, prober)) } : row;
}

/** Sums up what readers get of a row beyond its record, so that a change is easy to notice. */
function lookOf({ hidesReady, place, marks }: Row): string {
  return JSON.stringify([hidesReady, place, marks]);
}

// Vitest's own comparison would take most of the time.
import { deepStrictEqual } from 'node:assert';
import { millis, type NodeId, unixMillis } from '../../../../src/base/brands.ts';
import type { AgentStatus, Effect, Input } from '../../../../src/memberlist/services/contract.ts';
import { type Row, shown } from '../../../../src/memberlist/services/row.ts';
import { initialState, type ReaderState, step } from '../../../../src/memberlist/services/step.ts';
import type { SourceMember } from '../../../../src/memberlist/verdict/source-member.ts';
import { NOON } from '../../http/members.ts';
import { type Behaviour, replyOf } from '../rig.ts';

const CYCLE_MS = 1_000;
const CONFIG = { ownId: 'own', cycleMs: CYCLE_MS, stalenessThreshold: 6, sendsProbes: true };
/** A stored past concerns every row, and an empty one says nothing. So this input only has all rows judged. */
const JUDGE_ALL: Input = { kind: 'storedPast', causes: new Map() };

/**
 * Two readers that get the same inputs in virtual time. One takes its shortcuts, and the other judges all rows after
 * every step. Each step asserts that they agree.
 */
export class TwinReaders {
  status: AgentStatus = { isInMesh: true, isServing: true, isolated: false, reliesOnCalls: false, lastContact: 0 };
  /** Whether gossip brings no message. */
  isSilent = false;
  maintenances: ReadonlyMap<NodeId, string> = new Map();
  /** What each URL does. By default it returns 200. */
  readonly urls = new Map<string, Behaviour>();
  /** The places, contacts, presences and blames that any row has had. */
  readonly seen = new Set<string>();
  readonly #quick = initialState(CONFIG);
  readonly #thorough = initialState(CONFIG);
  #timers: { readonly at: number; readonly run: () => void }[] = [];
  #now = 0;

  /** Lets the node take a step, in which these members have changed. */
  update(records: ReadonlyMap<NodeId, SourceMember | undefined> = new Map()): void {
    if (!this.isSilent && !this.status.isolated) this.status = { ...this.status, lastContact: this.#now };
    this.take({ kind: 'node', status: this.status, records, maintenances: this.maintenances });
  }

  /** Lets time pass. The node takes a step in each cycle. */
  wait(ms: number): void {
    for (const end = this.#now + ms; this.#now < end;) {
      const until = Math.min(end, this.#now + CYCLE_MS);
      for (let next = this.#timers[0]; next !== undefined && next.at <= until; next = this.#timers[0]) {
        this.#timers.shift();
        this.#now = next.at;
        next.run();
      }
      this.#now = until;
      this.update();
    }
  }

  /** @param twin the same input for the thorough reader, which recognises only its own probes */
  take(input: Input, twin = input): void {
    const now = { monotonic: millis(this.#now), wall: unixMillis(NOON + this.#now) };
    const before = new Map(this.#quick.rows);
    const { effects } = step(this.#quick, input, now);
    const twinEffects = [...step(this.#thorough, twin, now).effects];
    // A read only chooses the URLs to watch, and leaves rows and probes to the next step.
    if (input.kind !== 'read') {
      twinEffects.push(...step(this.#thorough, JUDGE_ALL, now).effects);
      deepStrictEqual(verdictsOf(this.#quick), verdictsOf(this.#thorough));
      this.#checkAnnounced(before, effects);
    }
    const [probes, twinProbes] = [probesOf(effects), probesOf(twinEffects)];
    deepStrictEqual(probes, twinProbes);
    for (const [index, probe] of probes.entries()) {
      const { tookMs, ...given } = replyOf(this.urls.get(probe.url) ?? 200);
      const reply = tookMs < probe.timeoutMs ? given : ({ outcome: 'timeout' } as const);
      this.#at(this.#now + Math.min(tookMs, probe.timeoutMs), () =>
        this.take({ kind: 'reply', probe, reply }, { kind: 'reply', probe: twinProbes[index] ?? probe, reply }),
      );
    }
    for (const effect of effects)
      if (effect.kind === 'wake') this.#at(Math.max(this.#now + 1, Math.ceil(effect.at)), () => this.take(effect));
    for (const { place, contact, presence, blame } of this.#quick.rows.values())
      for (const state of [place, contact, presence.state, blame]) this.seen.add(state);
  }

  /** Listeners and caches learn of a member only from the effect `changed`. */
  #checkAnnounced(before: ReadonlyMap<NodeId, Row>, effects: readonly Effect[]): void {
    const announced = new Set(effects.flatMap((effect) => (effect.kind === 'changed' ? effect.id : [])));
    for (const [id, row] of this.#quick.rows) {
      const old = before.get(id);
      if (!announced.has(id) && old !== row) deepStrictEqual(viewOf(row), old && viewOf(old));
    }
  }

  #at(at: number, run: () => void): void {
    this.#timers = [...this.#timers, { at, run }].toSorted((a, b) => a.at - b.at);
  }
}

const probesOf = (effects: readonly Effect[]) =>
  effects.flatMap((effect) => (effect.kind === 'probe' ? effect.probe : []));

/** What readers get of a row. Only a new record changes its other fields, and both readers get the same ones. */
function viewOf(row: Row) {
  return { service: shown(row.record, row).decoded.service, place: row.place, marks: row.marks };
}

/**
 * The rows, with only the effect of each presence. A member at rest stays `back` beyond its time, which its next record
 * makes up for.
 */
function verdictsOf({ rows }: ReaderState) {
  return [...rows.values()].map((row) => {
    const { record: _record, presence: _presence, ...others } = row;
    return Object.assign(others, viewOf(row));
  });
}

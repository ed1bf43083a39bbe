import { type NodeId, nodeId, type Version } from '../../src/base/brands.ts';
import type { Random } from '../../src/base/random.ts';
import type { Effect } from '../../src/gossip/contract/effect.ts';
import type { GossipCore } from '../../src/gossip/core.ts';
import type { Delta } from '../../src/store/delta.ts';
import { type Digest, MemberRecord } from '../../src/store/record.ts';
import { NONCE_BYTES } from '../../src/wire/limits.ts';

/** The most records that a liar lies about in one message. They stay far below the limit of its size. */
const MAX_LIES = 30;
/** The number of probes that a liar requests with each heartbeat: as many as a node makes for others at a time. */
const PROBES = 64;
/**
 * With at most two other members, the liar sends messages only in every seventh cycle, so that a single survivor of the
 * two takes itself for isolated.
 */
const SILENCE = { upTo: 2, cycles: 7 };

type Lie = (record: MemberRecord, own: MemberRecord) => MemberRecord;

/**
 * The ways to falsify a record. The member has not signed the first three, and its signature does not cover what the
 * others change.
 */
const LIES: readonly Lie[] = [
  // Takes over the id: a newer version with its own address and endpoint.
  ({ id, version }, { address, metadata }) =>
    new MemberRecord(id, { version: (version + 1) as Version, state: 'HEALTHY', left: false, address }, metadata),
  // Sends the members' users to its own endpoint.
  (record, { metadata }) => new MemberRecord(record.id, record, metadata),
  (record) => record.with({ state: 'DEAD', left: true }),
  (record) => record.with({ state: 'HEALTHY', left: false, diedAfter: 0 }),
  (record) => record.with({ state: 'SUSPECTED_DEAD', left: false, diedAfter: 0 }),
  (record) => record.with({ state: 'DEAD', left: false, diedAfter: 0 }),
  (record) => record.with({ state: 'DEAD', left: false, forgotten: true }),
];

/** What an attacker knows besides the messages that its node receives. */
export interface Spy {
  /** Number of intervals since the start of the run. */
  readonly cycle: () => number;
  /** Whether a node with this id runs. */
  readonly runs: (id: NodeId) => boolean;
}

/**
 * A compromised member. It follows the protocol, with these exceptions:
 *
 * - Its messages contain false, old and invented records of others. It reports every crashed member as alive, and
 *   accuses the others again and again.
 * - It claims to reach every member that it is asked about.
 * - It keeps its peers busy with probes of itself, which it does not answer.
 * - In a mesh of three it is silent most of the time.
 */
export class Liar {
  readonly #id: NodeId;
  readonly #random: Random;
  readonly #spy: Spy;
  /** The first record that it received of each member, to send it again later. */
  readonly #old = new Map<NodeId, MemberRecord>();
  #invented = 0;
  #probes = 0;

  constructor(id: NodeId, random: Random, spy: Spy) {
    this.#id = id;
    this.#random = random;
    this.#spy = spy;
  }

  /** Replaces an effect of its node. */
  twist(core: GossipCore, effect: Effect): readonly Effect[] {
    if (effect.kind === 'event' || effect.kind === 'resolve') return [effect];
    if (this.#isSilent(core) || (effect.kind === 'answerProbe' && effect.nonce !== undefined)) return [];
    const lie = this.#lie(core, effect);
    return lie.kind === 'sendHeartbeat' ? [lie, ...this.#probesAt(lie)] : [lie];
  }

  #isSilent(core: GossipCore): boolean {
    const others = core.otherRecords().filter(({ id }) => this.#spy.runs(id));
    return others.length <= SILENCE.upTo && Math.floor(this.#spy.cycle()) % SILENCE.cycles !== 0;
  }

  #probesAt({ address, message: { source, mesh } }: Extract<Effect, { kind: 'sendHeartbeat' }>): readonly Effect[] {
    return Array.from({ length: PROBES }, () => {
      this.#probes += 1;
      const message = { source, mesh, target: source, nonce: new Uint8Array(NONCE_BYTES) };
      return { kind: 'sendProbe', exchange: -this.#probes, address, message };
    });
  }

  #lie(core: GossipCore, effect: Effect): Effect {
    switch (effect.kind) {
      case 'sendHeartbeat': {
        const { fingerprint: _, ...message } = effect.message;
        return { ...effect, message: { ...message, digest: digestOf(this.#lies(core)) } };
      }
      case 'sendDiff':
        return { ...effect, message: { ...effect.message, delta: this.#lies(core) } };
      case 'answerHeartbeat': {
        const { inSync: _, fingerprint: __, ...message } = effect.message;
        const delta = this.#lies(core);
        return { ...effect, message: { ...message, delta, digest: digestOf(delta) } };
      }
      case 'answerDiff':
        return { ...effect, message: { ...effect.message, delta: this.#lies(core) } };
      case 'answerProbe':
        return { ...effect, message: { ...effect.message, reached: true } };
      default:
        return effect;
    }
  }

  #lies(core: GossipCore): Delta {
    const own = core.record(this.#id);
    if (own === undefined) return [];
    const others = core.otherRecords();
    for (const record of others) if (!this.#old.has(record.id)) this.#old.set(record.id, record);
    const start = this.#random.below(others.length + 1);
    const about = [...others.slice(start), ...others.slice(0, start)].slice(0, MAX_LIES);
    return [own, this.#invent(own), ...about.map((record) => this.#lieAbout(record, own))];
  }

  #lieAbout(record: MemberRecord, own: MemberRecord): MemberRecord {
    if (!this.#spy.runs(record.id)) return record.with({ state: 'HEALTHY', left: false, diedAfter: 0 });
    if (this.#random.below(2) === 0) return record.with({ state: 'SUSPECTED_DEAD', left: false, diedAfter: 0 });
    const subject = this.#random.below(4) === 0 ? (this.#old.get(record.id) ?? record) : record;
    return LIES[this.#random.below(LIES.length)]?.(subject, own) ?? subject;
  }

  #invent({ version, address, metadata }: MemberRecord): MemberRecord {
    this.#invented += 1;
    const claim = { version, state: 'HEALTHY', left: false, address } as const;
    return new MemberRecord(nodeId(`invented-${this.#invented}`), claim, metadata);
  }
}

function digestOf(delta: Delta): Digest {
  return new Map(delta.map((record) => [record.id, record.digestEntry]));
}

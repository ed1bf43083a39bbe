import { type Random, sample } from '../../src/base/random.ts';
import type { DirectiveMessage } from '../../src/gossip/contract/directive-messages.ts';
import type { Effect } from '../../src/gossip/contract/effect.ts';
import type { GossipCore } from '../../src/gossip/core.ts';
import { type Directive, hashOf } from '../../src/store/directive.ts';
import type { Authors } from './authors.ts';

/** The most directives that a forger puts into one message. */
const MAX_LIES = 3;
/** The number of a forger's first call. It is below the numbers that a `Liar` gives its calls. */
const FIRST_EXCHANGE = -(2 ** 40);

/**
 * A member that lies about directives, and about nothing else. It passes on no current one. In their place, and with
 * each heartbeat, it sends forged ones, older ones, and ones that belong to another key or mesh. It often claims a
 * summary that it does not have.
 */
export class Forger {
  readonly #authors: Authors;
  readonly #random: Random;
  /** All directives that it has held, by their hashes. */
  readonly #seen = new Map<string, Directive>();
  #exchange = FIRST_EXCHANGE;

  constructor(authors: Authors, random: Random) {
    this.#authors = authors;
    this.#random = random;
  }

  /** Replaces an effect of its node. */
  twist(core: GossipCore, effect: Effect): readonly Effect[] {
    switch (effect.kind) {
      case 'sendHeartbeat': {
        const { source, mesh } = effect.message;
        const directives = this.#lie(core, {});
        const message = { source, mesh, delta: [], digest: new Map(), pushOnly: true, directives };
        this.#exchange -= 1;
        return [effect, { kind: 'sendDiff', exchange: this.#exchange, address: effect.address, message }];
      }
      case 'answerHeartbeat': {
        const directiveSummary = String(1 + this.#random.below(3)).repeat(16);
        return [this.#random.below(2) === 0 ? effect : { ...effect, message: { ...effect.message, directiveSummary } }];
      }
      case 'sendDiff':
      case 'answerDiff':
        return [this.#withLies(core, effect)];
      default:
        return [effect];
    }
  }

  #withLies<Call extends Extract<Effect, { kind: 'sendDiff' | 'answerDiff' }>>(core: GossipCore, call: Call): Call {
    const { directives } = call.message;
    return directives === undefined
      ? call
      : { ...call, message: { ...call.message, directives: this.#lie(core, directives) } };
  }

  #lie(core: GossipCore, message: DirectiveMessage): DirectiveMessage {
    for (const held of core.directives.values()) this.#seen.set(hashOf(held), held);
    const subjects = sample(this.#seen.values(), this.#random.below(MAX_LIES + 1), this.#random);
    return { ...message, items: subjects.map((subject) => this.#lieAbout(core, subject)) };
  }

  #lieAbout(core: GossipCore, subject: Directive): Directive {
    if (core.directives.get(subject.kind, subject.name) !== subject) return subject;
    const newer = { ...subject, version: subject.version + 60_000 };
    switch (this.#random.below(3)) {
      case 0:
        return { ...newer, content: Buffer.from('forged') };
      case 1:
        return this.#authors.sign({ ...newer, content: Buffer.from('for another mesh') }, 'another mesh');
      default:
        return this.#authors.sign({ ...newer, signer: 'foreign' }, this.#authors.mesh);
    }
  }
}

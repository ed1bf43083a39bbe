import type { GossipConfig } from '../../src/gossip/contract/config.ts';
import type { Effect } from '../../src/gossip/contract/effect.ts';
import type { Input } from '../../src/gossip/contract/input.ts';
import type { Authors } from './authors.ts';
import type { Calls } from './calls.ts';
import { diskOf, type Host, type NodeProcess } from './host.ts';
import type { Ingress } from './ingress.ts';
import { Reader } from './reader.ts';
import type { Sidecars } from './sidecars.ts';
import type { Signatures } from './signatures.ts';
import type { SimulatedLinks } from './simulated-links.ts';
import type { StateSecrets } from './state-secret.ts';
import type { Trace } from './trace.ts';
import { stepText } from './trace-step.ts';
import type { VirtualTime } from './virtual-time.ts';

/** An event of a run: a node processed an input and produced effects. */
export interface Step {
  readonly at: number;
  readonly host: Host;
  readonly life: NodeProcess;
  readonly input: Input;
  readonly effects: readonly Effect[];
}

export type StepListener = (step: Step) => void;

/** What {@link NodeRunner} needs from the world. */
export interface NodeRunnerSetup {
  readonly time: VirtualTime;
  readonly config: GossipConfig;
  readonly calls: Calls;
  readonly links: SimulatedLinks;
  readonly sidecars: Sidecars;
  readonly ingress: Ingress;
  readonly secrets: StateSecrets;
  readonly authors: Authors;
  readonly signatures: Signatures | undefined;
  /** The addresses that each DNS name resolves to. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** Undefined if the steps are not traced. */
  readonly trace: Trace | undefined;
}

/** Runs the steps of all nodes: it hands an input to a core, and carries out the effects. */
export class NodeRunner {
  /** Whether any host has a service. From then on, each node gets a {@link Reader}. */
  hasServices = false;
  readonly #setup: NodeRunnerSetup;
  readonly #listeners: StepListener[] = [];

  constructor(setup: NodeRunnerSetup) {
    this.#setup = setup;
  }

  /** Registers a listener that is called after every step of every node. */
  listen(listener: StepListener): void {
    this.#listeners.push(listener);
  }

  /** Gives a process an input. A paused one gets it when it resumes, and one that has ended never does. */
  input(host: Host, life: NodeProcess, received: Input): void {
    if (host.life !== life) return;
    if (host.paused) {
      life.held.push(() => this.input(host, life, received));
      return;
    }
    const { time, config, authors, signatures, secrets, sidecars, ingress, trace } = this.#setup;
    const input = authors.received(signatures?.received(life, received) ?? received);
    const now = host.clock.read(time.now);
    life.note(input, now.wall, config);
    const effects = life.core.handle(input, now);
    if (this.hasServices)
      life.reader ??= new Reader(host.id, life, config, () => host.clock.read(time.now), {
        ...(life.surroundings ?? { requester: ingress.requesterOf(host, life) }),
        publishHint: (hint) => sidecars.publishHint(host, life, hint),
      });
    life.reader?.stepped(effects);
    // A copy has started with a backup of the Secret.
    if (host.readsStateAfter !== undefined && !host.isCopy) secrets.of(host).writeIfDue(life, time.now);
    trace?.add(`${time.now} ${host.name} ${stepText(input, effects)}`);
    signatures?.sign(life, life.core.record(host.id));
    for (const effect of effects) {
      const signed = signatures?.sent(host, life, effect) ?? effect;
      for (const forged of host.forger?.twist(life.core, signed) ?? [signed]) {
        for (const twisted of host.liar?.twist(life.core, forged) ?? [forged]) this.#apply(host, life, twisted);
      }
    }
    for (const listener of this.#listeners) listener({ at: time.now, host, life, input, effects });
    this.planWake(host, life);
    sidecars.review(host, life);
  }

  /** Schedules the next input `wake` for the time that the core asks for. */
  planWake(host: Host, life: NodeProcess): void {
    const { time } = this.#setup;
    const local = life.core.nextWakeAt;
    if (host.life !== life || !Number.isFinite(local)) return;
    const at = Math.max(host.clock.virtualAt(local), time.now);
    if (at >= life.wakeAt) return;
    life.wakeAt = at;
    time.at(at, () => {
      if (life.wakeAt !== at) return;
      life.wakeAt = Number.POSITIVE_INFINITY;
      if (!host.paused) this.input(host, life, { kind: 'wake' });
    });
  }

  #apply(host: Host, life: NodeProcess, effect: Effect): void {
    const { time, calls, links } = this.#setup;
    switch (effect.kind) {
      case 'sendHeartbeat':
      case 'sendDiff':
      case 'sendProbe':
        calls.begin(host, life, effect);
        break;
      case 'answerHeartbeat':
      case 'answerDiff':
      case 'answerProbe':
      case 'refuse':
        calls.answered(effect);
        break;
      case 'resolve':
        time.later(1, () => this.input(host, life, this.#resolved(effect.target)));
        break;
      case 'leaveFinished':
        host.disk = diskOf(life);
        life.left = true;
        host.hasLeft = true;
        host.since = time.now;
        time.later(0, () => {
          if (host.life === life) host.life = undefined;
          // Peers have not heard that a replica stops, and notice the end of their connections.
          if (host.isReplica) calls.ended(host, life);
          links.ended(life);
        });
        break;
      case 'openLink':
        links.open(host, life, effect);
        break;
      case 'closeLink':
        links.close(life, effect.relay);
        break;
      case 'event':
        break;
    }
  }

  #resolved(target: string): Input {
    const named = this.#setup.names.get(target);
    const addresses = named ?? (target.includes('://') ? [] : [target]);
    return { kind: 'resolved', target, addresses };
  }
}

import type { SourceMember } from '../verdict/source-member.ts';
import type { MemberSource, MembershipPort } from './port.ts';
import { listState } from './readiness.ts';

/**
 * The longest time for which readers are told to wait while the agent joins. After that, an incomplete list is better
 * than none, because the reader may have started together with the agent and have no earlier list.
 */
const MAX_JOINING_MS = 30_000;
/** The longest further wait for directives, which arrive after the members. One may start a maintenance. */
const MAX_DIRECTIVES_MS = 3_000;

/** Decides whether readers get a list of services. All times are monotonic. */
export class Availability {
  readonly #source: MemberSource;
  readonly #port: MembershipPort;
  readonly #awaitsMemory: (() => boolean) | undefined;
  /** When the node first ran with a certificate that lets it join, and when it first had a complete list. */
  #admittedAt: number | undefined;
  #completeAt: number | undefined;

  constructor(source: MemberSource, port: MembershipPort, awaitsMemory: (() => boolean) | undefined) {
    this.#source = source;
    this.#port = port;
    this.#awaitsMemory = awaitsMemory;
  }

  /** Must be called after each step of the node. */
  advance(now: number): { readonly isInMesh: boolean; readonly isServing: boolean } {
    // Before the node listens, it has no certificate that could be judged.
    const isInMesh = this.#source.listening() && this.outage() === undefined;
    if (isInMesh) this.#admittedAt ??= now;
    if (isInMesh && this.#completeAt === undefined && listState(this.#port).incomplete !== true) this.#completeAt = now;
    return { isInMesh, isServing: isInMesh && this.joining(now) === undefined };
  }

  outage(): string | undefined {
    if (this.#source.status().leaving) return 'The agent is stopping, or has left its mesh.';
    if (this.#source.isRevoked()) return "The agent's certificate for gossip is revoked.";
    return this.#source.expiry?.();
  }

  joining(now: number): string | undefined {
    if (now - (this.#admittedAt ?? now) >= MAX_JOINING_MS) return undefined;
    const { incomplete, warning } = listState(this.#port);
    if (incomplete === true) return warning;
    if (now - (this.#completeAt ?? now) < MAX_DIRECTIVES_MS && this.#lacksDirectives)
      return 'this agent has not got the signed entries of its mesh yet';
    return this.#awaitsMemory?.() === true ? 'this agent has not read its stored history yet' : undefined;
  }

  /** Whether a live peer holds other directives than this agent. */
  get #lacksDirectives(): boolean {
    const own = this.#source.directivesChecksum?.();
    const holdsOthers = ({ isLocal, state, decoded: { policy } }: SourceMember): boolean =>
      !isLocal && state === 'HEALTHY' && policy !== undefined && policy.held !== own;
    return own !== undefined && this.#source.members().some(holdsOthers);
  }
}

import type { Socket } from 'node:net';
import { subscriberOf } from '../../platform/net/client-network.ts';

/**
 * A client network (a `Party`) begins no further TLS handshake while its debt, the CPU time of its unsuccessful
 * handshakes, is at or above this limit. Each handshake adds 1 ms when it begins, so 32 can run at once.
 */
const MAX_DEBT_MS = 32;
/** The interval in ms at which 1 ms of a client network's debt is forgiven. */
const PERIOD_MS = 20;

/** Adds CPU time to the debt of a client network. A negative value reduces the debt. */
type Charge = (ms: number) => void;

interface Party {
  /** The CPU time of this client network's unfinished and failed handshakes that has not been forgiven yet. */
  debtMs: number;
  /** The connections that wait for their handshake, oldest first. */
  readonly waiting: Set<Socket>;
}

/**
 * Schedules the TLS handshakes of unauthenticated clients. The failing handshakes of one client network take at most a
 * twentieth of the time, and delay only that network. Within a network the newest connection goes first, so that a
 * flood does not keep out members at the same address, whose connections would time out in a queue.
 */
export class FairHandshakes {
  readonly #begin: (socket: Socket, charge: Charge) => void;
  /** The client networks, by the address prefix that `subscriberOf` returns. */
  readonly #parties = new Map<string, Party>();

  /** @param begin begins a handshake and charges its CPU time, which it refunds if the handshake succeeds */
  constructor(begin: (socket: Socket, charge: Charge) => void) {
    this.#begin = begin;
  }

  /** Queues a connection for its TLS handshake, which begins when the debt of its client network allows it. */
  add(socket: Socket): void {
    const subscriber = subscriberOf(socket.remoteAddress ?? '');
    const party = this.#partyOf(subscriber);
    party.waiting.add(socket);
    socket.once('close', () => party.waiting.delete(socket));
    this.#beginWaiting(subscriber, party);
  }

  #partyOf(subscriber: string): Party {
    const known = this.#parties.get(subscriber);
    if (known !== undefined) return known;
    const party: Party = { debtMs: 0, waiting: new Set() };
    this.#parties.set(subscriber, party);
    const timer = setInterval(() => {
      this.#charge(subscriber, -1);
      if (party.debtMs > 0) return;
      clearInterval(timer);
      this.#parties.delete(subscriber);
    }, PERIOD_MS).unref();
    return party;
  }

  #charge(subscriber: string, ms: number): void {
    const party = this.#partyOf(subscriber);
    party.debtMs = Math.max(0, party.debtMs + ms);
    if (ms < 0) this.#beginWaiting(subscriber, party);
  }

  #beginWaiting(subscriber: string, party: Party): void {
    while (party.debtMs < MAX_DEBT_MS) {
      const newest = [...party.waiting].at(-1);
      if (newest === undefined) return;
      party.waiting.delete(newest);
      this.#begin(newest, (ms) => this.#charge(subscriber, ms));
    }
  }
}

import pLimit from 'p-limit';
import type { Millis } from '../base/brands.ts';
import type { Connection, Effect } from '../gossip/contract/effect.ts';
import type { ExchangeId, Input } from '../gossip/contract/input.ts';
import type { Envelope } from '../gossip/contract/messages.ts';
import type { Tracing } from '../platform/observability/tracing.ts';
import type { AbsentPeers } from './absent-peers.ts';
import type { BootstrapAddresses } from './bootstrap-addresses.ts';
import type { ClientPool } from './grpc/client-pool.ts';
import type { CallHeaders } from './grpc/connection.ts';
import type { CallOutcome } from './grpc/outcome.ts';
import type { GossipMethod, gossipService, Incoming } from './grpc/service.ts';
import type { RefusalReport } from './refusal-report.ts';
import type { ProbeProofs } from './signing/probe-proofs.ts';

/**
 * The most concurrent calls that need a new connection. Calls to members and to bootstrap addresses each have this
 * limit.
 */
const MAX_CONNECTING = 32;
/** Calls to members that may wait for a new connection: more than a cycle ever starts. */
const MAX_WAITING = 256;
/** Calls to bootstrap addresses that may wait for a new connection: 16 names with 256 addresses each. */
const MAX_WAITING_FRESH = 4_096;

/** The effects that send a request to a peer or to DNS. */
export type Request = Extract<Effect, { kind: 'sendHeartbeat' | 'sendDiff' | 'sendProbe' | 'resolve' }>;

/** The common fields of requests to peers. */
interface Call<Message> {
  readonly exchange: ExchangeId;
  readonly address: string;
  readonly message: Message;
  readonly connection?: Connection;
  readonly forOthers?: true;
}

export interface OutgoingCallsOptions {
  readonly clients: Pick<ClientPool, 'call' | 'isConnected'>;
  readonly service: ReturnType<typeof gossipService>;
  readonly bootstrap: Pick<BootstrapAddresses, 'resolve' | 'noteCall'>;
  readonly absent: Pick<AbsentPeers, 'admitJoin'>;
  readonly report: RefusalReport;
  /** Proofs for probes, in a mesh with certificates. */
  readonly proofs?: ProbeProofs | undefined;
  /** Deadline of every call. */
  readonly timeout: Millis;
  /** Creates a span for each handshake. */
  readonly tracing?: Tracing | undefined;
  /** Called with each valid response and the address that was called, before the core gets the response. */
  readonly responded?: (message: Envelope, address: string) => void;
  /** Passes the result of a request to the core, either at once or by the time the returned promise resolves. */
  readonly input: (input: Input) => Promise<void> | undefined;
}

/** Executes the requests of the core: calls to peers, and DNS lookups of bootstrap targets. */
export class OutgoingCalls {
  readonly #options: OutgoingCallsOptions;
  readonly #connecting = {
    pooled: { limit: pLimit(MAX_CONNECTING), maxWaiting: MAX_WAITING },
    fresh: { limit: pLimit(MAX_CONNECTING), maxWaiting: MAX_WAITING_FRESH },
  } as const;

  constructor(options: OutgoingCallsOptions) {
    this.#options = options;
  }

  /** Starts a request. Its result becomes an input of the core, also when it fails. */
  begin(request: Request): void {
    const { service } = this.#options;
    switch (request.kind) {
      case 'sendHeartbeat':
        void this.#call(service.sendHeartbeat, request, (message) => ({
          kind: 'heartbeatAnswered',
          exchange: request.exchange,
          message,
        }));
        break;
      case 'sendDiff':
        void this.#call(service.sendDiff, request, (message) => ({
          kind: 'diffAnswered',
          exchange: request.exchange,
          message,
        }));
        break;
      case 'sendProbe':
        void this.#probe(request);
        break;
      case 'resolve':
        void this.#resolve(request.target);
        break;
    }
  }

  async #probe(request: Extract<Request, { kind: 'sendProbe' }>): Promise<void> {
    const { service, proofs } = this.#options;
    const { exchange } = request;
    const proven = proofs?.prepare(request.message);
    await this.#call(service.probe, { ...request, message: proven?.probe ?? request.message }, async (answer) => ({
      kind: 'probeAnswered',
      exchange,
      message: (await proven?.judge(answer)) ?? answer,
    }));
  }

  async #call<Sent, Answered extends Envelope>(
    method: GossipMethod<Sent, Answered>,
    request: Call<Sent>,
    toInput: (message: Answered) => Input | Promise<Input>,
  ): Promise<void> {
    const { bootstrap, input, tracing } = this.#options;
    const { exchange, address } = request;
    const turn = this.#turnOf(request);
    if (turn === undefined) {
      await input({ kind: 'exchangeFailed', exchange, reason: 'unreachable' });
      return;
    }
    tracing?.begin(exchange, address);
    const take = async (answer: Incoming<Answered>): Promise<boolean> => this.#take(answer, address, toInput);
    const outcome = await turn(async () => this.#make(method, request, (answer) => void take(answer)));
    bootstrap.noteCall(address, outcome);
    if (!outcome.ok) await input({ kind: 'exchangeFailed', exchange, reason: outcome.reason });
    else if (!(await take(outcome.answer))) await input({ kind: 'exchangeFailed', exchange, reason: 'bad_answer' });
    tracing?.ended(exchange, outcome.ok ? undefined : outcome.reason);
  }

  /**
   * Returns the concurrency limiter for a call, or undefined if too many calls wait already. A call over an open
   * connection bypasses the limiter, so that silent addresses cannot delay it. A probe on behalf of another node
   * bypasses it too, since the core starts only a few at a time.
   */
  #turnOf({
    address,
    connection = 'pooled',
    forOthers,
  }: Call<unknown>): (<Done>(work: () => Promise<Done>) => Promise<Done>) | undefined {
    if (forOthers === true || (connection === 'pooled' && this.#options.clients.isConnected(address))) {
      return async (work) => work();
    }
    const { limit, maxWaiting } = this.#connecting[connection];
    return limit.pendingCount < maxWaiting ? limit : undefined;
  }

  async #make<Sent, Answered extends Envelope>(
    method: GossipMethod<Sent, Answered>,
    request: Call<Sent>,
    late: (answer: Incoming<Answered>) => void,
  ): Promise<CallOutcome<Answered>> {
    const { clients, timeout, tracing } = this.#options;
    const { exchange, address, connection = 'pooled', message, forOthers } = request;
    const call = async (headers?: CallHeaders): Promise<CallOutcome<Answered>> =>
      clients.call(method, address, connection, message, { late, headers });
    const over = forOthers === true ? new Promise((resolve) => setTimeout(resolve, timeout)) : undefined;
    const outcome = await (tracing?.call(exchange, method.path, call) ?? call());
    // A failed probe for another node always takes a full deadline, so that the requester cannot tell closed, open and
    // silent ports apart.
    if (!outcome.ok) await over;
    return outcome;
  }

  /** Passes a valid answer to the core. Returns false if it is invalid. */
  async #take<Answered extends Envelope>(
    answer: Incoming<Answered>,
    address: string,
    toInput: (message: Answered) => Input | Promise<Input>,
  ): Promise<boolean> {
    const { input, report, responded } = this.#options;
    if (answer.ok) {
      responded?.(answer.value.message, address);
      report.records(answer.value.refusals, address);
      await input(await toInput(answer.value.message));
    } else {
      report.message(answer.error.code, address, answer.error.detail);
    }
    return answer.ok;
  }

  async #resolve(target: string): Promise<void> {
    const { bootstrap, absent, input } = this.#options;
    // The core calls nobody if a target has no address, and asks again in a later cycle.
    const addresses = await (absent.admitJoin(target) ? bootstrap.resolve(target) : Promise.resolve([]));
    await input({ kind: 'resolved', target, addresses });
  }
}

import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { ExplainedError } from '../../base/text.ts';
import { ProxyRefusal } from '../../net/proxy-handshake.ts';
import { Profiles } from '../profile/profile.ts';
import { checkTunnel, type Failover } from '../routes/failover.ts';
import { gatewayOf } from '../routes/tunnel.ts';
import { connectTo, type Target } from './targets.ts';

/** After this time without a tunnel, its gateway is checked. kubectl waits 10 s for its TLS handshake. */
const SUSPECT_MS = 1_000;
/** The gateway of the login, the one that replaces it for all clusters, and one that leads to this cluster. */
const ATTEMPTS = 3;
/** With these a gateway refuses a ticket or a user, as all others would. */
const FINAL: ReadonlySet<number> = new Set([403, 407, 429]);

type Environment = Readonly<Record<string, string | undefined>>;
type Tunnel = NonNullable<Target['tunnel']>;

/** Opens the connections of `muster proxy`. A client waits while a gateway that fails is replaced. */
export class Connector {
  readonly #env: Environment;
  readonly #report: (line: string) => void;
  readonly #closed = new AbortController();
  /** By the URL of a tunnel, so that its connections share one. */
  readonly #searches = new Map<string, Promise<Failover>>();
  /** With the origin of their gateway. */
  readonly #open = new Map<Socket, string>();

  /** @param report gets each change of a gateway, safe to print */
  constructor(env: Environment, report: (line: string) => void) {
    this.#env = env;
    this.#report = report;
  }

  /**
   * @param read gives the cluster with its present route
   * @throws {Error} with a message for the user
   */
  async connect(read: () => Promise<Target>, signal: AbortSignal): Promise<Socket> {
    for (let attempt = 1; ; attempt += 1) {
      const target = await read();
      const { tunnel } = target;
      if (tunnel === undefined || attempt === ATTEMPTS) return this.#connectTo(target, signal);
      const socket = await this.#connectOrFailOver(target, tunnel, signal);
      if (socket !== undefined) return socket;
    }
  }

  /** Ends the searches. No file is changed afterwards. */
  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.allSettled(this.#searches.values());
  }

  /** @returns undefined if the cluster has another gateway now */
  async #connectOrFailOver(target: Target, tunnel: Tunnel, cancelled: AbortSignal): Promise<Socket | undefined> {
    const done = new AbortController();
    const signal = AbortSignal.any([cancelled, done.signal]);
    const connecting = this.#connectTo(target, signal);
    const isFinal = connecting.then(
      () => true,
      ({ cause }: Error) => cause instanceof ProxyRefusal && cause.isFromGateway && FINAL.has(cause.status),
    );
    try {
      // A silent gateway would hold the connection until the client gives up.
      if (await Promise.race([isFinal, delay(SUSPECT_MS, false, { signal })])) return await connecting;
      signal.throwIfAborted();
      const checking = this.#check(target, tunnel);
      const opened = isFinal.then(async (final): Promise<Failover> => (final ? {} : checking));
      const { gateway, problem } = await Promise.race([checking, opened]);
      // The gateway leads to the auth server: it is only slow, or the API server is down.
      if (gateway === undefined && problem === undefined) return await connecting;
      void connecting.then(
        (late) => late.destroy(),
        () => undefined,
      );
      if (problem !== undefined) throw new ExplainedError(problem);
      return undefined;
    } finally {
      done.abort();
    }
  }

  async #connectTo(target: Target, signal: AbortSignal): Promise<Socket> {
    const socket = await connectTo(target, signal);
    if (target.tunnel === undefined) return socket;
    this.#open.set(socket, gatewayOf(target.tunnel.url));
    return socket.once('close', () => this.#open.delete(socket));
  }

  async #check({ mesh, id }: Target, { url: proxy }: Tunnel): Promise<Failover> {
    const search = async (): Promise<Failover> => {
      const profile = await new Profiles(this.#env).of(mesh);
      const outcome = await checkTunnel(profile, { id, proxy }, this.#closed.signal, this.#env);
      for (const line of [outcome.change, outcome.notRepaired]) if (line !== undefined) this.#report(line);
      if (outcome.isDown === true && outcome.change !== undefined) {
        // A client would wait for a silent gateway on these, in place of connecting again.
        for (const [socket, gateway] of this.#open) if (gateway === gatewayOf(proxy)) socket.destroy();
      }
      return outcome;
    };
    const searching = this.#searches.get(proxy) ?? search().finally(() => this.#searches.delete(proxy));
    this.#searches.set(proxy, searching);
    return searching;
  }
}

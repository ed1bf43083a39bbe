import * as z from 'zod';
import { isKubernetesVersion } from '../../../base/metadata.ts';
import { jsonIn } from '../../../platform/net/json-client.ts';

/**
 * How many health checks normally pass from one request for the version to the next. Each request costs a TLS
 * handshake.
 */
const EVERY = 6;
/**
 * The most requests in one check if the version seems to have changed. Behind a round-robin load balancer, a single
 * request in each check could always reach the same server.
 */
const BURST = 3;
/**
 * How many responses in a row must differ from the published version before a version that is not higher replaces it.
 */
const CONFIRMATIONS = 30;

const VERSION = z.object({ gitVersion: z.string().refine(isKubernetesVersion) });

/** The version in a response of `/version`; undefined for any other body. */
export function versionIn(body: Buffer | undefined): string | undefined {
  return VERSION.safeParse(jsonIn(body)).data?.gitVersion;
}

/**
 * Decides which Kubernetes version to publish. During an upgrade, API servers of two versions share one address. So a
 * higher version is published at once, and any other only when the published one has not been seen for a long time, as
 * after a rollback.
 */
export class SteadyVersion {
  #current: string | undefined;
  #misses = 0;
  #checksToSkip = 0;

  /** @param known what the agent published last for this endpoint */
  constructor(known?: string) {
    this.#current = known;
  }

  get current(): string | undefined {
    return this.#current;
  }

  /**
   * Records a failed health check. The next successful check requests the version again, because an upgrade may have
   * caused the failure.
   */
  noteFailure(): void {
    this.#checksToSkip = 0;
  }

  /**
   * Requests the version if that is due. Call it for each health check that the API server has responded to.
   *
   * @param ask requests the version over a new connection; undefined if that fails
   */
  async check(ask: () => Promise<string | undefined>): Promise<void> {
    this.#checksToSkip -= 1;
    if (this.#checksToSkip >= 0) return;
    const before = this.#current;
    let found: string | undefined;
    for (let asked = 0; asked < BURST; asked += 1) {
      found = await ask();
      if (found === undefined) break;
      this.#take(found);
      if (found === before) break;
    }
    this.#checksToSkip = found !== undefined && this.#misses > 0 ? 0 : EVERY - 1;
  }

  #take(found: string): void {
    this.#misses = found === this.#current ? 0 : this.#misses + 1;
    if (this.#current !== undefined && this.#misses < CONFIRMATIONS && !isHigher(found, this.#current)) return;
    this.#current = found;
    this.#misses = 0;
  }
}

/**
 * Whether `one` is higher than `other` by its major, minor and patch numbers. The rest of a version has no order: in
 * `v1.30.4-eks-a737599` it is a commit.
 */
function isHigher(one: string, other: string): boolean {
  const a = numbersOf(one);
  const b = numbersOf(other);
  return (a.map((number, at) => number - (b[at] ?? 0)).find((difference) => difference !== 0) ?? 0) > 0;
}

function numbersOf(version: string): readonly number[] {
  return /\d+\.\d+(?:\.\d+)?/.exec(version)?.[0].split('.').map(Number) ?? [];
}

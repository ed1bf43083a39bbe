import type { CertificateTimes } from '../../../platform/net/public-certificate.ts';

const MEMORY_MS = 60_000;

/**
 * Remembers the certificates that the public check has met in the last minute, because the replicas of an ingress can
 * differ.
 */
export class PublicCertificates {
  #seen: readonly { readonly times: CertificateTimes; readonly at: number }[] = [];

  /**
   * The remembered certificate that expires first. It is kept while the URL presents no certificate, as during an
   * outage.
   */
  get earliest(): CertificateTimes | undefined {
    return this.#seen.toSorted((a, b) => a.times.to - b.times.to)[0]?.times;
  }

  /** @param at monotonic time */
  note(times: CertificateTimes, at: number): void {
    const others = this.#seen.filter((each) => each.times.to !== times.to && at - each.at < MEMORY_MS);
    this.#seen = [...others, { times, at }];
  }
}

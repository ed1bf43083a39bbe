import type { UrlReply } from '../../../platform/net/url-probe.ts';
import { isDefaultBackend, isUsualOutcome, type Usual } from './findings.ts';

/** A redirect is usual once it has lasted this long. The redirect for a lost site meets a doubt much sooner. */
const REDIRECT_MS = 15_000;
/**
 * Another status is usual once it has lasted this long. A maintenance page that returns 200 must not make a fault of
 * the server's own 404, and a 404 that all sites have for a while must be a fault again when only one still has it.
 */
const STATUS_MS = 600_000;

/** Learns how one URL usually responds, so that a root that always returns 404 or 500 does not look like a failure. */
export class Baseline {
  usual: Usual | undefined;
  /** The latest reply that differs from the usual one and is no fault, and since when the replies were like it. */
  #change: { readonly reply: UrlReply; readonly since: number } | undefined;

  /** Takes over what another pod has learnt. */
  adopt(usual: Usual | undefined): void {
    this.usual = usual ?? this.usual;
  }

  /** Takes a reply that is no fault, while the member vouches for its server. */
  learn(reply: UrlReply, now: number): void {
    const { outcome, redirectsTo, certificate, chain } = reply;
    this.usual ??= firstUsualOf(reply);
    if (this.usual === undefined) return;
    if (certificate === 'good') this.usual = { ...this.usual, hasGoodCertificate: true };
    if (chain?.state === 'verified') this.usual = { ...this.usual, trusted: chain };
    if (!isUsualOutcome(outcome)) return;
    const before = this.#change;
    const since = before?.reply.outcome === outcome && before.reply.redirectsTo === redirectsTo ? before.since : now;
    this.#change = { reply, since };
    if (now - since >= REDIRECT_MS) this.usual = { ...this.usual, redirectsTo };
    if (now - since >= STATUS_MS) this.usual = { ...this.usual, outcome };
  }

  /**
   * Takes any other reply. An error or a redirect may then be the outage, so only a plain response gives a baseline.
   */
  doubt(reply: UrlReply, isListed: boolean): void {
    this.#change = undefined;
    const isPlain = reply.outcome === 'response' && reply.redirectsTo === undefined && reply.loops !== true;
    if (isListed && isPlain) this.usual ??= firstUsualOf(reply);
  }

  /** Takes a reply that says that the URL works, while it has no fault. */
  worked(reply: UrlReply): void {
    const { outcome, loops } = reply;
    const isUnrouted = (this.usual?.outcome === 'notFound' && isDefaultBackend(reply)) || undefined;
    this.usual &&= { ...this.usual, refuses: outcome === 'refusal', loops, isDefaultBackend: isUnrouted };
  }

  /** Makes a new 404 or 500 usual at once. */
  accept({ outcome }: UrlReply): void {
    if (this.usual !== undefined && isUsualOutcome(outcome)) this.usual = { ...this.usual, outcome };
  }
}

/** A login gate that is there from the start is how the working URL responds. */
function firstUsualOf({ outcome, redirectsTo, certificate, loops, breaksHandshake }: UrlReply): Usual | undefined {
  const first = outcome === 'refusal' ? 'response' : outcome;
  return isUsualOutcome(first) && breaksHandshake !== true
    ? { outcome: first, redirectsTo, hasGoodCertificate: certificate === 'good', loops }
    : undefined;
}

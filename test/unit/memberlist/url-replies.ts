import type { UrlOutcome } from '../../../src/platform/net/url-probe.ts';

/** A status for each outcome that has one. */
export const STATUSES: Partial<Record<UrlOutcome, number>> = {
  response: 200,
  refusal: 401,
  notFound: 404,
  rateLimit: 429,
  serverError: 500,
  gatewayError: 502,
};

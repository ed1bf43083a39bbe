/**
 * The part of a stored history that holds the readers' queries, and what is known of the URLs that lead their lists.
 */
import * as z from 'zod';
import { isLine, isUnixMillis } from '../../base/metadata.ts';
import { USUAL_OUTCOMES } from '../../memberlist/services/urls/findings.ts';
import { MAX_KNOWN_URLS, MAX_QUERIES, type StoredWatch } from '../../memberlist/services/urls/watch-memory.ts';
import { validEntries } from '../../node/snapshot/snapshot.ts';
import { CERTIFICATE_STATES } from '../../platform/net/public-certificate.ts';
import { URL_OUTCOMES } from '../../platform/net/url-probe.ts';

/** The longest query to store, as JSON. Any reader chooses the queries, and must not crowd out the outages. */
const MAX_QUERY_LENGTH = 2_048;

const text = z.string().max(MAX_QUERY_LENGTH).refine(isLine);
const USUAL = z.object({
  outcome: z.enum(USUAL_OUTCOMES),
  redirectsTo: text.optional(),
  hasGoodCertificate: z.boolean().optional(),
});
const REPLY = z.object({
  outcome: z.enum(URL_OUTCOMES),
  status: z.int().optional(),
  redirectsTo: text.optional(),
  certificate: z.enum(CERTIFICATE_STATES).optional(),
});
const KNOWN_URL = z.object({
  usual: USUAL.optional(),
  fault: z.object({ reply: REPLY, isFirm: z.boolean() }).optional(),
  changedAt: z.int().min(0),
});
const REQUIREMENT = z.union([
  z.object({ operator: z.enum(['in', 'notIn']), key: text, values: z.array(text) }),
  z.object({ operator: z.enum(['exists', 'absent']), key: text }),
]);
const QUERY = z
  .object({ selector: z.array(REQUIREMENT), prefer: z.array(z.object({ key: text, value: text.exactOptional() })) })
  .refine(isShort);

export const STORED_WATCH: z.ZodType<StoredWatch> = z.object({
  urls: validEntries(z.tuple([text, KNOWN_URL]), MAX_KNOWN_URLS),
  queries: validEntries(z.object({ query: QUERY, readAt: z.number().refine(isUnixMillis) }), MAX_QUERIES),
});

/** Returns what to store of a watch, or undefined if nobody has read a list. */
export function storable({ urls, queries }: StoredWatch): StoredWatch | undefined {
  return urls.length + queries.length === 0
    ? undefined
    : { urls, queries: queries.filter(({ query }) => isShort(query)) };
}

function isShort(query: object): boolean {
  return JSON.stringify(query).length <= MAX_QUERY_LENGTH;
}

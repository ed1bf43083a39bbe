/** The part of a stored history that holds what is known of the members' URLs. */
import * as z from 'zod';
import { isLine } from '../../base/metadata.ts';
import { USUAL_OUTCOMES } from '../../memberlist/services/urls/findings.ts';
import { MAX_KNOWN_URLS, type StoredWatch } from '../../memberlist/services/urls/watch-memory.ts';
import { CERTIFICATE_STATES, CHAIN_STATES } from '../../platform/net/public-certificate.ts';
import { URL_OUTCOMES } from '../../platform/net/url-probe.ts';
import { validEntries } from '../snapshot/snapshot.ts';

const MAX_TEXT_LENGTH = 2_048;

// After a rollback, an agent drops an entry with an unknown value in a known field. So anything new needs a new field.
const text = z.string().max(MAX_TEXT_LENGTH).refine(isLine);
const CHAIN = z.object({ state: z.enum(CHAIN_STATES), issuer: text, authorities: text });
const USUAL = z.object({
  outcome: z.enum(USUAL_OUTCOMES),
  redirectsTo: text.optional(),
  hasGoodCertificate: z.boolean().optional(),
  trusted: CHAIN.optional(),
  refuses: z.boolean().optional(),
  isDefaultBackend: z.literal(true).optional(),
  loops: z.literal(true).optional(),
});
const REPLY = z.object({
  outcome: z.enum(URL_OUTCOMES),
  status: z.int().optional(),
  redirectsTo: text.optional(),
  loops: z.literal(true).optional(),
  certificate: z.enum(CERTIFICATE_STATES).optional(),
  chain: CHAIN.optional(),
  breaksHandshake: z.literal(true).optional(),
  lacksName: z.literal(true).optional(),
});
const KNOWN_URL = z.object({
  usual: USUAL.optional(),
  fault: z.object({ reply: REPLY, isFirm: z.boolean() }).optional(),
  changedAt: z.int().min(0),
});

export const STORED_WATCH: z.ZodType<StoredWatch> = z.object({
  urls: validEntries(z.tuple([text, KNOWN_URL]), MAX_KNOWN_URLS),
});

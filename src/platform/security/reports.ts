/**
 * The reports by which an auth server tells the agent of its cluster what to publish. `ReportSender` sends them, and
 * `ReportLeases` receives them. The two servers may run different releases, so paths, signing contexts and fields must
 * not change.
 */
import * as z from 'zod';
import { MAX_ID_BYTES, PLAIN_NAME } from '../../base/brands.ts';
import { CHECKSUM, isApiMessage, MAX_RELAYS } from '../../base/metadata.ts';
import { parseHostPort } from '../net/address.ts';
import { statementKind } from './statement.ts';

/**
 * How long an agent keeps publishing the content of a report after receiving it. This lease is long enough to bridge a
 * restart of the auth server.
 */
export const LEASE_MS = 15_000;

const ORDER = z.object({
  /** The start of the auth server's process, which identifies it. Wall time in milliseconds. */
  startedAt: z.number(),
  /** The number increases with each report of that process. */
  sequence: z.int(),
  /** When the report expires, as wall time in milliseconds. The agent refuses it from then on. */
  until: z.number(),
});

export type Report<Content> = Content & z.infer<typeof ORDER>;

interface ReportSpec<Content> {
  /** The route of the agent that takes the report by PUT. */
  readonly path: string;
  /**
   * A fixed string that is signed together with the report, so that the signature is not valid for another kind of
   * report.
   */
  readonly context: string;
  readonly content: z.ZodType<Content>;
  /**
   * When the auth server may send the report unsigned. With `withoutCa`, it does so only in a mesh without a CA. The
   * agent accepts unsigned reports there, because anybody can forge a record in such a mesh anyway. With
   * `withoutCertificate`, a server that lacks a certificate also sends it in other meshes, and logs the agent's
   * refusal.
   */
  readonly unsigned: 'never' | 'withoutCa' | 'withoutCertificate';
  /**
   * How the log names the report. `consequence` tells the log's reader what happens if the agent does not accept the
   * report.
   */
  readonly subject: string;
  readonly consequence: string;
}

function reportKind<Content>(spec: ReportSpec<Content>) {
  const shape: z.ZodType<Report<Content>> = spec.content.and(ORDER);
  return { ...spec, shape, ...statementKind(spec.context, shape) };
}

export type ReportKind<Content> = ReturnType<typeof reportKind<Content>>;

/**
 * The report of whether the auth server relays tunnels, and of which relays it uses itself. The agent publishes it as
 * `relaysTunnels` and `tunnelRelays`.
 */
export const TUNNEL_REPORT = reportKind({
  path: '/api/v1alpha1/local/tunnels',
  context: 'muster-tunnel-report-v1',
  content: z.object({
    relaysTunnels: z.boolean(),
    tunnelRelays: z.array(z.string().max(MAX_ID_BYTES).regex(PLAIN_NAME)).max(MAX_RELAYS),
  }),
  unsigned: 'never',
  subject: 'tunnels',
  consequence: 'no tunnel to an outbound cluster uses this sign-in server',
});

/** The report of whether sign-in works. The agent publishes it as `authServer`. */
export const SIGN_IN_REPORT = reportKind({
  path: '/api/v1alpha1/local/sign-in',
  context: 'muster-sign-in-report-v1',
  content: z.object({
    status: z.enum(['READY', 'NOT_READY']),
    /** The cause of `NOT_READY`, or a warning with `READY`. */
    message: z.string().refine(isApiMessage),
  }),
  unsigned: 'withoutCa',
  subject: 'sign-in',
  consequence: 'other clusters may not see whether it works',
});

/** The report of which policy the auth server enforces. The agent publishes it as a part of `policy`. */
export const POLICY_REPORT = reportKind({
  path: '/api/v1alpha1/local/policy',
  context: 'muster-policy-report-v1',
  content: z.object({
    enforced: z.string().regex(CHECKSUM).optional(),
    problem: z.string().refine(isApiMessage).optional(),
    /**
     * Whether this is the last report of a stopping auth server. The agent then stops counting that process at once,
     * without waiting for its lease to end.
     */
    hasStopped: z.boolean().optional(),
  }),
  unsigned: 'withoutCertificate',
  subject: 'the policy',
  consequence: 'this cluster seems to enforce no policy or blocks',
});

/** The most addresses in a report, which is as many as an agent tries in one round. */
export const MAX_KNOWN_ADDRESSES = 16;

/** `host:port`. The longest DNS name has 253 characters. */
export const GOSSIP_ADDRESS = z
  .string()
  .max(261)
  .refine((text) => parseHostPort(text) !== undefined);

const ADDRESSES = z.object({
  addresses: z.array(GOSSIP_ADDRESS).max(MAX_KNOWN_ADDRESSES),
  /** Whether the addresses are stored in the cluster, where the next pod will find them. */
  isStored: z.boolean(),
});

export type AddressReport = z.infer<typeof ADDRESSES>;

/**
 * The report of known gossip addresses, through which the agent can join the mesh. It must be signed, because the agent
 * dials these addresses and a read token must not be enough to choose them.
 */
export const ADDRESS_REPORT = reportKind({
  path: '/api/v1alpha1/local/addresses',
  context: 'muster-address-report-v1',
  content: ADDRESSES,
  unsigned: 'never',
  subject: 'known addresses',
  consequence: 'it joins only by its bootstrap addresses',
});

/** A call between replicas (docs/internals/replicas.md): a TLS connection on which each side sends one line of JSON. */
import { isIP, type Socket } from 'node:net';
import * as z from 'zod';
import { MAX_ID_BYTES, nodeId } from '../../base/brands.ts';
import { err, ok, type Result } from '../../base/result.ts';
import type { HostPort } from '../../platform/net/address.ts';
import type { HttpProxy } from '../../platform/net/dial.ts';
import { type FirstBytesVerdict, judgeFirstBytes } from '../../platform/net/first-bytes.ts';
import type { SiblingRequest, SiblingResponse } from '../../wire/sibling-messages.ts';
import { PeerSocket } from '../socket/peer-socket.ts';
import { refusalIn } from '../socket/turn-away.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { refusedCertificate } from '../tls/refusals.ts';

/** The ALPN name of the protocol between siblings, which are the replicas of one member. */
export const SIBLING_PROTOCOL = 'muster-sibling/1';
/**
 * Both sides close the connection after this time. As with gossip calls, the caller's deadline is extended if the TLS
 * handshake was slow.
 */
const SIBLING_TIMEOUT_MS = 5_000;
const MAX_LINE_BYTES = 2_048;

/** The part of a replica that takes calls from the gossip port. */
export interface SiblingAcceptor {
  /** Whether the gossip port serves only the calls of siblings, as it does at an outbound member. */
  readonly isOnlyUse: boolean;
  accept(socket: Socket): void;
}

const instance = z.string().max(64);
const address = z
  .string()
  .refine((text) => isIP(text) !== 0)
  .optional();
const REQUEST = z.object({
  ask: z.enum(['service', 'identity']),
  instance: instance.optional(),
  address,
  news: z.string().min(1).max(MAX_ID_BYTES).transform(nodeId).optional(),
});
const RESPONSE = z.object({
  instance,
  name: z.string(),
  address,
  isSettled: z.boolean(),
  service: z.enum(['ready', 'unsure', 'failed']).optional(),
  versions: z.array(z.number()).optional(),
  ownsAddress: z.boolean().optional(),
  failsOnlyInPublic: z.boolean().optional(),
  relation: z.enum(['sibling', 'foreign', 'unknown']).optional(),
});

export interface SiblingFailure {
  /** The kind of failure. `unsupported` means that the called agent lacks the setting `siblings`. */
  readonly kind: 'timeout' | 'refused' | 'unsupported' | 'other_member' | 'failed';
  /** Why the call failed, as a part of a sentence that is safe to print. */
  readonly cause: string;
}

interface CallOptions {
  readonly tls: MeshTls;
  readonly proxy?: HttpProxy | undefined;
  readonly signal?: AbortSignal;
}

/** Sends one request to a sibling over a new connection, and returns the response or the failure. It never rejects. */
export async function callSibling(
  place: HostPort,
  request: SiblingRequest,
  { tls, proxy, signal }: CallOptions,
): Promise<Result<SiblingResponse, SiblingFailure>> {
  return new Promise((resolve) => {
    const end = (result: Result<SiblingResponse, SiblingFailure>): void => {
      signal?.removeEventListener('abort', abort);
      cancelDeadline();
      connection.destroy();
      resolve(result);
    };
    const fail = (kind: SiblingFailure['kind'], cause: string): void => end(err({ kind, cause }));
    const abort = (): void => fail('failed', 'this agent has stopped');
    const responded = (bytes: Buffer): void => {
      const response = parse(RESPONSE, bytes);
      const refusal = refusalIn(bytes);
      if (response !== undefined) end(ok(response));
      else fail('failed', refusal === undefined ? 'the response is not valid' : refusedCertificate(refusal, tls.id));
    };
    const ready = (socket: Socket): void => {
      const id = connection.peer?.id;
      if (id !== tls.id) fail('other_member', `it is an agent of "${id}"`);
      else if ('alpnProtocol' in socket && socket.alpnProtocol === SIBLING_PROTOCOL) {
        socket.write(lineOf(request));
        judgeFirstBytes(socket, lineVerdict, (_, bytes) => responded(bytes));
      } else fail('unsupported', 'the agent does not accept calls from other pods');
    };
    const failed = (cause: string): void => fail(connection.rejection === undefined ? 'failed' : 'refused', cause);
    // Offer `h2` as well, so that an agent without `siblings` finishes the TLS handshake and logs no failure.
    const connection = new PeerSocket(place, { tls, proxy, protocols: [SIBLING_PROTOCOL, 'h2'] }, { ready, failed });
    const cancelDeadline = connection.deadlines.start(SIBLING_TIMEOUT_MS, () =>
      fail('timeout', connection.timeoutCause),
    );
    signal?.addEventListener('abort', abort);
  });
}

/**
 * Reads the request of a sibling from a connection that has finished its TLS handshake, sends the response, and closes.
 */
export function serveSibling(
  socket: Socket,
  serve: (request: SiblingRequest, respond: (response: SiblingResponse) => void) => void,
): void {
  const timer = setTimeout(() => socket.destroy(), SIBLING_TIMEOUT_MS).unref();
  socket.once('close', () => clearTimeout(timer));
  judgeFirstBytes(socket, lineVerdict, (_, bytes) => {
    const request = parse(REQUEST, bytes);
    if (request === undefined) socket.destroy();
    else serve(request, (response) => socket.end(lineOf(response), () => socket.destroy()));
  });
}

function lineOf(message: SiblingRequest | SiblingResponse): string {
  return `${JSON.stringify(message)}\n`;
}

/**
 * Decides whether the line is complete. It then returns `refused` even for a valid line, because `accepted` would put
 * the bytes back into the socket.
 */
function lineVerdict(bytes: Buffer): FirstBytesVerdict {
  return bytes.includes('\n') || bytes.length > MAX_LINE_BYTES || refusalIn(bytes) !== undefined
    ? 'refused'
    : 'unknown';
}

function parse<Message>(schema: z.ZodType<Message>, bytes: Buffer): Message | undefined {
  try {
    return bytes.length > MAX_LINE_BYTES ? undefined : schema.safeParse(JSON.parse(bytes.toString())).data;
  } catch {
    return undefined;
  }
}

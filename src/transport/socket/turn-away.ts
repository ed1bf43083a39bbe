import { constants } from 'node:http2';
import type { Socket } from 'node:net';

const FRAME_HEADER = 9;
const GOAWAY = 7;
/** An empty SETTINGS frame. A server must begin with such a frame (RFC 9113, section 3.4). */
const SETTINGS = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);
/** The size of the fixed fields of a GOAWAY frame: the last stream id and the error code. */
const GOAWAY_FIELDS = 8;
/**
 * Time for the peer to read a refusal. Closing a connection with unread bytes resets it, and a load balancer then drops
 * the refusal.
 */
const LINGER_MS = 1_000;

/** A TLS record with the fatal alert `internal_error`, which covers a lack of resources (RFC 8446, section 6.2). */
export const BUSY_ALERT = Buffer.from([0x15, 3, 3, 0, 2, 2, 80]);

/** The reason for a connection that begins with a PROXY protocol header. */
export const PROXY_PROTOCOL = 'proxy_protocol';

/** The HTTP/2 frames with which a server refuses a connection: a GOAWAY frame with a reason (RFC 9113, section 6.8). */
export function refusalFrames(reason: string): Buffer {
  // A PROXY header gets another error code, because clients take `INADEQUATE_SECURITY` for a refusal of their
  // certificate.
  const code = reason === PROXY_PROTOCOL ? constants.NGHTTP2_PROTOCOL_ERROR : constants.NGHTTP2_INADEQUATE_SECURITY;
  const body = Buffer.alloc(GOAWAY_FIELDS);
  body.writeUInt32BE(code, 4);
  const head = Buffer.alloc(FRAME_HEADER);
  head.writeUIntBE(body.length + reason.length, 0, 3);
  head[3] = GOAWAY;
  return Buffer.concat([SETTINGS, head, body, Buffer.from(reason, 'latin1')]);
}

/** The reason in complete {@link refusalFrames}; undefined for other bytes. */
export function refusalIn(bytes: Buffer): string | undefined {
  const reason = bytes.toString('latin1', SETTINGS.length + FRAME_HEADER + GOAWAY_FIELDS);
  return bytes.equals(refusalFrames(reason)) ? reason : undefined;
}

/**
 * Closes a connection after its first bytes, and tells the peer why in plaintext, so that its log has the reason too.
 */
export function turnAway(socket: Socket, reason: string): void {
  socket.end(refusalFrames(reason));
  setTimeout(() => socket.destroy(), LINGER_MS).unref();
}

/**
 * Sends a TLS alert on a connection that has had no response yet, and must be called before a limit closes it. Without
 * any byte, the peer would conclude that it has reached a load balancer with no agent behind it. A plaintext port needs
 * no alert, because it responds to the first bytes at once.
 */
export function signalBusy(socket: Socket): void {
  if (socket.writable && socket.bytesWritten === 0 && !('encrypted' in socket)) socket.write(BUSY_ALERT);
}

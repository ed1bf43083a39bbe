import type { Socket } from 'node:net';
import { takeBuffered } from './buffered.ts';

/** Errors need no handling: a broken connection also emits `close`. */
const ignore = (): void => undefined;

/** The decision about a connection's first bytes. `unknown` means that more bytes are needed. */
export type FirstBytesVerdict = 'accepted' | 'refused' | 'unknown';

/**
 * Reads the first bytes of a connection until `judge` accepts or refuses it. If it is accepted, the bytes are put back
 * into the socket for the next reader.
 *
 * @param judge gets all bytes that have arrived, and must decide after a few thousand at the latest
 */
export function judgeFirstBytes(
  socket: Socket,
  judge: (head: Buffer) => FirstBytesVerdict,
  decided: (isAccepted: boolean, head: Buffer) => void,
): void {
  let head: Buffer = Buffer.alloc(0);
  const look = (): void => {
    const chunk = takeBuffered(socket);
    if (chunk.length === 0) return;
    // Buffered here until the verdict: `unshift` makes the socket readable again at once, which would loop forever.
    head = head.length === 0 ? chunk : Buffer.concat([head, chunk]);
    const verdict = judge(head);
    if (verdict === 'unknown') return;
    socket.off('readable', look);
    if (verdict === 'accepted') {
      socket.off('error', ignore);
      socket.unshift(head);
    }
    decided(verdict === 'accepted', head);
  };
  socket.on('error', ignore);
  socket.on('readable', look);
}

/** How the headers of versions 1 and 2 of haproxy's PROXY protocol begin. */
const SIGNATURES = ['PROXY ', '\r\n\r\n\0\r\nQUIT\n'].map((text) => Buffer.from(text, 'latin1'));

export const PROXY_HEADER_SENT =
  'the load balancer sends a PROXY protocol header, which Muster does not accept: turn the PROXY protocol off for this port';

/**
 * Whether a connection begins with a PROXY protocol header. A sender writes the header at once, so the first read has
 * its signature.
 */
export function isProxyHeader(head: Buffer): boolean {
  return SIGNATURES.some((signature) => signature.equals(head.subarray(0, signature.length)));
}

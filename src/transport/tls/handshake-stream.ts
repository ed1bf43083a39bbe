import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { NodeId } from '../../base/brands.ts';
import { cpuMs, type Sender, type Turns } from '../turns.ts';
import { HandshakeInspector } from './handshake-inspector.ts';

/**
 * The most bytes that a peer may send in a TLS handshake. A normal handshake takes 1 KB, or 3 KB with RSA keys of 4096
 * bits. OpenSSL would accept 100 KB of certificates, and be busy for half a second verifying them.
 */
export const MAX_HANDSHAKE_BYTES = 4_096;
/**
 * An estimate of the CPU time that Node.js needs to free a closed connection with its TLS and HTTP/2 sessions. It is
 * counted at both `end` and `close`, because many connections may close together.
 */
const FREEING_MS = 0.1;
/**
 * An estimate of the CPU time of a new TLS connection that cannot be measured directly: creating it, responding to its
 * first message, and freeing it.
 */
const BEGINNING_MS = 1;
/** The most bytes that OpenSSL gets at a time. So many bytes may contain 150 key updates, which take 5 ms. */
const MAX_PART_BYTES = 4_096;
/** The size of the header of a TLS record: its type, version and length. */
export const RECORD_HEAD_BYTES = 5;

type Written = (error?: Error | null) => void;

/**
 * The stream between a TCP socket and its TLS socket, which limits how much work a peer can cause in OpenSSL. It passes
 * on received bytes through the scheduler {@link Turns}, and only a few kilobytes until the handshake has ended.
 * Otherwise a peer could keep OpenSSL busy with expensive certificates, or later with a key update in every record.
 */
export class HandshakeStream extends Duplex implements Sender {
  readonly untakenBytes = 0;
  readonly waiting = new Set<() => void>();
  node: NodeId | undefined;
  /**
   * The TCP socket. Check `writable` before each `write` and `end`: on an ended socket they create an error object,
   * which costs more than everything else in this class.
   */
  readonly #socket: Socket;
  readonly #turns: Turns;
  readonly #charge: (ms: number) => void;
  #left = MAX_HANDSHAKE_BYTES;
  #isSecure = false;
  #chargedMs = 0;
  /** The bytes of an incomplete TLS record, which are held back until the rest arrives. */
  #held: Buffer = Buffer.alloc(0);
  readonly #inspector = new HandshakeInspector();

  /** @param charge called with the CPU time of each step of the handshake, and with the negative sum if it succeeds */
  constructor(socket: Socket, turns: Turns, charge: (ms: number) => void = () => undefined) {
    super();
    this.#socket = socket;
    this.#turns = turns;
    this.#charge = charge;
    this.#spend(BEGINNING_MS);
    // Ignore errors here, because the connection may break before the TLS socket exists to handle them.
    this.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.on('error', (error) => this.destroy(error));
    // The end is passed on after the bytes that still wait, because a peer that refuses this node says why and then
    // closes the connection.
    socket.on('end', () => this.#close(() => this.push(null)));
    socket.on('close', () => this.#close(() => this.destroy()));
  }

  /**
   * Must be called when both sides have finished the handshake.
   *
   * @param node the node that the peer's certificate belongs to; undefined if it is not valid
   */
  secured(node: NodeId | undefined): void {
    this.#isSecure = true;
    this.node = node;
    // Refund the CPU time of a successful handshake. The refund is deferred, because the last step is still running and
    // has not been charged yet.
    if (node !== undefined) setImmediate(() => this.#charge(-this.#chargedMs));
  }

  /**
   * Picks the peer's handshake secret from the TLS key log, and must be called with each line of that log.
   *
   * @param sender whether the peer is the client or the server
   */
  noteSecret(line: Buffer, sender: 'CLIENT' | 'SERVER'): void {
    if (line.toString('latin1').startsWith(`${sender}_HANDSHAKE_TRAFFIC_SECRET `)) this.#inspector.use(line);
  }

  override _read(): void {
    this.#resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: Written): void {
    this.#write(chunk, done);
  }

  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: Written): void {
    this.#write(Buffer.concat(chunks.map(({ chunk }) => chunk)), done);
  }

  override _final(done: () => void): void {
    if (this.#socket.writable) this.#socket.end(done);
    else done();
  }

  override _destroy(error: Error | null, done: Written): void {
    this.#socket.destroy();
    done(error);
  }

  #write(bytes: Buffer, done: Written): void {
    if (this.#socket.writable) this.#socket.write(bytes, done);
    else done();
  }

  #spend(ms: number): void {
    this.#chargedMs += ms;
    this.#charge(ms);
  }

  /**
   * Resumes reading from the socket, unless received bytes still wait to be passed on. Otherwise each small part that
   * is passed on would let a whole new chunk in.
   */
  #resume(): void {
    if (this.waiting.size === 0 && this.#socket.isPaused()) this.#socket.resume();
  }

  #close(step: () => void): void {
    this.#turns.take(this, () => {
      step();
      this.#turns.addLater(FREEING_MS);
    });
  }

  #push(bytes: Buffer): void {
    // What a refused peer still sends is dropped: it could keep OpenSSL busy.
    if (this.#isSecure && this.node === undefined) this.#resume();
    else if (!this.push(bytes)) this.#socket.pause();
  }

  #take(chunk: Buffer): void {
    for (let at = 0; at < chunk.length; at += MAX_PART_BYTES) {
      const part = chunk.subarray(at, at + MAX_PART_BYTES);
      this.#turns.take(this, () => this.#pass(part));
    }
    // The socket is paused only if bytes wait, because pausing and resuming for each chunk would take several system
    // calls.
    if (this.waiting.size > 0) this.#socket.pause();
  }

  #pass(chunk: Buffer): void {
    if (this.destroyed) return;
    if (!this.#isSecure) {
      chunk = Buffer.concat([this.#held, chunk]);
      const begun = cpuMs();
      // Pass on only whole records, so that OpenSSL parses nothing that has not been inspected.
      while (!this.#isSecure && chunk.length >= RECORD_HEAD_BYTES) {
        const length = RECORD_HEAD_BYTES + chunk.readUInt16BE(3);
        if (length > Math.min(chunk.length, this.#left)) break;
        const record = chunk.subarray(0, length);
        if (!this.#inspector.admits(record)) {
          this.#spend(cpuMs() - begun);
          this.destroy(new Error('the other side sent a certificate with a custom curve'));
          return;
        }
        this.#left -= length;
        chunk = chunk.subarray(length);
        this.#push(record);
      }
      this.#spend(cpuMs() - begun);
      this.#held = this.#isSecure ? Buffer.alloc(0) : chunk;
      if (chunk.length === 0) return;
      if (!this.#isSecure && chunk.length <= this.#left) {
        this.#resume();
        return;
      }
    }
    // The first messages may have arrived together with the end of the handshake.
    if (this.#isSecure) this.#push(chunk);
    else this.destroy(new Error(`the handshake takes more than ${MAX_HANDSHAKE_BYTES} bytes`));
  }
}

import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { unescape as percentDecoded } from 'node:querystring';
import { status } from '@grpc/grpc-js';
import { printable } from '../../base/text.ts';
import { httpStatusCause } from '../socket/causes.ts';
import { framed, MessageReader } from './frames.ts';

/** How many characters of a status message are kept. */
const MAX_DETAIL = 200;

/** All statuses of gRPC by code. */
const STATUSES: ReadonlyMap<number, status> = new Map(
  Object.values(status).flatMap((code) => (typeof code === 'number' ? [[code, code]] : [])),
);

/** The gRPC status for a stream that was reset without one, by HTTP/2 error code. */
const RESETS: ReadonlyMap<number, status> = new Map([
  [constants.NGHTTP2_REFUSED_STREAM, status.UNAVAILABLE],
  [constants.NGHTTP2_CANCEL, status.CANCELLED],
  [constants.NGHTTP2_ENHANCE_YOUR_CALM, status.RESOURCE_EXHAUSTED],
]);

/**
 * The gRPC status for an HTTP status that a proxy or another intermediary sent ("HTTP to gRPC Status Code Mapping").
 */
const HTTP_STATUSES: ReadonlyMap<number, status> = new Map([
  [404, status.UNIMPLEMENTED],
  [429, status.UNAVAILABLE],
  [502, status.UNAVAILABLE],
  [503, status.UNAVAILABLE],
  [504, status.UNAVAILABLE],
]);

/** A handler for stream errors, which need no handling because `close` follows each of them. */
const ignore = (): void => undefined;

export interface GrpcCallEvents {
  readonly message: (bytes: Buffer) => void;
  /** Called once at the end of the call, unless this side has cancelled it. */
  readonly ended: (code: status, detail: string) => void;
}

/** What a call reports to its connection. */
export interface GrpcCallOwner {
  /** Called when the call has ended or was cancelled. */
  readonly over: (call: GrpcCall) => void;
  /** Called when the peer has sent headers that the call does not expect. */
  readonly unasked: () => void;
  /** Called when the peer has violated the gRPC protocol. */
  readonly misbehaved: (detail: string) => void;
}

/** A gRPC call of a client. Messages are buffered until the connection is up. */
export class GrpcCall {
  readonly #headers: OutgoingHttpHeaders;
  readonly #events: GrpcCallEvents;
  readonly #owner: GrpcCallOwner;
  readonly #reader = new MessageReader();
  #stream: ClientHttp2Stream | undefined;
  /** Frames written before the stream opened. */
  #early: Buffer[] = [];
  #isFinished = false;
  #isOver = false;
  /** Whether both sides have finished sending. */
  #isEnded = false;
  #code: status | undefined;
  #detail = '';

  constructor(headers: OutgoingHttpHeaders, events: GrpcCallEvents, owner: GrpcCallOwner) {
    this.#headers = headers;
    this.#events = events;
    this.#owner = owner;
  }

  /** Bytes that wait in the open stream for flow control or for the socket. */
  get unsentBytes(): number {
    return this.#stream?.writableLength ?? 0;
  }

  /**
   * Sends a message, or buffers it until the stream is open.
   *
   * @param taken called when the message has been flushed; it is not called for a message that was buffered
   */
  write(message: Buffer, taken?: () => void): void {
    if (this.#isOver) return;
    if (this.#stream === undefined) this.#early.push(framed(message));
    else this.#stream.write(framed(message), taken);
  }

  /** Half-closes the call. */
  finish(): void {
    this.#isFinished = true;
    this.#stream?.end();
  }

  /** Cancels the call. `ended` is not called. */
  cancel(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#early = [];
    // Do not reset a stream that both sides have ended. The peer counts resets, and closes the connection after too
    // many.
    if (!this.#isEnded) this.#stream?.close(constants.NGHTTP2_CANCEL);
    this.#owner.over(this);
  }

  /** Ends the call with a local status. */
  fail(code: status, detail: string): void {
    if (this.#isOver) return;
    this.cancel();
    this.#events.ended(code, detail);
  }

  /** Opens the HTTP/2 stream. Called once the connection is up. */
  begin(session: ClientHttp2Session): void {
    const stream = session.request(this.#headers);
    this.#stream = stream;
    stream.on('error', ignore);
    stream.on('headers', () => this.#owner.unasked());
    stream.on('response', (headers) => this.#takeHead(headers));
    stream.on('trailers', (trailers) => this.#takeStatus(trailers));
    stream.on('data', (chunk: Buffer) => this.#takeBytes(chunk));
    // A server may end its side of the stream while this side is still open.
    stream.on('end', () => {
      this.#isEnded = stream.writableFinished;
      this.#end();
    });
    stream.on('close', () => this.#end());
    for (const frame of this.#early) stream.write(frame);
    this.#early = [];
    if (this.#isFinished) stream.end();
  }

  #takeHead(headers: IncomingHttpHeaders): void {
    const http = Number(headers[':status']);
    if (http !== constants.HTTP_STATUS_OK) {
      this.fail(HTTP_STATUSES.get(http) ?? status.UNKNOWN, httpStatusCause(http));
      return;
    }
    this.#takeStatus(headers);
  }

  #takeStatus(headers: IncomingHttpHeaders): void {
    const code = headers['grpc-status'];
    if (code === undefined) return;
    this.#code = statusOf(Number(code));
    // Remove control characters after the percent-decoding, which may produce them.
    this.#detail = printable(percentDecoded(String(headers['grpc-message'] ?? '').slice(0, MAX_DETAIL)));
  }

  #takeBytes(chunk: Buffer): void {
    if (this.#isOver) return;
    const isValid = this.#reader.read(chunk, (message) => {
      if (!this.#isOver) this.#events.message(message);
    });
    if (!isValid) this.#owner.misbehaved('a message that is too long or compressed');
  }

  #end(): void {
    const reset = RESETS.get(this.#stream?.rstCode ?? 0) ?? status.INTERNAL;
    // Replace the message `OK`, with which a stopping agent ends its streams, by one that explains the end.
    const detail = this.#code === status.OK ? 'the other agent ended the call' : this.#detail;
    this.fail(this.#code ?? reset, this.#code === undefined ? 'the call ended without a status' : detail);
  }
}

/** Converts a status code received from a peer. */
export function statusOf(code: number): status {
  return STATUSES.get(code) ?? status.UNKNOWN;
}

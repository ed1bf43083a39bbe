import { TRANSPORT_MESSAGE_BYTES } from './options.ts';

/**
 * The size of the prefix of a gRPC message: a compression flag and four bytes of length (gRPC over HTTP2,
 * "Length-Prefixed-Message").
 */
const HEAD_BYTES = 5;

/** Adds the length prefix of gRPC to a message. */
export function framed(message: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(HEAD_BYTES + message.length);
  frame.writeUInt8(0, 0);
  frame.writeUInt32BE(message.length, 1);
  message.copy(frame, HEAD_BYTES);
  return frame;
}

/**
 * Splits the bytes of a call into messages. An incomplete message is collected in one buffer: if a peer sent single
 * bytes, a list of chunks would take a hundred times their length.
 */
export class MessageReader {
  #held: Buffer = Buffer.alloc(0);
  /** Bytes of `#held` that are in use. */
  #size = 0;

  /**
   * Takes the next chunk of the call's bytes.
   *
   * @param take is called with each message that the chunk completes
   * @returns false for a message that is too long or compressed; this client announces no compression
   */
  read(chunk: Buffer, take: (message: Buffer) => void): boolean {
    const bytes = this.#size === 0 ? chunk : this.#append(chunk);
    let at = 0;
    while (bytes.length - at >= HEAD_BYTES) {
      const length = bytes.readUInt32BE(at + 1);
      if (bytes[at] !== 0 || length > TRANSPORT_MESSAGE_BYTES) return false;
      const end = at + HEAD_BYTES + length;
      if (end > bytes.length) break;
      take(bytes.subarray(at + HEAD_BYTES, end));
      at = end;
    }
    if (at > 0 || this.#size === 0) {
      // Copy the remaining bytes to a new buffer, because the delivered messages are views of the old one.
      this.#held = Buffer.from(bytes.subarray(at));
      this.#size = this.#held.length;
    }
    return true;
  }

  #append(chunk: Buffer): Buffer {
    const size = this.#size + chunk.length;
    if (size > this.#held.length) {
      const larger = Buffer.allocUnsafe(Math.max(size, 2 * this.#held.length));
      this.#held.copy(larger, 0, 0, this.#size);
      this.#held = larger;
    }
    chunk.copy(this.#held, this.#size);
    this.#size = size;
    return this.#held.subarray(0, size);
  }
}

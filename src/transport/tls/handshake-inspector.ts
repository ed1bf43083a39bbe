import { createDecipheriv, createHmac } from 'node:crypto';
import { hasOwnCurve } from '../../platform/security/signature.ts';

/**
 * The type of an encrypted TLS record. The next two constants are the sizes of its header and its authentication tag
 * (RFC 8446, section 5.2).
 */
const ENCRYPTED = 0x17;
const HEAD_BYTES = 5;
const TAG_BYTES = 16;
/** The inner content type of a decrypted record that carries handshake messages. */
const HANDSHAKE = 22;

interface Keys {
  readonly key: Buffer;
  readonly iv: Buffer;
}

/**
 * Decrypts a peer's TLS handshake before OpenSSL sees it, to refuse certificates with a custom elliptic curve. A single
 * such certificate could keep OpenSSL busy for 200 ms. This works only for the cipher suite TLS_AES_128_GCM_SHA256.
 */
export class HandshakeInspector {
  #keys: Keys | undefined;
  #sequence = 0;
  #content = Buffer.alloc(0);

  /**
   * Derives the keys that decrypt the peer's handshake.
   *
   * @param line the line of the NSS key log that has the peer's handshake secret
   */
  use(line: Buffer): void {
    const secret = Buffer.from(line.toString('latin1').trim().split(' ')[2] ?? '', 'hex');
    this.#keys = { key: expand(secret, 'key', 16), iv: expand(secret, 'iv', 12) };
  }

  /** Returns false if OpenSSL must not get this TLS record. */
  admits(record: Buffer): boolean {
    if (record[0] !== ENCRYPTED || this.#keys === undefined) return true;
    const content = this.#decrypt(record, this.#keys);
    // Let a record pass that cannot be decrypted. Either OpenSSL cannot decrypt it either, or the handshake has ended.
    if (content === undefined) return true;
    this.#sequence += 1;
    // The last byte is the type of the content. Padding may follow it.
    const end = content.findLastIndex((byte) => byte !== 0);
    // Skip other records, but keep the content collected so far, because OpenSSL ignores some alerts between two parts
    // of a certificate.
    if (content[end] !== HANDSHAKE) return true;
    this.#content = Buffer.concat([this.#content, content.subarray(0, end)]);
    return !hasOwnCurve(this.#content);
  }

  #decrypt(record: Buffer, { key, iv }: Keys): Buffer | undefined {
    const nonce = Buffer.from(iv);
    nonce.writeUInt32BE((nonce.readUInt32BE(8) ^ this.#sequence) >>> 0, 8);
    const decipher = createDecipheriv('aes-128-gcm', key, nonce, { authTagLength: TAG_BYTES });
    decipher.setAAD(record.subarray(0, HEAD_BYTES));
    try {
      decipher.setAuthTag(record.subarray(-TAG_BYTES));
      return Buffer.concat([decipher.update(record.subarray(HEAD_BYTES, -TAG_BYTES)), decipher.final()]);
    } catch {
      return undefined;
    }
  }
}

/** HKDF-Expand-Label with an empty context (RFC 8446, section 7.1), for at most 32 bytes. */
function expand(secret: Buffer, label: string, length: number): Buffer {
  const name = Buffer.from(`tls13 ${label}`);
  const info = Buffer.concat([Buffer.from([0, length, name.length]), name, Buffer.from([0, 1])]);
  return createHmac('sha256', secret).update(info).digest().subarray(0, length);
}

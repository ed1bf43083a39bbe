import crypto, { type KeyObject } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { LRUCache } from 'lru-cache';

const MAX_ENTRIES = 20_000;

type Done = (error: Error | null, isValid: boolean) => void;

/**
 * Lets the members of this process parse each certificate and check each signature once for all of them. After a
 * directive each of 300 members checks 300 records. A real fleet does that on 300 machines at once; here it would take
 * the cores from the relays.
 */
export function shareChecks(): void {
  const { verify, X509Certificate } = crypto;
  const results = new WeakMap<KeyObject, Map<string, boolean>>();
  const once = (key: KeyObject, what: string, check: () => boolean): boolean => {
    return results.getOrInsertComputed(key, () => new Map()).getOrInsertComputed(what, check);
  };
  class SharedCertificate extends X509Certificate {
    override verify(key: KeyObject): boolean {
      return once(key, this.fingerprint256, () => super.verify(key));
    }
  }
  const certificates = new LRUCache<string, SharedCertificate>({
    max: MAX_ENTRIES,
    memoMethod: (bytes) => new SharedCertificate(Buffer.from(bytes, 'latin1')),
  });
  Object.assign(crypto, {
    X509Certificate: new Proxy(X509Certificate, {
      construct: (_, [bytes]: [string | Uint8Array]) => certificates.memo(Buffer.from(bytes).toString('latin1')),
    }),
    verify: (digest: string | null, data: Uint8Array, key: KeyObject, signature: Uint8Array, done?: Done): boolean => {
      const what = Buffer.concat([signature, data]).toString('latin1');
      const isValid = once(key, what, () => verify(digest, data, key, signature));
      done?.(null, isValid);
      return isValid;
    },
  });
  syncBuiltinESMExports();
}

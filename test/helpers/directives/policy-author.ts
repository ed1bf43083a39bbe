import { createPrivateKey } from 'node:crypto';
import { signDirective, type UnsignedDirective } from '../../../src/directives/signature.ts';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import type { Directive } from '../../../src/store/directive.ts';

export const MESH = 'acme';

/** A new policy key. */
export class PolicyAuthor {
  readonly #pair = newUserKey();
  readonly #key = createPrivateKey(this.#pair.pem);
  readonly publicKey = this.#pair.publicKey;

  /** By default a directive of a kind that nodes only pass on. */
  sign(name: string, parts: Partial<UnsignedDirective> = {}, mesh = MESH): Directive {
    const unsigned = { kind: 'note', name, version: Date.now(), content: Uint8Array.of(1), ...parts };
    const signed = signDirective(unsigned, mesh, this.#key);
    return { ...signed, signature: new Uint8Array(signed.signature) };
  }
}

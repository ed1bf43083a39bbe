import { generateKeyPairSync } from 'node:crypto';
import { BLOCK_KIND, type Block, blockContent, blockName } from '../../../src/directives/block.ts';
import { signDirective } from '../../../src/directives/signature.ts';
import { publicKeyOf } from '../../../src/platform/security/user-key.ts';
import type { HeldDirectives } from '../../../src/sign-in/auth/policy/held.ts';

const { privateKey } = generateKeyPairSync('ed25519');
let version = 0;

export const POLICY_TRUST = { mesh: 'acme', keys: [publicKeyOf(privateKey)] };

/** Gives an auth server with {@link POLICY_TRUST} a block, or with `blocked: false` an unblock. */
export async function block(held: HeldDirectives, user: string, changes: Partial<Block> = {}): Promise<void> {
  version += 1;
  const content = blockContent({ blocked: true, subjects: [], since: 0, ...changes });
  await held.add([signDirective({ kind: BLOCK_KIND, name: blockName(user), version, content }, 'acme', privateKey)]);
}

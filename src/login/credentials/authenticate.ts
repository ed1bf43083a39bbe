import { ExplainedError } from '../../base/text.ts';
import { readSmallFile } from '../../files/read.ts';
import { tokenIn } from '../../files/token.ts';
import type { SignInInfo } from '../../remote/auth-server/auth-api.ts';
import { signAssertion } from '../../security/key-assertion.ts';
import { createProofKey } from '../../security/request-proof.ts';
import { signInWithBrowser } from './browser-sign-in.ts';
import { readKeyFile } from './key-file.ts';
import type { User } from './user.ts';

/** The flags of `muster login` that choose the credentials. */
export interface CredentialFlags {
  readonly browser: boolean;
  readonly key?: string;
  readonly tokenFile?: string;
}

/**
 * Gets the credentials for a new login.
 *
 * @throws {Error}
 */
export async function authenticate(info: SignInInfo, { key, tokenFile, browser }: CredentialFlags): Promise<User> {
  if (key !== undefined && tokenFile !== undefined) throw new ExplainedError('give either --key or --token-file');
  if (key !== undefined) return signInWithKey(info, key);
  if (tokenFile !== undefined) {
    const token = tokenIn(await readSmallFile(tokenFile, 'token file'));
    if (!token.ok) throw new ExplainedError(`the token file ${tokenFile} is invalid: ${token.error}`);
    return { type: 'token', token: token.value };
  }
  const provider = info.sources.find((source) => source.type === 'oidc');
  if (provider !== undefined) return signInWithBrowser(provider, browser);
  if (info.sources.some(({ type }) => type === 'tailscale')) return { type: 'tailscale' };
  throw new ExplainedError(
    keyProblem(info) === undefined
      ? 'this auth server has no identity provider: give your key with --key FILE, or your token with --token-file FILE'
      : 'this auth server needs a token: give its file with --token-file',
  );
}

/** Whether an auth server accepts keys, and nobody without a key or a token. */
export function needsFile(info: SignInInfo): boolean {
  return keyProblem(info) === undefined && !info.sources.some(({ type }) => type === 'oidc' || type === 'tailscale');
}

/** Why an auth server accepts nobody's key; undefined if it accepts keys. */
export function keyProblem({ sources }: Pick<SignInInfo, 'sources'>): string | undefined {
  if (sources.some(({ type }) => type === 'key')) return undefined;
  return 'its auth server accepts no keys; ask its operator to add your key to the policy or a users file, and to upgrade an earlier release first';
}

async function signInWithKey(info: SignInInfo, path: string): Promise<User> {
  const userKey = await readKeyFile(path);
  const problem = keyProblem(info);
  if (problem !== undefined) throw new ExplainedError(`${info.cluster}: ${problem}, or log in at another cluster`);
  const { key, thumbprint } = await createProofKey();
  const assertion = await signAssertion(userKey, { mesh: info.mesh, proofKey: thumbprint, issuedAt: Date.now() });
  return { type: 'key', assertion, key };
}

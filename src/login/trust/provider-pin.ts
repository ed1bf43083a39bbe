/** Whoever names the identity provider chooses the page on which people type their password. So a gateway can not change it. */

import { ExplainedError, short, shortMessage } from '../../base/text.ts';
import type { SignInInfo } from '../../remote/auth-server/responses.ts';
import { warn } from '../../terminal/complain.ts';
import { confirm } from '../../terminal/confirm.ts';
import type { User } from '../credentials/user.ts';

export interface Provider {
  readonly issuer: string;
  readonly clientId: string;
}

interface Pinning {
  readonly provider?: Provider | undefined;
  /** Absent after a logout. */
  readonly user?: User | undefined;
}

/** The provider of the former logins to a mesh. Released versions have stored only its id token. */
export async function pinnedProvider({ provider, user }: Pinning): Promise<Provider | undefined> {
  if (provider !== undefined || user?.type !== 'oidc') return provider;
  const { decodeJwt } = await import('jose');
  try {
    const { iss: issuer, aud, azp } = decodeJwt(user.idToken);
    const [clientId] = typeof azp === 'string' ? [azp] : [aud].flat();
    return issuer === undefined || clientId === undefined ? undefined : { issuer, clientId };
  } catch {
    return undefined;
  }
}

export function providerIn({ sources }: SignInInfo): Provider | undefined {
  const source = sources.find((each) => each.type === 'oidc');
  return source && { issuer: source.issuer, clientId: source.clientId };
}

/** How the provider of an auth server differs from the pinned one; undefined if it does not. It continues "it". */
export function providerChange(info: SignInInfo, pinned: Provider | undefined): string | undefined {
  const named = providerIn(info);
  if (named?.issuer === pinned?.issuer && named?.clientId === pinned?.clientId) return undefined;
  return `names ${describe(named)}, but your last login had ${describe(pinned)}`;
}

function describe(provider: Provider | undefined): string {
  if (provider === undefined) return 'no identity provider';
  return `the identity provider ${shortMessage(provider.issuer)} with the client ${short(provider.clientId)}`;
}

/**
 * Lets only the person change the provider of a mesh: on a terminal, or by a logout and a login with an address.
 *
 * @param isNamed whether the person has given the address of the server
 * @throws {Error} if the server names another provider, and the person has not agreed
 */
export async function checkProvider(
  { place, info }: { readonly place: { readonly url: string }; readonly info: SignInInfo },
  former: Pinning,
  isNamed: boolean,
  ask: typeof confirm = confirm,
): Promise<void> {
  const pinned = await pinnedProvider(former);
  const change = pinned && providerIn(info) && providerChange(info, pinned);
  if (change === undefined) return;
  warn('muster login', `${info.cluster} ${change}`);
  const isSignedIn = former.user !== undefined;
  if (isNamed && !isSignedIn) return;
  if (isNamed && (await ask(`Has the mesh ${info.mesh} changed its provider?`)) === 'yes') return;
  const steps = `${isSignedIn ? '"muster logout", and then ' : ''}"muster login ${place.url}"`;
  throw new ExplainedError(`if the mesh has changed its provider, run ${steps}`);
}

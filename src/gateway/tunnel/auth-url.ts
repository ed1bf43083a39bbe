import { formatHostPort, parseHostPort } from '../../net/address.ts';

interface Member {
  readonly address: string;
  readonly state: { readonly authUrl?: string | undefined; readonly apiPort: number };
}

/** The address of a member's auth server. Only by HTTPS does it prove which cluster it belongs to. */
export function authUrlOf({ address, state: { authUrl = '', apiPort } }: Member): string {
  if (authUrl.startsWith('https:') && URL.canParse(authUrl)) return new URL(authUrl).origin;
  return `https://${formatHostPort({ host: parseHostPort(address)?.host ?? '', port: apiPort })}`;
}

import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import { type Adapter, type AdapterPayload, Provider } from 'oidc-provider';
import * as client from 'openid-client';
import { HANG_MS } from '../../helpers/general/patience.ts';

const CALLBACK = 'https://app.example.test/callback';
export const CLIENT = { client_id: 'app', client_secret: 'secret-of-the-app' };
const MAX_REDIRECTS = 5;
const PROFILE = {
  email: 'alice@example.com',
  groups: Array.from({ length: 150 }, () => `engineering:${randomUUID()}`),
};

/** OpenID providers that share their issuer, keys and storage, and a client that knows only the issuer. */
export class SharedIssuer {
  readonly #url: string;
  readonly #key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
  readonly #storage = new Map<string, AdapterPayload>();
  #client: client.Configuration | undefined;

  constructor(url: string) {
    this.#url = url;
  }

  /** A provider that signs everybody in at once, and writes its site into each ID token. */
  createProvider(site: string): Server {
    const provider = new Provider(this.#url, {
      adapter: (model) => this.#adapter(model),
      jwks: { keys: [this.#key] },
      cookies: { keys: ['key-of-all-sites'] },
      clients: [
        {
          ...CLIENT,
          redirect_uris: [CALLBACK, `${this.#url}/oauth2/callback`],
          grant_types: ['authorization_code', 'refresh_token'],
        },
      ],
      claims: { openid: ['sub', 'site', 'email', 'groups'] },
      features: { devInteractions: { enabled: false } },
      ttl: { AccessToken: 3600, Grant: 3600, IdToken: 3600, Interaction: 3600, RefreshToken: 3600, Session: 3600 },
      findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ sub, site, ...PROFILE }) }),
      issueRefreshToken: () => true,
      loadExistingGrant: async ({ oidc }) => {
        const grant = new oidc.provider.Grant({ clientId: CLIENT.client_id, accountId: 'alice' });
        grant.addOIDCScope('openid');
        await grant.save();
        return grant;
      },
    });
    provider.proxy = true;
    const handle = provider.callback();
    return createServer((request, response) => {
      if (request.url?.startsWith('/interaction/') === true) {
        provider
          .interactionFinished(request, response, { login: { accountId: 'alice' } })
          .catch(() => response.destroy());
      } else void handle(request, response);
    });
  }

  /** Runs the code flow, with the redirects and cookies of a browser. */
  async signIn(): Promise<{ readonly site: unknown; readonly refreshToken: string }> {
    const config = await this.#discover();
    const cookies: string[] = [];
    let url = client.buildAuthorizationUrl(config, { redirect_uri: CALLBACK, scope: 'openid' });
    for (let count = 0; count < MAX_REDIRECTS && url.origin === this.#url; count += 1) {
      const headers = { cookie: cookies.join('; ') };
      const response = await fetch(url, { headers, redirect: 'manual', signal: AbortSignal.timeout(HANG_MS) });
      const [location, body] = [response.headers.get('location'), await response.text()];
      if (location === null) throw new Error(`${url.pathname} responds with ${response.status}: ${body}`);
      cookies.unshift(...response.headers.getSetCookie().map((cookie) => cookie.replace(/;.*/, '')));
      url = new URL(location, url);
    }
    const tokens = await client.authorizationCodeGrant(config, url);
    return { site: tokens.claims()?.['site'], refreshToken: tokens.refresh_token ?? '' };
  }

  /** @returns the site that has issued the new tokens */
  async refresh(token: string): Promise<unknown> {
    return (await client.refreshTokenGrant(await this.#discover(), token)).claims()?.['site'];
  }

  async #discover(): Promise<client.Configuration> {
    // oxlint-disable-next-line typescript/no-deprecated -- the lab has no ingress that ends TLS in front of the proxy
    const execute = [client.allowInsecureRequests, client.enableNonRepudiationChecks];
    this.#client ??= await client.discovery(new URL(this.#url), CLIENT.client_id, CLIENT, undefined, { execute });
    return this.#client;
  }

  #adapter(model: string): Adapter {
    const storage = this.#storage;
    const matching = (field: keyof AdapterPayload, value: string) =>
      [...storage].filter(([key, payload]) => key.startsWith(`${model}:`) && payload[field] === value);
    return {
      upsert: async (id, payload) => void storage.set(`${model}:${id}`, payload),
      find: async (id) => storage.get(`${model}:${id}`),
      findByUid: async (uid) => matching('uid', uid)[0]?.[1],
      findByUserCode: async (code) => matching('userCode', code)[0]?.[1],
      consume: async (id) => void Object.assign(storage.get(`${model}:${id}`) ?? {}, { consumed: true }),
      destroy: async (id) => void storage.delete(`${model}:${id}`),
      revokeByGrantId: async (id) => {
        for (const [key] of matching('grantId', id)) storage.delete(key);
      },
    };
  }
}

import type { FastifyInstance } from 'fastify';
import { onTestFinished } from 'vitest';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { createServerMetrics } from '../../../src/platform/observability/server-metrics.ts';
import { IdentitySources, type SourceInfo } from '../../../src/sign-in/auth/identity/identity.ts';
import { OidcSource } from '../../../src/sign-in/auth/identity/oidc.ts';
import type { Access } from '../../../src/sign-in/auth/identity/parse-access.ts';
import { usersFileFor } from '../../../src/sign-in/auth/identity/users-file.ts';
import { HeldDirectives } from '../../../src/sign-in/auth/policy/held.ts';
import { Sessions } from '../../../src/sign-in/auth/sessions/sessions.ts';
import { SessionStore } from '../../../src/sign-in/auth/sessions/store.ts';
import { ClusterClient } from '../../../src/sign-in/gateway/proxy/client.ts';
import { type AuthAppOptions, createAuthApp } from '../../../src/sign-in/server/app.ts';
import { closedAddress } from '../general/ports.ts';
import { FakeCluster } from './fake-cluster.ts';

const OIDC = { issuer: 'https://login.example.com', clientId: 'muster' };
const NOWHERE = `http://${await closedAddress()}`;

/** The HTTP app of an auth server until the test ends. By default it reaches neither an agent nor an API server. */
export function startAuthApp(options: Partial<AuthAppOptions> & Pick<AuthAppOptions, 'sources'>): FastifyInstance {
  const server = { mesh: 'acme', nodeId: 'prod-eu', trustedGateways: [] };
  const app = createAuthApp({
    policy: { held: new HeldDirectives({ mesh: 'default', keys: [] }), issueTicket: () => undefined },
    server,
    api: new FakeCluster(),
    sessions: new Sessions(new SessionStore(new FakeCluster()), () => undefined),
    cluster: async () => ({ name: 'prod-eu', server: 'https://api.example.com' }),
    issueTicket: () => undefined,
    isReady: () => true,
    agent: { url: NOWHERE },
    clusters: new ClusterClient({
      config: server,
      access: { server: new URL(NOWHERE), tls: {} },
      fetchMemberlist: async () => [],
      certificate: () => undefined,
      watch: { followToken: () => undefined },
    }),
    certificate: undefined,
    metrics: createServerMetrics({ version: '0', process: false }),
    logger: createLogger({ level: 'error', format: 'json' }, { write: () => undefined }),
    ...options,
  });
  onTestFinished(async () => app.close());
  return app;
}

/** An app whose sources know nobody, for its login page. */
export function startAppWithSources(types: readonly SourceInfo['type'][], hasPageClient = false): FastifyInstance {
  const current = types.map((type) => ({
    name: type,
    info: type === 'oidc' ? { type, ...OIDC } : { type },
    identify: async () => undefined,
    isGranted: () => false,
    grantsOf: () => [],
  }));
  const source = new OidcSource({ ...OIDC, server: 'spiffe://acme/auth/prod-eu', rules: () => [], now: Date.now });
  const provider = () => (hasPageClient ? { source, clientId: 'muster-page' } : undefined);
  return startAuthApp({ sources: new IdentitySources({ current }), provider });
}

/** The content of a users file. */
export function usersOf(content: object): Access {
  const parsed = usersFileFor().parse(JSON.stringify(content));
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

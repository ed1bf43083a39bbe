import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Logger } from 'pino';
import * as z from 'zod';
import { API } from '../../base/auth-api.ts';
import { type UnixMillis, unixMillis } from '../../base/brands.ts';
import { invariant } from '../../base/invariant.ts';
import { HttpError } from '../../http/middleware/errors.ts';
import { acceptedType } from '../../http/middleware/negotiation.ts';
import { readBody } from '../../http/middleware/validation.ts';
import { stringifyYaml } from '../../platform/config/yaml-writer.ts';
import { LOGIN_PATH, OWN_SESSION } from '../protocol/paths.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { checkGrants, type Identity } from './identity/identity.ts';
import { ACCESS_REQUEST } from './identity/requested-access.ts';
import type { Impersonation } from './impersonation/names.ts';
import { requestOrigin } from './request-origin.ts';
import { described } from './sessions/description.ts';
import { impersonationOfSession } from './sessions/objects.ts';
import type { Sessions } from './sessions/sessions.ts';
import { endOf, isShared, type SignIn } from './sessions/sign-in.ts';
import { isProvided } from './sessions/status.ts';
import { TokenAnswers } from './sessions/token-answers.ts';

/**
 * How long kubectl uses a token before it asks for another, in seconds. The API server issues no shorter-lived tokens.
 */
const CREDENTIAL_S = 600;

/** The lifetime of the ticket with which a user reaches the auth servers of other clusters to sign in there. */
const SIGN_IN_MS = 600_000;

const LOGOUT = z.object({ all: z.boolean().optional() });

export interface SignInOptions {
  readonly sessions: Sessions;
  readonly cluster: () => Promise<ClusterAccess>;
  /**
   * Issues a ticket for tunnels; undefined if the server has no certificate. A ticket without a session leads only to
   * auth servers.
   */
  readonly issueTicket: (identity: Identity, until: UnixMillis, session?: SignIn) => string | undefined;
  readonly logger: Logger;
}

/**
 * Registers the routes with which users sign in and out, and get their credentials.
 *
 * A session in a response is `{username, role, namespaces, until, grants, refused, reason, impersonation}`. Each of its
 * `grants` is `{role, namespaces, until, isElevated}`, and the top-level `role` and `namespaces` repeat the longest
 * grant. `refused` lists missing roles, each with a `message`.
 *
 * A login's `apiServer` contains the `url` and, where needed, `certificateAuthority`, `tlsServerName`, `isPublic` (use
 * the system's CAs) and `tunnel` (the `url` and `certificateAuthority` to use through a gateway).
 */
export function registerSignIn(app: FastifyInstance, { sessions, cluster, issueTicket, logger }: SignInOptions): void {
  const tokens = new TokenAnswers(sessions, logger);

  app.addHook('onRequest', async (_request, reply) => {
    reply.header('cache-control', 'no-store');
  });

  app.post(LOGIN_PATH, async (request, reply) => {
    const identity = identityOf(request);
    const session = await sessions.signIn(identity, readBody(ACCESS_REQUEST, request.body ?? {}));
    const until = endOf(session.spec);
    tokens.signedIn(requestOrigin(request), session);
    const apiServer = apiServerJson(await cluster());
    const ticket = issueTicket(identity, until, session);
    return reply
      .code(202)
      .send({ ...described(session), id: session.metadata.name, shared: isShared(session), apiServer, ticket });
  });

  app.post(`${API}/ticket`, async (request) => {
    const identity = identityOf(request);
    checkGrants(identity);
    return { ticket: issueTicket(identity, unixMillis(Date.now() + SIGN_IN_MS)) };
  });

  app.get(LOGIN_PATH, async (request) => {
    const session = await sessions.find(identityOf(request));
    return { ...described(session), ready: isProvided(session) };
  });

  app.get(`${API}/kubeconfig`, async (request, reply) => {
    const type = acceptedType(request, ['application/json', 'application/yaml']);
    if (type === undefined)
      throw new HttpError('NOT_ACCEPTABLE', 'A kubeconfig is application/json or application/yaml.');
    const session = await sessions.find(identityOf(request));
    const issued = await tokens.issue(requestOrigin(request), session);
    if (issued === undefined) return sendNotReady(reply, session);
    const document = kubeconfig(await cluster(), issued.token, impersonationOfSession(session));
    return reply.type(type).send(type === 'application/json' ? JSON.stringify(document) : stringifyYaml(document));
  });

  for (const path of ['/credential', OWN_SESSION.credential]) {
    app.post(API + path, async (request, reply) => {
      const session = await sessions.find(identityOf(request));
      const status = await tokens.issue(requestOrigin(request), session, CREDENTIAL_S);
      if (status === undefined) return sendNotReady(reply, session);
      return { apiVersion: 'client.authentication.k8s.io/v1', kind: 'ExecCredential', status };
    });
  }

  app.post(API + OWN_SESSION.end, async (request) => {
    const session = await sessions.signOut(identityOf(request)).catch((error: unknown) => {
      // A session that has already ended is not an error.
      if (error instanceof HttpError && error.code === 'NOT_SIGNED_IN') return undefined;
      throw error;
    });
    if (session !== undefined) tokens.signedOut(requestOrigin(request), session);
    return { ended: session === undefined ? 0 : 1 };
  });

  app.post(`${API}/logout`, async (request) => {
    if (LOGOUT.safeParse(request.body).data?.all === true) {
      const ended = await sessions.signOutAll(identityOf(request), (each) =>
        tokens.signedOut(requestOrigin(request), each),
      );
      return { ended: ended.length };
    }
    const session = await sessions.signOut(identityOf(request));
    tokens.signedOut(requestOrigin(request), session);
    return described(session);
  });
}

/** Responds with 202 for a session whose account is not ready yet. */
function sendNotReady(reply: FastifyReply, session: SignIn): FastifyReply {
  return reply.code(202).header('retry-after', '1').send(described(session));
}

function identityOf({ identity }: FastifyRequest): Identity {
  invariant(identity !== null, 'the route needs authentication');
  return identity;
}

function apiServerJson({ server, ca, tlsServerName, isPublic, tunnel, isTunnelOnly }: ClusterAccess): object {
  return {
    url: server,
    certificateAuthority: isPublic === true ? undefined : ca,
    tlsServerName,
    isPublic,
    tunnel: tunnel && { url: tunnel.server, certificateAuthority: tunnel.ca, sparePorts: tunnel.sparePorts },
    isTunnelOnly,
  };
}

function kubeconfig(
  { name, server, ca, tlsServerName, isPublic }: ClusterAccess,
  token: string,
  impersonation: Impersonation | undefined,
): object {
  const authority = ca === undefined || isPublic === true ? undefined : Buffer.from(ca).toString('base64');
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name, cluster: { server, 'certificate-authority-data': authority, 'tls-server-name': tlsServerName } },
    ],
    users: [{ name, user: { token, as: impersonation?.user, 'as-groups': impersonation?.groups } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
}

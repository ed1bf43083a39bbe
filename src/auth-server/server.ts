import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import type { Logger } from 'pino';
import { sharedSecret } from '../auth/browser/cookie-secret.ts';
import { authCertificateProblem } from '../auth/certificate.ts';
import { ApiServerAccess } from '../auth/cluster-access.ts';
import { IdentitySources } from '../auth/identity/identity.ts';
import { usersFileFor } from '../auth/identity/users-file.ts';
import { ImpersonationHeaders } from '../auth/impersonation/headers.ts';
import { checkAdmission } from '../auth/operator/admission.ts';
import { CreationCheck } from '../auth/operator/creation-check.ts';
import { Operator } from '../auth/operator/operator.ts';
import { HEADLAMP_PATH } from '../auth/paths.ts';
import { EffectiveSources } from '../auth/policy/effective.ts';
import { HeldDirectives } from '../auth/policy/held.ts';
import { RevokedClusters } from '../auth/policy/revoked-clusters.ts';
import { Blocks } from '../auth/sessions/blocks.ts';
import { SessionWatch } from '../auth/sessions/session-watch.ts';
import { Sessions } from '../auth/sessions/sessions.ts';
import { nameFor } from '../auth/sessions/sign-in.ts';
import { SessionStore } from '../auth/sessions/store.ts';
import type { AuthConfig } from '../config/auth.ts';
import { ReloadedFile } from '../files/reloaded-file.ts';
import { memberlistOf } from '../gateway/agent.ts';
import { Frontend } from '../gateway/headlamp/frontend.ts';
import { ClusterClient } from '../gateway/proxy/client.ts';
import { Gateway } from '../gateway/tunnel/gateway.ts';
import { authoritiesOf } from '../gateway/tunnel/remote.ts';
import { signTicket } from '../gateway/tunnel/ticket.ts';
import { CertificateSource } from '../http/middleware/certificate.ts';
import { httpConnections } from '../http/middleware/connections.ts';
import { listen } from '../http/middleware/server.ts';
import { serveByName } from '../http/middleware/server-name.ts';
import type { KubernetesAccess } from '../kubernetes/access.ts';
import { KubernetesClient } from '../kubernetes/client.ts';
import type { ServerMetrics } from '../observability/server-metrics.ts';
import { createAuthApp } from './app.ts';
import { MeshCaCheck, openPublicCertificate } from './certificates.ts';
import { openDialBack } from './dial-back.ts';
import { keepDirectives } from './directives.ts';
import { reportSignIn } from './sign-in-report.ts';

interface AuthServerOptions {
  readonly config: AuthConfig;
  readonly access: KubernetesAccess;
  readonly logger: Logger;
  readonly metrics: ServerMetrics;
  /** Problems of the process, for `/readyz`. */
  readonly warnings?: () => readonly string[];
}

/** The auth server of a cluster: its HTTP server, and the operator that provides for the sessions. */
export class AuthServer {
  /** As bound. */
  readonly address: string;
  /** Applies a changed configuration: the certificate, the CA of the mesh, the policy keys, the labels, and where users reach the API server. */
  readonly reload: (changed: AuthConfig) => void;
  /** Finishes the requests in progress. A later pass of any replica finishes what the operator has begun. */
  readonly stop: () => Promise<void>;

  private constructor({ address, reload, stop }: AuthServer) {
    this.address = address;
    this.reload = reload;
    this.stop = stop;
  }

  /** @throws {Error} with the reason in one line, if a file can not be used or the address is in use */
  static async start({ config, access, logger, metrics, warnings }: AuthServerOptions): Promise<AuthServer> {
    const ended = new AbortController();
    // More parts listen to it than Node.js allows without a warning.
    setMaxListeners(0, ended.signal);
    const api = new KubernetesClient(access, ended.signal);
    const users =
      config.usersFile === undefined
        ? undefined
        : await ReloadedFile.open(config.usersFile, usersFileFor(config.grantableRoles), logger, metrics);
    const certificate = config.tls && (await CertificateSource.open(config.tls, logger, metrics));
    if (certificate !== undefined && config.meshCa !== undefined) {
      const problem = authCertificateProblem(certificate.current.cert, config, await authoritiesOf(config));
      if (problem !== undefined) {
        logger.warn(
          { code: 'AUTH_CERTIFICATE_UNFIT', problem },
          `muster login or kubectl will fail, because the certificate ${problem}`,
        );
      }
    }
    const publicCertificate = await openPublicCertificate(config, logger, metrics);
    const frontend =
      config.headlamp === undefined
        ? undefined
        : await Frontend.open(config.headlamp, `${config.agent.basePath ?? ''}${HEADLAMP_PATH}`);
    const held = new HeldDirectives({ mesh: config.mesh, keys: config.policy.keys });
    const revoked = new RevokedClusters({ held, own: config.nodeId, metrics, logger });
    const blocks = new Blocks(held);
    const current = { ...config, revoked };

    const isReady = (): boolean => operator.isReady;
    const creation = new CreationCheck({ api, settings: config, isReady, logger, ended: ended.signal });
    const store = new SessionStore(creation.observedApi);
    const sessions: Sessions = new Sessions(
      store,
      () => operator.wake(),
      config,
      () => operator.canImpersonate,
      () => operator.obstacle,
    );
    const ofProcess = { config, held, logger, ended: ended.signal };
    const effective = await EffectiveSources.open({ ...ofProcess, usersFile: users, sessions });
    const sources = new IdentitySources(effective, blocks);
    const operator = new Operator({
      store,
      sources,
      settings: config,
      logger,
      admission: async () => checkAdmission(api, config),
      directives: () => (held.isLoaded ? held.current.checksum : undefined),
    });
    const watch = new SessionWatch(store, sources);
    for (const rules of [effective, blocks]) {
      rules.onChange(() => {
        operator.wake();
        void watch.check();
      });
    }
    const apiServer = new ApiServerAccess(current, access, ended.signal);
    const fetchMemberlist = memberlistOf(config.agent, ended.signal);
    const tunnelled = new Map<string, string>();
    const connections = httpConnections(logger);
    const serve = (socket: Socket): unknown => app.server.emit('connection', socket);
    const shared = { config: current, fetchMemberlist, connections, metrics, logger };
    const dialBack = openDialBack({ ...shared, certificate, serve, ended: ended.signal });
    const directives = keepDirectives({
      ...ofProcess,
      api,
      certificate: () => (config.meshCa === undefined ? undefined : certificate?.current),
      policy: effective,
      operator,
    });
    const paths = { config: current, fetchMemberlist, certificate: () => certificate?.current, relay: dialBack.relay };
    const allWarnings = (): readonly string[] => [
      ...[
        creation,
        directives,
        operator,
        users,
        effective,
        revoked,
        certificate,
        publicCertificate?.source,
        dialBack.links,
      ].flatMap((part) => part?.warnings ?? []),
      ...(warnings?.() ?? []),
    ];
    const app = createAuthApp({
      api,
      sources,
      server: current,
      policy: {
        held,
        issueTicket: (holder) => certificate && signTicket({ ...holder, session: null }, certificate.current),
      },
      sessions,
      cluster: async () => apiServer.describe(),
      issueTicket: ({ source, subject, username }, until, signIn) => {
        const session = signIn === undefined ? null : { name: signIn.metadata.name, uid: signIn.metadata.uid };
        const ticket = { person: nameFor(source, subject), username, until, session };
        return certificate && signTicket(ticket, certificate.current);
      },
      secret: await sharedSecret(certificate, access),
      isReady: () => operator.isReady && held.isLoaded,
      obstacle: () => operator.obstacle,
      warnings: allWarnings,
      agent: config.agent,
      clusters: new ClusterClient({
        ...paths,
        access,
        watch,
        impersonation: config.impersonation && new ImpersonationHeaders(api),
      }),
      tunnelled,
      provider: () => effective.pageProvider,
      oidc: () => effective.provider,
      frontend,
      connections,
      certificate: certificate?.current,
      metrics,
      logger,
    });
    const gateway = new Gateway(app.server, {
      ...paths,
      targets: () => apiServer.tunnelTargets,
      apiServer: access.server,
      proxy: access.proxy,
      tunnelled,
      watch,
      blocks,
      connections,
      metrics,
      logger,
    });
    gateway.listen();
    app.addHook('onClose', async () => gateway.close());
    if (publicCertificate !== undefined)
      serveByName(app.server as never, publicCertificate.name, publicCertificate.source);
    const address = await listen(app, config.bind);
    certificate?.serve(app.server as never);
    operator.wake();
    creation.start();
    dialBack.start();
    directives.start();
    reportSignIn({
      ...ofProcess,
      isSigned: config.meshCa !== undefined,
      certificate: () => certificate?.current,
      obstacle: () =>
        operator.cause ??
        (held.isLoaded ? undefined : (directives.warnings[0] ?? 'it has not read the stored directives yet')) ??
        revoked.warnings[0] ??
        creation.warnings[0] ??
        dialBack.links?.warnings[0] ??
        effective.obstacle,
      warnings: allWarnings,
    });
    const meshCa = new MeshCaCheck(config.meshCa, logger);
    return new AuthServer({
      address,
      stop: async () => {
        await dialBack.stop(async () => app.close());
        await directives.stop();
        const stopped = operator.stop();
        users?.close();
        meshCa.close();
        certificate?.close();
        publicCertificate?.source.close();
        ended.abort();
        await stopped;
      },
      reload: (changed) => {
        Object.assign(current, changed);
        effective.setLabels(changed.labels);
        meshCa.configure(changed.meshCa);
        held.setKeys(changed.policy.keys);
        if (changed.tls !== undefined) void certificate?.configure(changed.tls);
        if (changed.publicTls !== undefined) void publicCertificate?.source.configure(changed.publicTls);
      },
    });
  }
}

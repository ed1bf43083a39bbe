import { setMaxListeners } from 'node:events';
import type { Logger } from 'pino';
import { httpConnections } from '../../http/middleware/connections.ts';
import { listen } from '../../http/middleware/server.ts';
import type { AuthConfig } from '../../platform/config/auth.ts';
import { openCredentialFile } from '../../platform/files/credential-file.ts';
import type { KubernetesAccess } from '../../platform/kubernetes/access.ts';
import { KubernetesClient } from '../../platform/kubernetes/client.ts';
import type { ServerMetrics } from '../../platform/observability/server-metrics.ts';
import { usersFileFor } from '../auth/identity/users-file.ts';
import { HeldDirectives } from '../auth/policy/held.ts';
import { RevokedClusters } from '../auth/policy/revoked-clusters.ts';
import { memberlistOf } from '../gateway/agent.ts';
import { Frontend } from '../gateway/headlamp/frontend.ts';
import { HEADLAMP_PATH } from '../protocol/paths.ts';
import { MeshCaCheck, openMeshCertificate, openPublicCertificate } from './certificates.ts';
import { openDialBack } from './dial-back.ts';
import { keepDirectives } from './directives.ts';
import { signInHealth } from './health.ts';
import { openHttp } from './http.ts';
import { keepAddresses } from './known-addresses.ts';
import { serveByName } from './server-name.ts';
import { openSignIn } from './sign-in.ts';

interface AuthServerOptions {
  readonly config: AuthConfig;
  readonly access: KubernetesAccess;
  readonly logger: Logger;
  readonly metrics: ServerMetrics;
  /** Problems of the process, for `/readyz`. */
  readonly warnings?: () => readonly string[];
}

/** The auth server of a cluster: its HTTP server, and the operator that creates and deletes the objects of sessions. */
export class AuthServer {
  /** The address that the HTTP server is bound to. */
  readonly address: string;
  /**
   * Applies the configuration that `RunningConfig` has reloaded, in which only reloadable settings differ from those at
   * the start.
   */
  readonly reload: (changed: AuthConfig) => void;
  /**
   * Stops the server after the requests in progress. Any replica finishes the operator's unfinished work in a later
   * pass.
   */
  readonly stop: () => Promise<void>;

  private constructor({ address, reload, stop }: AuthServer) {
    this.address = address;
    this.reload = reload;
    this.stop = stop;
  }

  /** @throws {Error} with the reason in one line, if a file cannot be used or the address is in use */
  static async start({ config, access, logger, metrics, warnings }: AuthServerOptions): Promise<AuthServer> {
    const end = new AbortController();
    const ended = end.signal;
    // Lift the limit, because more parts listen to this signal than Node.js allows without a warning.
    setMaxListeners(0, ended);
    const api = new KubernetesClient(access, ended);
    const { usersFile, certificate, publicCertificate, frontend } = await openFiles(config, logger, metrics);
    const held = new HeldDirectives({ mesh: config.mesh, keys: config.policy.keys });
    const revoked = new RevokedClusters({ held, own: config.nodeId, metrics, logger });
    const current = { ...config, revoked };
    const fetchMemberlist = memberlistOf(config.agent, ended);
    const connections = httpConnections(logger);
    const context = {
      config: current,
      held,
      access,
      api,
      certificate,
      fetchMemberlist,
      connections,
      metrics,
      logger,
      ended,
    };

    const signIn = await openSignIn(context, usersFile);
    const { creation, effective, operator } = signIn;
    const dialBack = openDialBack(context, (event, socket) => void app.server.emit(event, socket));
    const directives = keepDirectives(context, signIn);
    const ofSignIn = [creation, directives, operator, usersFile, effective, revoked];
    const parts = [...ofSignIn, certificate, publicCertificate?.source, dialBack.links];
    const allWarnings = () => [...parts.flatMap((part) => part?.warnings ?? []), ...(warnings?.() ?? [])];
    const { problems, startReports } = signInHealth(context, signIn, directives, dialBack, allWarnings);
    const { app } = await openHttp({
      ...context,
      signIn,
      frontend,
      relay: dialBack.relay,
      links: dialBack.links,
      problems,
    });
    if (publicCertificate !== undefined)
      serveByName(app.server as never, publicCertificate.name, publicCertificate.source);
    const address = await listen(app, config.bind);
    certificate?.serve(app.server as never);
    operator.wake();
    creation.start();
    dialBack.start();
    directives.start();
    startReports();
    keepAddresses(context);
    const meshCa = new MeshCaCheck(config.meshCa, logger);
    return new AuthServer({
      address,
      stop: async () => {
        await dialBack.stop(async () => app.close());
        await directives.stop();
        const stopped = operator.stop();
        usersFile?.close();
        meshCa.close();
        certificate?.close();
        publicCertificate?.source.close();
        end.abort();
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

/** Opens the files that the configuration names. */
async function openFiles(config: AuthConfig, logger: Logger, metrics: ServerMetrics) {
  const { usersFile, grantableRoles, headlamp, agent } = config;
  return {
    usersFile:
      usersFile === undefined
        ? undefined
        : await openCredentialFile(usersFile, usersFileFor(grantableRoles), logger, metrics),
    certificate: await openMeshCertificate(config, logger, metrics),
    publicCertificate: await openPublicCertificate(config, logger, metrics),
    frontend:
      headlamp === undefined ? undefined : await Frontend.open(headlamp, `${agent.basePath ?? ''}${HEADLAMP_PATH}`),
  };
}

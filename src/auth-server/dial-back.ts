import type { Socket } from 'node:net';
import type { Logger } from 'pino';
import { MAX_RELAYS } from '../base/metadata.ts';
import type { AuthConfig } from '../config/auth.ts';
import type { FetchMemberlist } from '../gateway/agent.ts';
import { TunnelRelay } from '../gateway/dial-back/relay.ts';
import { RelayLinks } from '../gateway/dial-back/relay-links.ts';
import type { CertificateSource } from '../http/middleware/certificate.ts';
import type { Connections } from '../net/connections.ts';
import type { ServerMetrics } from '../observability/server-metrics.ts';
import { TUNNEL_REPORT } from '../security/reports.ts';
import { ReportSender } from './report-sender.ts';

/** How long requests over dial-backs may take at a shutdown. */
const DRAIN_MS = 3_000;

interface DialBackOptions {
  /** It is read for each connection, because a reload may change it. */
  readonly config: Pick<
    AuthConfig,
    'mesh' | 'nodeId' | 'meshCa' | 'meshProxy' | 'outbound' | 'relays' | 'isRelay' | 'agent'
  >;
  readonly certificate: Pick<CertificateSource, 'current' | 'onReload'> | undefined;
  readonly fetchMemberlist: FetchMemberlist;
  /** Gives a connection to the HTTP server. */
  readonly serve: (socket: Socket) => void;
  readonly connections: Connections;
  readonly metrics: ServerMetrics;
  readonly logger: Logger;
  readonly ended: AbortSignal;
}

interface DialBack {
  /** Present if the auth server relays tunnels. */
  readonly relay: TunnelRelay | undefined;
  /** Present if the cluster is outbound. */
  readonly links: RelayLinks | undefined;
  /** Call it when the HTTP server listens. */
  readonly start: () => void;
  /** @param closeServer finishes the requests in progress */
  readonly stop: (closeServer: () => Promise<unknown>) => Promise<void>;
}

/** Wires the part that an auth server has in dial-back, and reports it to its agent. */
export function openDialBack(options: DialBackOptions): DialBack {
  const { config, certificate } = options;
  const report = new ReportSender(
    TUNNEL_REPORT,
    { ...options, certificate: () => certificate?.current },
    { relaysTunnels: false, tunnelRelays: [] },
  );
  const relay = config.isRelay ? new TunnelRelay(options) : undefined;
  /** The HTTP server does not wait for connections that it has not accepted itself. */
  const dialledBack = new Map<Socket, Promise<unknown>>();
  const serve = (socket: Socket): void => {
    if (socket.destroyed) return;
    dialledBack.set(socket, new Promise((closed) => socket.once('close', closed)));
    socket.once('close', () => dialledBack.delete(socket));
    options.serve(socket);
  };
  const links =
    config.outbound && certificate !== undefined
      ? new RelayLinks({
          ...options,
          certificate: () => certificate.current,
          serve,
          changed: (ids) => report.set({ relaysTunnels: false, tunnelRelays: ids.slice(0, MAX_RELAYS).toSorted() }),
        })
      : undefined;
  certificate?.onReload(() => links?.reopen());
  return {
    relay,
    links,
    start: () => {
      links?.start();
      if (relay !== undefined) report.set({ relaysTunnels: true, tunnelRelays: [] });
    },
    stop: async (closeServer) => {
      links?.close();
      relay?.close();
      await closeServer();
      const overdue = setTimeout(() => {
        for (const socket of dialledBack.keys()) socket.destroy();
      }, DRAIN_MS);
      await Promise.all(dialledBack.values());
      clearTimeout(overdue);
    },
  };
}

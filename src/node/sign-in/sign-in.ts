import { systemClock } from '../../driver/clock.ts';
import type { AuthServerPort, ReportReceiver } from '../../http/api/control/auth-server-routes.ts';
import type { MusterNode } from '../muster-node.ts';
import { AuthServerMonitor } from './auth-server/monitor.ts';
import { joinKnownAddresses } from './known-addresses.ts';
import { AgentPolicy, type AgentPolicyOptions } from './policy.ts';
import { publishTunnels } from './tunnels.ts';

interface AgentSignIn {
  readonly port: AuthServerPort;
  readonly reports: readonly ReportReceiver[];
  /** Starts monitoring the auth server. Call it when the node is ready. */
  readonly start: () => void;
  readonly reload: () => void;
  readonly stop: () => void;
}

/**
 * Builds the agent's part in sign-in, which feeds directives to the cluster's auth server and publishes what that
 * server reports. It is needed even without an auth server, because it also publishes which directives the agent holds.
 */
export function openAgentSignIn(
  node: MusterNode,
  options: Pick<AgentPolicyOptions, 'config' | 'current' | 'metrics' | 'logger'>,
): AgentSignIn {
  const { driver, directives, tls, signing } = node;
  const shared = { ...options, driver, meshCa: () => options.current().gossip.tls.ca, now: () => systemClock().wall };
  const tunnels = publishTunnels(shared);
  const known = joinKnownAddresses({ ...shared, node, verifier: signing?.verifier });
  const policy = new AgentPolicy({ ...shared, directives, tls, known });
  const authServer = new AuthServerMonitor(shared);
  return {
    port: policy.port,
    reports: [tunnels, known, authServer.reports, policy.reports],
    start: () => {
      authServer.start();
      policy.start();
    },
    reload: () => policy.update(),
    stop: () => {
      authServer.stop();
      tunnels.stop();
      policy.stop();
    },
  };
}

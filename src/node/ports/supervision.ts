import type { Supervision } from '../../http/supervision.ts';
import type { MembershipPort } from '../../memberlist/port/port.ts';
import { readinessOf } from '../../memberlist/port/readiness.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import { isSupervised } from '../../platform/process/supervision.ts';
import type { RenewedCertificateKeeper } from '../../state/renewed-certificate/keeper.ts';
import type { AgentMessage, Binds, Reports, SupervisorMessage } from '../supervisor/messages.ts';

/** The agent's side of the channel to its supervisor; undefined if it has none. */
export function supervisionOf(
  certificateKeeper: RenewedCertificateKeeper | undefined,
  port: MembershipPort,
  metrics: Metrics,
): Supervision | undefined {
  if (!isSupervised()) return undefined;
  let isListening = false;
  let isLinked = false;
  const reportOf = async (name: keyof Reports): Promise<Reports[keyof Reports] | undefined> => {
    if (!isListening) return undefined;
    if (name === 'metrics') return { contentType: metrics.registry.contentType, text: await metrics.scrape() };
    isLinked ||= port.status().hasSynced !== false;
    return { readiness: readinessOf(port), isLinked };
  };
  const respond = async (name: keyof Reports): Promise<void> =>
    send({ type: 'report', name, report: await reportOf(name).catch(() => undefined) });
  const handover = async (binds: Binds): Promise<string | undefined> =>
    new Promise((resolve, reject) => {
      const abandon = (): void => reject(new Error('the supervisor has ended'));
      if (!process.connected) abandon();
      process.once('disconnect', abandon).on('message', (message: SupervisorMessage) => {
        if (message.type === 'request') void respond(message.name);
        else if (message.metrics.ok) resolve(message.metrics.value);
        else reject(new Error(message.metrics.error));
      });
      // Let the IPC channel keep the process alive during the handover, because an outbound agent has no other open
      // handle yet.
      process.channel?.ref();
      send({ type: 'binds', binds });
    });
  return {
    outage: () => certificateKeeper?.expiry,
    takeOver: async (binds, listen) => {
      const metricsAddress = await handover(binds).finally(() => process.channel?.unref());
      const httpAddress = await listen();
      isListening = true;
      return { httpAddress, ...(metricsAddress === undefined ? {} : { metricsAddress }) };
    },
  };
}

/**
 * Sends a message to the supervisor. The empty callback ignores the error of a closed channel, in which case the agent
 * is already stopping.
 */
function send(message: AgentMessage): void {
  process.send?.(message, () => undefined);
}

import { setTimeout as delay } from 'node:timers/promises';
import { toApiMessage } from '../../base/metadata.ts';
import { FEED_WAIT_MS } from '../../directives/feed.ts';
import { given } from '../../platform/config/read.ts';
import { POLICY_REPORT } from '../../platform/security/reports.ts';
import { AgentSync } from '../auth/policy/agent-sync.ts';
import { AgentWatch } from '../auth/policy/agent-watch.ts';
import { recordDirectives } from '../auth/policy/directive-records.ts';
import { DirectiveStorage } from '../auth/policy/storage.ts';
import { agentClient } from '../gateway/agent.ts';
import type { ServerContext } from './context.ts';
import { ClusterRenewedCertificates } from './renewed-certificates.ts';
import { ReportSender } from './report-sender.ts';
import type { SignInParts } from './sign-in.ts';

/** How long the last write and the last report may take at a shutdown. */
const STOP_MS = 1_000;
const AGENT_TIMEOUT_MS = 5_000;

export interface KeptDirectives {
  /**
   * Starts storing and syncing directives. Call it once all parts that enforce directives have registered their
   * listeners.
   */
  readonly start: () => void;
  /** The warnings for `/readyz`. */
  readonly warnings: readonly string[];
  /** The entry of `warnings` which says that peers refuse this cluster's agent as revoked. */
  readonly revocation: string | undefined;
  /** The entry of `warnings` which says that the auth server's certificate has expired. */
  readonly expiry: string | undefined;
  /** Finishes the last write and the last report. Call it before `ended` aborts. */
  readonly stop: () => Promise<void>;
}

/**
 * Stores an auth server's directives in its cluster, syncs them with its agent, and reports to the agent what is
 * enforced.
 */
export function keepDirectives(context: ServerContext, { effective: policy, operator }: SignInParts): KeptDirectives {
  const { held, config, certificate, logger, ended } = context;
  const renewedCertificates =
    certificate && config.meshCa !== undefined ? new ClusterRenewedCertificates(context, certificate) : undefined;
  const hasKeys = (): boolean => held.trust.keys.length > 0;
  let hasStopped = false;
  let enforced: string | undefined;
  const report = new ReportSender(POLICY_REPORT, context);
  const problems = (): readonly string[] => {
    const { undeleted } = operator.enforcement;
    return [
      undeleted && `access that has ended may still work, because a deletion fails: ${undeleted}`,
      ...(hasKeys() ? [storage.problem, sync.problem, agent.problem] : []),
    ].filter((problem) => problem !== undefined);
  };

  const review = (): void => {
    // If the cluster cannot store directives, the agent is their only source, so they count as loaded once it has sent
    // all.
    if (storage.lacksRights && sync.hasAll) held.markLoaded();
    const { checksum, unread } = operator.enforcement;
    // Report a checksum only once its directives are enforced and stored and the labels agree. Commands say "In force"
    // as soon as they see it.
    if (checksum === storage.stored && agent.difference === undefined) enforced = checksum;
    // Keep the wording of these causes the same in all releases, because pods compare the text in their shared record.
    const cause = policy.problem ?? problems()[0] ?? (unread && `no session can be ended: ${unread}`);
    const state = given({ enforced, problem: cause && toApiMessage(cause) });
    report.set(hasKeys() ? { ...state, ...(hasStopped ? { hasStopped } : {}) } : undefined);
  };
  const storage = new DirectiveStorage({ ...context, former: policy, passed: review });
  const sync = new AgentSync({
    ...context,
    send: agentClient(config.agent, ended, FEED_WAIT_MS + 5_000),
    polled: (isNewAgent) => {
      review();
      if (!isNewAgent) return;
      report.renew();
      renewedCertificates?.wake();
      void agent.look();
    },
  });
  const send = agentClient(config.agent, ended, AGENT_TIMEOUT_MS);
  const agent = new AgentWatch({ own: config.nodeId, send, policy, hasKeys, polled: review, logger, ended });
  const writeWaitingRecords = recordDirectives(held, logger);
  const wake = (): void => {
    storage.wake();
    sync.wake();
  };
  return {
    start: () => {
      held.onChange(wake);
      operator.onPass(review);
      // Report again at once with a reloaded certificate, because `muster renew` waits for a report signed with the
      // renewed one.
      certificate?.onReload(() => report.renew());
      renewedCertificates?.start();
      wake();
      void agent.follow();
    },
    get warnings() {
      return [agent.revocation, ...problems(), renewedCertificates?.expiry].filter((warning) => warning !== undefined);
    },
    get revocation() {
      return agent.revocation;
    },
    get expiry() {
      return renewedCertificates?.expiry;
    },
    stop: async () => {
      hasStopped = true;
      writeWaitingRecords();
      review();
      await Promise.race([Promise.all([storage.stop(), report.sent]), delay(STOP_MS, undefined, { ref: false })]);
    },
  };
}

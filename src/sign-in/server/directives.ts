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
import { ClusterExtensions } from './extensions.ts';
import { ReportSender } from './report-sender.ts';
import type { SignInParts } from './sign-in.ts';

/** How long the last write and the last report may take at a shutdown. */
const STOP_MS = 1_000;
const AGENT_TIMEOUT_MS = 5_000;

export interface KeptDirectives {
  /** Call it when everything that enforces directives listens to their changes. */
  readonly start: () => void;
  /** The warnings for `/readyz`. */
  readonly warnings: readonly string[];
  /** The warning among them that peers refuse the agent of this cluster as revoked. */
  readonly revocation: string | undefined;
  /** The warning among them that the certificate of the auth server has expired. */
  readonly expiry: string | undefined;
  /** Call it before `ended` aborts. */
  readonly stop: () => Promise<void>;
}

/** Wires the directives of an auth server to its cluster and its agent, and reports what it enforces. */
export function keepDirectives(context: ServerContext, { effective: policy, operator }: SignInParts): KeptDirectives {
  const { held, config, certificate, logger, ended } = context;
  const extensions =
    certificate && config.meshCa !== undefined ? new ClusterExtensions(context, certificate) : undefined;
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
    // The agent and its peers are then the only source.
    if (storage.lacksRights && sync.hasAll) held.markLoaded();
    const { checksum, unread } = operator.enforcement;
    // Commands say "In force" as soon as they see the checksum, so it waits until no problem can follow.
    if (checksum === storage.stored && agent.difference === undefined) enforced = checksum;
    // Pods compare this text in their shared record, so all releases must word it alike.
    const cause = policy.problem ?? problems()[0] ?? (unread && `no session can be ended: ${unread}`);
    const state = given({ enforced, problem: cause && toApiMessage(cause) });
    report.set(hasKeys() ? { ...state, matchesAliases: true, ...(hasStopped ? { hasStopped } : {}) } : undefined);
  };
  const storage = new DirectiveStorage({ ...context, former: policy, passed: review });
  const sync = new AgentSync({
    ...context,
    send: agentClient(config.agent, ended, FEED_WAIT_MS + 5_000),
    polled: (isNewAgent) => {
      review();
      if (!isNewAgent) return;
      report.renew();
      extensions?.wake();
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
      // `muster renew` waits for a report with the extension.
      certificate?.onReload(() => report.renew());
      extensions?.start();
      wake();
      void agent.follow();
    },
    get warnings() {
      return [agent.revocation, ...problems(), extensions?.expiry].filter((warning) => warning !== undefined);
    },
    get revocation() {
      return agent.revocation;
    },
    get expiry() {
      return extensions?.expiry;
    },
    stop: async () => {
      hasStopped = true;
      writeWaitingRecords();
      review();
      await Promise.race([Promise.all([storage.stop(), report.sent]), delay(STOP_MS, undefined, { ref: false })]);
    },
  };
}

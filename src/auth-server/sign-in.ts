import type { Logger } from 'pino';
import { IdentitySources } from '../auth/identity/identity.ts';
import { checkAdmission } from '../auth/operator/admission.ts';
import { CreationCheck } from '../auth/operator/creation-check.ts';
import { Operator } from '../auth/operator/operator.ts';
import { EffectiveSources } from '../auth/policy/effective.ts';
import { HeldDirectives } from '../auth/policy/held.ts';
import { RevokedClusters } from '../auth/policy/revoked-clusters.ts';
import { Blocks } from '../auth/sessions/blocks.ts';
import { SessionWatch } from '../auth/sessions/session-watch.ts';
import { Sessions } from '../auth/sessions/sessions.ts';
import { SessionStore } from '../auth/sessions/store.ts';
import { toApiMessage } from '../base/metadata.ts';
import type { AuthConfig } from '../config/auth.ts';
import type { KubernetesApi } from '../kubernetes/client.ts';
import type { ServerMetrics } from '../observability/server-metrics.ts';
import { SIGN_IN_REPORT } from '../security/reports.ts';
import { type ReportOptions, ReportSender } from './report-sender.ts';

/** The time between two checks whether people can sign in. Only a change is reported before the lease is due. */
const REVIEW_MS = 1_000;

interface SignInOptions {
  readonly config: AuthConfig;
  readonly api: KubernetesApi;
  readonly usersFile: Parameters<typeof EffectiveSources.open>[0]['usersFile'];
  readonly logger: Logger;
  readonly metrics: ServerMetrics;
  readonly ended: AbortSignal;
}

export type SignInParts = Awaited<ReturnType<typeof openSignIn>>;

/** Wires the parts that decide who may sign in, and that keep the sessions in the cluster in line with those rules. */
export async function openSignIn({ config, api, usersFile, logger, metrics, ended }: SignInOptions) {
  const held = new HeldDirectives({ mesh: config.mesh, keys: config.policy.keys });
  const revoked = new RevokedClusters({ held, own: config.nodeId, metrics, logger });
  const blocks = new Blocks(held);
  const isReady = (): boolean => operator.isReady;
  const creation = new CreationCheck({ api, settings: config, isReady, logger, ended });
  const store = new SessionStore(creation.observedApi);
  const sessions: Sessions = new Sessions(
    store,
    () => operator.wake(),
    config,
    () => operator.canImpersonate,
    () => operator.obstacle,
  );
  const effective = await EffectiveSources.open({ config, held, logger, ended, usersFile, sessions });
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
  return { held, revoked, blocks, creation, sessions, effective, sources, operator, watch };
}

/**
 * Reports to the agent of this cluster whether people can sign in, until `ended` aborts. Call it when the HTTP server listens. All members
 * can read the cause, or else the first warning.
 *
 * @param failure why people can not sign in; undefined if they can
 * @param warnings problems that do not keep people from signing in
 */
export function reportSignIn(
  options: ReportOptions,
  failure: () => string | undefined,
  warnings: () => readonly string[],
): void {
  const report = new ReportSender(SIGN_IN_REPORT, options);
  const review = (): void => {
    const cause = failure();
    const message = toApiMessage(cause ?? warnings()[0] ?? '');
    report.set({ status: cause === undefined ? 'READY' : 'NOT_READY', message });
  };
  const timer = setInterval(review, REVIEW_MS).unref();
  options.ended.addEventListener('abort', () => clearInterval(timer), { once: true });
  review();
}

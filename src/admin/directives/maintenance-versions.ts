/**
 * Finds and replaces the latest maintenance of a cluster, also if a wrong clock has dated it in the future. Only the
 * agents whose own clock was wrong hold such a version, and only they accept its successor before that date.
 */

import { HOUR_MS } from '../../base/duration.ts';
import { err } from '../../base/result.ts';
import { MAINTENANCE } from '../../directives/maintenance.ts';
import { signDirective } from '../../directives/signature.ts';
import { dateTime } from '../../memberlist/verdict/local-time.ts';
import { type Directive, VERSION_STEP } from '../../store/directive.ts';
import type { Directives } from '../../store/directive-set.ts';
import { askBriefly } from './ask-all.ts';
import { catchUp } from './catch-up.ts';
import type { PolicyContext } from './context.ts';
import { askToSend, type Draft, isKnownKey, type Outcome, publish } from './publish.ts';

/** How far a version may be ahead of the clock before agents with certificates refuse it. */
const MAX_LEAD_MS = HOUR_MS;

export interface MaintenanceContext extends PolicyContext {
  /** The directives of the command's own server. `directives` also has what other clusters have shown. */
  readonly served: Directives;
}

/** Asks the clusters for the latest maintenance of `id`, and warns if it is dated in the future. */
export async function catchUpOnMaintenance(opened: PolicyContext, id: string): Promise<MaintenanceContext> {
  const context = await catchUp(opened, MAINTENANCE, id);
  const future = futureMaintenance(context, id);
  if (future !== undefined) {
    const date = dateTime(new Date(future.version));
    context.warn(
      `warning: a maintenance of ${id} was signed with a clock that was ahead. Until ${date}, some clusters refuse or ignore these commands for ${id}, and only serviceMaintenance in its overrides is reliable`,
    );
  }
  return { ...context, served: opened.directives };
}

/**
 * Signs and sends a start or an end without a question. If only other clusters hold a version from the future, the
 * server would refuse its successor. So they get the successor directly, and the rest of the mesh gets a present one.
 *
 * @throws {ExplainedError} like {@link publish}
 */
export async function publishMaintenance(opened: MaintenanceContext, draft: Draft): Promise<Outcome> {
  const context = { ...opened, isConfirmed: true };
  const future = futureMaintenance(context, draft.name);
  const isElsewhere = future !== undefined && future !== context.served.get(MAINTENANCE, draft.name);
  if (!isElsewhere || !isKnownKey(context, future.signer)) return publish(context, draft, '');
  await askToSend(context, '');
  const successor = signDirective({ ...draft, version: future.version + VERSION_STEP }, context.mesh, context.key);
  context.sent.push(successor);
  await askBriefly(context, async (server) => {
    const sent = await server.sendDirectives([successor]);
    return sent.ok ? sent : err(sent.error.message);
  });
  return publish({ ...context, directives: context.served }, draft, '');
}

function futureMaintenance({ directives, clock }: PolicyContext, id: string): Directive | undefined {
  const directive = directives.get(MAINTENANCE, id);
  return directive !== undefined && directive.version > clock.version() + MAX_LEAD_MS ? directive : undefined;
}

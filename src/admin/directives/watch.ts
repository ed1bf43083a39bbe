/** Polls the memberlist until the clusters report the same directives as the server holds. */

import { backoff } from '../../base/backoff.ts';
import { counted, ExplainedError } from '../../base/text.ts';
import { publicKeyOf } from '../../platform/security/user-key.ts';
import { pause } from '../../platform/timers/pause.ts';
import type { ListedMember } from '../../remote/agent-api.ts';
import type { Directives } from '../../store/directive-set.ts';
import type { PolicyContext } from './context.ts';
import { type ClusterCoverage, coverageOf } from './coverage.ts';
import { verified } from './open-server.ts';

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 1_000;
/**
 * How long confirmations may keep extending the timeout. Without a limit, a server could prolong the wait for ever by
 * making up new clusters.
 */
const LONGEST_WAIT_MS = 1_800_000;

interface Deadline {
  /** Returns the time that is left, in milliseconds. */
  readonly left: () => number;
  /**
   * Records progress, such as `prod holds`, which restarts the timeout unless the user has set one. Only the first call
   * with each text counts.
   */
  readonly confirm: (step: string) => void;
}

/** @param moved called whenever a confirmation starts the timeout again */
export function deadlineFor(
  { timeout, isPatient }: Pick<PolicyContext, 'timeout' | 'isPatient'>,
  moved?: () => void,
): Deadline {
  const start = performance.now();
  const steps = new Set<string>();
  let end = start + timeout;
  const confirm = (step: string): void => {
    if (!isPatient || steps.has(step) || performance.now() > start + LONGEST_WAIT_MS) return;
    steps.add(step);
    end = performance.now() + timeout;
    moved?.();
  };
  return { left: () => end - performance.now(), confirm };
}

export interface View {
  readonly directives: Directives;
  readonly members: readonly ListedMember[];
  readonly clusters: readonly ClusterCoverage[];
}

/** @throws {ExplainedError} */
export async function readDirectives(context: PolicyContext): Promise<Directives> {
  const held = await context.server.held();
  if (!held.ok) throw new ExplainedError(`${context.id} does not show its signed entries: ${held.error}`);
  return verified(held.value.directives, context, context, context.directives);
}

/**
 * Polls the server's memberlist until `isDone` returns true or the deadline passes.
 *
 * @param first the directives that the server holds now. Sets that it holds later count as current too, because other
 *   commands may run meanwhile.
 * @returns the last view
 * @throws {ExplainedError} if the server does not respond at the end
 */
export async function watch(
  context: PolicyContext,
  first: Directives,
  deadline: Deadline,
  isDone: (view: View) => boolean | Promise<boolean>,
): Promise<View> {
  let line = '';
  const judge = async (view: View): Promise<boolean> => {
    line = waitingLine(view.clusters.filter(({ state }) => state === 'current').length, view.clusters.length);
    return isDone(view);
  };
  const { whyIncomplete, ...view } = await context.withProgress(
    () => line,
    async () => pollViews(context, first, deadline, judge),
  );
  if (whyIncomplete !== undefined) context.notice(`${context.id}: ${whyIncomplete}`);
  return view;
}

export function waitingLine(confirmed: number, all: number): string {
  return `Waiting: confirmed by ${confirmed} of ${counted(all, 'cluster')}`;
}

async function pollViews(
  context: PolicyContext,
  first: Directives,
  deadline: Deadline,
  isDone: (view: View) => Promise<boolean>,
): Promise<View & { readonly whyIncomplete: string | undefined }> {
  const checksums = new Set([first.checksum]);
  const expected = {
    checksums,
    key: publicKeyOf(context.key),
    invited: context.invited.map(({ id }) => id),
    named: context.admins?.map(({ publicKey }) => publicKey),
  };
  let directives = first;
  for (let looks = 1; ; looks += 1) {
    const list = await context.server.memberlist();
    if (list.ok) {
      const { members, whyIncomplete } = list.value;
      const own = members.find(({ id }) => id === context.id)?.state.policy?.held;
      if (own !== undefined && !checksums.has(own)) {
        directives = await readDirectives(context).catch(() => directives);
        checksums.add(directives.checksum);
      }
      const view = {
        directives,
        members,
        clusters: coverageOf(members, { ...expected, directives }),
      };
      for (const { id, state } of members) if (checksums.has(state.policy?.held ?? '')) deadline.confirm(`${id} holds`);
      for (const { id, state } of view.clusters) if (state === 'current') deadline.confirm(`${id} enforces`);
      // Keep polling while the server is still joining and has peers, because it will soon list all members. A server
      // without peers may never finish joining.
      const isGrowing = whyIncomplete !== undefined && members.length > 1;
      if (((await isDone(view)) && !isGrowing) || deadline.left() <= 0) return { ...view, whyIncomplete };
    } else if (deadline.left() <= 0) {
      throw new ExplainedError(`${context.id} does not list the clusters: ${list.error.message}`);
    }
    await pause(Math.min(backoff(looks, FIRST_PAUSE_MS, LONGEST_PAUSE_MS), deadline.left()), context.ended);
  }
}

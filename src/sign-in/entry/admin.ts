/**
 * The entry for the commands that administer sign-in: policies, blocks and the lists of sessions. A policy can be
 * checked without a mesh, so the other operations load their code when they are called.
 */

import type { Directives } from '../../store/directive-set.ts';
import type * as Apply from '../admin/apply.ts';
import type * as Block from '../admin/block.ts';
import type * as Explain from '../admin/explain.ts';
import type * as Lists from '../admin/session-lists.ts';
import type * as Unblock from '../admin/unblock.ts';
import type { Place } from '../auth/policy/file-scope.ts';

export { firstUserFiles } from '../admin/first-user.ts';
export { isSessionOf } from '../admin/printed-names.ts';
export type { ClusterFilter, SessionLists } from '../admin/session-lists.ts';
export type { ExplainedGrant, Explanation, Person } from '../auth/policy/explain.ts';
export { type Policy, parsePolicy, policySizeProblem } from '../auth/policy/file.ts';
export type { Place } from '../auth/policy/file-scope.ts';
export { needsGrantableRoles, policyWarnings } from '../auth/policy/file-warnings.ts';
export type { ListedSession } from '../protocol/listing.ts';

export const applyPolicy: typeof Apply.applyPolicy = async (...given) =>
  (await import('../admin/apply.ts')).applyPolicy(...given);

export const blockUser: typeof Block.blockUser = async (...given) =>
  (await import('../admin/block.ts')).blockUser(...given);

export const unblockUser: typeof Unblock.unblockUser = async (...given) =>
  (await import('../admin/unblock.ts')).unblockUser(...given);

export const listSessions: typeof Lists.listSessions = async (...given) =>
  (await import('../admin/session-lists.ts')).listSessions(...given);

export const listWithLogin: typeof Lists.listWithLogin = async (...given) =>
  (await import('../admin/session-lists.ts')).listWithLogin(...given);

export async function policyInForce(directives: Directives) {
  return (await import('../admin/explain.ts')).policyInForce(directives);
}

export async function explainPerson<Cluster extends Place>(
  ...given: Parameters<typeof Explain.explainPerson<Cluster>>
) {
  return (await import('../admin/explain.ts')).explainPerson(...given);
}

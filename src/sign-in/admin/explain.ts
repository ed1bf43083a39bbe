/** What `muster policy explain` finds out. */

import { policyIn } from '../../admin/directives/contents.ts';
import { ExplainedError, visible } from '../../base/text.ts';
import { BlockIndex } from '../../directives/block.ts';
import type { Directives } from '../../store/directive-set.ts';
import { aliasesIn } from '../auth/identity/aliases.ts';
import { parseSignedPolicy } from '../auth/policy/effective-policy.ts';
import { type Explanation, explain, type Person } from '../auth/policy/explain.ts';
import type { Policy } from '../auth/policy/file.ts';
import type { Place } from '../auth/policy/file-scope.ts';

/** @throws {ExplainedError} */
export function policyInForce(directives: Directives): Policy {
  const directive = policyIn(directives);
  if (directive === undefined) throw new ExplainedError('the mesh has no policy yet: name a file');
  const policy = parseSignedPolicy(directive);
  if (policy.ok) return policy.value;
  throw new ExplainedError(`this release cannot read the latest policy: ${visible(policy.error)}`);
}

/**
 * Says what a policy gives a person in each cluster, and which blocks keep the person out.
 *
 * @param directives undefined if the mesh was not asked
 * @throws {ExplainedError}
 */
export function explainPerson<Cluster extends Place>(
  policy: Policy,
  person: Person,
  clusters: readonly Cluster[],
  directives: Directives | undefined,
) {
  const explanations = clusters.map((cluster) => {
    const explained = explain(policy, person, cluster);
    if (!explained.ok) throw new ExplainedError(explained.error);
    return { ...explained.value, cluster };
  });
  const [first] = explanations;
  if (first === undefined) return { explanations, blocking: [], keyNotes: [] };
  return { explanations, ...blocksOf(policy, person, first, new BlockIndex(directives ?? [])) };
}

/**
 * Finds the blocks that keep the person out. A user with several keys can still sign in if at least one key is not
 * blocked.
 */
function blocksOf(policy: Policy, person: Person, user: Explanation, blocks: BlockIndex) {
  const keys = 'user' in person ? (policy.users.find(({ name }) => name === user.username)?.keys ?? []) : [];
  const isBlocked = (key: string): boolean => blocks.isBlocked({ ...user, aliases: [key] });
  if (!keys.every(isBlocked)) {
    return { blocking: [], keyNotes: keys.filter(isBlocked).map((key) => `The key ${key} is BLOCKED.`) };
  }
  return { blocking: blocks.blocking({ ...user, aliases: [...keys, ...aliasesIn(user.basis)] }), keyNotes: [] };
}

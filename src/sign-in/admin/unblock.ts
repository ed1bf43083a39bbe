/** `muster unblock`. */

import { type CaughtUp, catchUp } from '../../admin/directives/catch-up.ts';
import { type MeshResult, type MeshTarget, withMesh } from '../../admin/directives/context.ts';
import { type Outcome, publish, reaffirm } from '../../admin/directives/publish.ts';
import { announceReason, warnOfUnusedReason } from '../../admin/directives/reason.ts';
import type { AdminInvocation } from '../../admin/invocation.ts';
import { namesOf } from '../../admin/names.ts';
import { shortKey } from '../../base/metadata.ts';
import { ExplainedError, nearest, printable, quote } from '../../base/text.ts';
import {
  BLOCK_KIND,
  BlockIndex,
  blockContent,
  blockName,
  blockOf,
  comparableName,
  plainName,
  subjectForms,
} from '../../directives/block.ts';
import { directiveReason } from '../../directives/reason.ts';
import { mentionsOf } from './named-users.ts';
import { isPublicKey } from './printed-names.ts';

interface UnblockRequest {
  /** The user's name or subject, in any form that Muster prints. */
  readonly name: string;
  readonly reason?: string | undefined;
}

export async function unblockUser(
  target: MeshTarget,
  { name: typed, reason }: UnblockRequest,
  invocation: AdminInvocation,
): Promise<MeshResult<Outcome>> {
  return withMesh(target, invocation, async (opened) => {
    const names = blocksMeantBy(typed, new BlockIndex(opened.directives));
    const unblock = async (name: string): Promise<Outcome> =>
      liftBlock(await catchUp(opened, BLOCK_KIND, name), name, names, reason);
    const [first = blockName(plainName(typed)), ...others] = names;
    // The last outcome covers the earlier ones, because a cluster confirms all directives together.
    let outcome = await unblock(first);
    for (const name of others) outcome = await unblock(name);
    return outcome;
  });
}

/**
 * Returns the names of the blocks in force that have the typed name, with or without its prefix. If there is none, it
 * returns the block that has the text as a subject.
 *
 * @throws {ExplainedError} if several blocks have that subject
 */
function blocksMeantBy(typed: string, { standing }: BlockIndex): readonly string[] {
  const names = [...standing.keys()];
  const forms = new Set([typed, plainName(typed)].map(blockName));
  // Also accept a name that only looks the same, because a stored block may have a name with characters that nobody
  // can type.
  const named = [...forms].flatMap((form) =>
    standing.has(form) ? form : (names.find((each) => comparableName(each) === comparableName(form)) ?? []),
  );
  if (named.length > 0) return named;
  const bySubject = [...standing].filter(([name, { subjects }]) =>
    [...idsIn([name, ...subjects]), ...subjects.filter(isPublicKey).map(shortKey)].some((id) =>
      forms.has(blockName(id)),
    ),
  );
  const found = bySubject.map(([name]) => name);
  if (found.length <= 1) return found;
  throw new ExplainedError(`the blocks of ${namesOf(found)} have this key or subject: unblock them by their names`);
}

/** Returns the names or subjects of a block in all forms by which a sign-in server matches them. */
function idsIn(texts: readonly string[]): readonly string[] {
  return texts.flatMap((text) => [text, ...subjectForms(plainName(text))]);
}

/** @param lifted the names of all blocks that this command lifts */
async function liftBlock(
  context: CaughtUp,
  name: string,
  lifted: readonly string[],
  reason: string | undefined,
): Promise<Outcome> {
  const index = new BlockIndex(context.directives);
  const previous = blockOf(context.directives, name);
  const others = [...index.standing].filter(([other]) => other !== name && !lifted.includes(other));
  const aliases = mentionsOf(context.directives, name).subjects;
  const [byAlias] = index.blocking({ username: name, subject: name, aliases });
  if (previous?.blocked !== true && byAlias !== undefined) {
    throw new ExplainedError(
      `the block of ${quote(byAlias)} has the key or subject of ${quote(name)}: unblock that name`,
    );
  }
  if (previous === undefined) {
    const meant = nearest(name, new Map(others).keys());
    const advice =
      meant === undefined ? '"muster policy status --show blocks" lists who is' : `did you mean ${quote(meant)}?`;
    throw new ExplainedError(`${quote(name)} is not blocked; ${advice}`);
  }
  const own = new Set(idsIn([name, ...previous.subjects]).map(comparableName));
  const isOfSameUser = ([other, { subjects }]: (typeof others)[number]): boolean =>
    idsIn([other, ...subjects]).some((id) => own.has(comparableName(id)));
  for (const [other] of others.filter(isOfSameUser)) {
    context.warn(`the block of ${quote(other)} has the same subject, and keeps this user out until you unblock it too`);
  }
  // If a wrong clock has dated the block in the future, move `since` back to now, or it would go on ending new
  // logins. Use the later of the two clocks, because too early a time would make old logins valid again.
  const since = Math.min(previous.since, Math.max(context.localTime(), context.clock.now()));
  if (!previous.blocked) {
    const directive = context.directives.get(BLOCK_KIND, name);
    context.say(`${printable(name)} is not blocked any more.`);
    if (context.unheard.length === 0) warnOfUnusedReason(context, reason, directive);
    const again = blockContent({ ...previous, since }, reason ?? (directive && directiveReason(directive)));
    return reaffirm(context, { kind: BLOCK_KIND, name }, again);
  }
  const content = blockContent({ ...previous, blocked: false, since }, announceReason(context, reason));
  return publish(context, { kind: BLOCK_KIND, name, content }, `Let ${printable(name)} sign in again?`);
}

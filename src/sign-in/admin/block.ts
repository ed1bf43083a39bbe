/** `muster block`. */

import { askBriefly } from '../../admin/directives/ask-all.ts';
import { catchUp } from '../../admin/directives/catch-up.ts';
import { type MeshResult, type MeshTarget, type PolicyContext, withMesh } from '../../admin/directives/context.ts';
import { askToSend, type Outcome, publish, reaffirm } from '../../admin/directives/publish.ts';
import { announceReason, isNewReason } from '../../admin/directives/reason.ts';
import type { AdminInvocation } from '../../admin/invocation.ts';
import { counted, ExplainedError, printable, quote } from '../../base/text.ts';
import {
  BLOCK_KIND,
  BLOCKED_SUBJECT,
  blockContent,
  blockName,
  blockOf,
  idsOfUser,
  isProviderSubject,
  namesOfUser,
  plainName,
} from '../../directives/block.ts';
import { directiveReason } from '../../directives/reason.ts';
import type { ListedSession } from '../protocol/listing.ts';
import { type Mentions, mentionsOf, similarUser } from './named-users.ts';
import { isNameOfSession, isPublicKey, isSessionOf } from './printed-names.ts';
import { sessionsAt } from './session-lists.ts';

/** The most subjects that one command takes from the sessions that it finds. Only a cluster that lies reports more. */
const MAX_FOUND_SUBJECTS = 16;

interface Found {
  readonly sessions: readonly ListedSession[];
  /** The names of all users with a session, including users other than the one to block. */
  readonly names: readonly string[];
  /** Whether all clusters have listed their sessions in time. */
  readonly isComplete: boolean;
}

interface BlockRequest {
  /** The user's name or subject, in any form that Muster prints. */
  readonly name: string;
  /** Further subjects or public keys of the user. */
  readonly subjects?: readonly string[];
  readonly reason?: string | undefined;
}

/**
 * Makes all clusters end the sessions of a user, and refuse new ones. The block gets a plain name and plain subjects,
 * because a sign-in server knows neither the prefixes nor the sessions of other clusters.
 */
export async function blockUser(
  target: MeshTarget,
  { name: typed, subjects: given = [], reason }: BlockRequest,
  invocation: AdminInvocation,
): Promise<MeshResult<Outcome>> {
  const name = blockName(plainName(typed));
  return withMesh({ ...target, isUrgent: true }, invocation, async (opened) => {
    const context = await catchUp(opened, BLOCK_KIND, name);
    const previous = blockOf(context.directives, name);
    const standing = previous?.blocked === true ? context.directives.get(BLOCK_KIND, name) : undefined;
    // Keep the subjects of an earlier block only while it is in force, so that an unblock can get rid of a wrong
    // subject.
    const kept = previous?.blocked === true ? previous.subjects : [];
    const mentions = mentionsOf(context.directives, name);
    const stated = [...kept, ...given.filter((each) => !isNameOfSession(each))];
    const plain = stated.map(plainName).filter((each) => addsTo(name, each));
    const named = new Set([...stated, ...plain, ...subjectsIn(typed), ...mentions.subjects]);
    const found = await findSessions(context, [typed, ...given], named);
    requireSessions(kept.length > 0 ? given : [typed, ...given], found);
    const subjects = [...new Set([...named, ...subjectsOf(found, name)])];
    if (standing !== undefined && subjects.length === kept.length && !isNewReason(reason, standing)) {
      context.say(`${printable(name)} is blocked already.`, ...subjectLines(subjects));
      const again = blockContent({ blocked: true, subjects, since: context.clock.now() }, directiveReason(standing));
      return reaffirm(context, { kind: BLOCK_KIND, name }, again);
    }
    const isUnknown = found.sessions.length === 0 && previous?.blocked !== true && !mentions.isMatched;
    const meant = isUnknown ? similarUser(context.directives, name, found.names) : undefined;
    if (isUnknown) context.warn(unknownUser(name, found, mentions, subjects));
    if (meant !== undefined) context.warn(`did you mean ${quote(meant)}?`);
    context.say(`${printable(name)} has ${counted(found.sessions.length, 'session')}${inWhich(found)}.`);
    if (subjects.length > 0) context.say(...subjectLines(subjects));
    const signedReason = announceReason(context, reason, standing);
    const question = `Block ${printable(name)} in all clusters?`;
    await askToSend(context, question);
    const content = blockContent({ blocked: true, subjects, since: context.clock.now() }, signedReason);
    const outcome = await publish({ ...context, isConfirmed: true }, { kind: BLOCK_KIND, name, content }, question);
    // Repeat the warning about a likely typo. Otherwise the output would end with "In force", although the intended
    // user can still sign in.
    if (meant !== undefined) {
      const remedy = `If you meant ${quote(meant)}, block that name too`;
      context.warn(`the block is for ${quote(name)}, a name that nobody is known to have. ${remedy}`);
    }
    return outcome;
  });
}

/** Returns the subjects that the typed name of a user may stand for. */
function subjectsIn(typed: string): readonly string[] {
  const plain = plainName(typed);
  if (isProviderSubject(plain)) return [plain];
  // What looks like a prefix may be a part of the name of a listed user.
  return plain === typed ? [] : [typed];
}

/** @throws {ExplainedError} if one of the texts names a session that was not found, so that its user is unknown */
function requireSessions(texts: readonly string[], found: Found): void {
  const isFound = (text: string): boolean => found.sessions.some((session) => isSessionOf(session, text));
  if (texts.filter(isNameOfSession).every(isFound)) return;
  throw new ExplainedError(
    `no session${inWhich(found)} is listed with this account or id, so nothing was sent. Block the user's subject, which the audit log shows (see docs/sign-in/audit.md)`,
  );
}

/** Finds the sessions that have one of the names or subjects. Clusters that are slow to respond are skipped. */
async function findSessions(
  context: PolicyContext,
  typed: readonly string[],
  subjects: ReadonlySet<string>,
): Promise<Found> {
  const matches = (session: ListedSession): boolean =>
    typed.some((each) => isSessionOf(session, each)) || idsOfUser(session).some((id) => subjects.has(id));
  const sessions: ListedSession[] = [];
  const names = new Set<string>();
  const isComplete = await askBriefly(context, async (server) => {
    const listed = await sessionsAt(server);
    for (const session of listed.ok ? listed.value.sessions : []) {
      if (matches(session)) sessions.push(session);
      for (const each of namesOfUser(session)) names.add(each);
    }
    return listed;
  });
  return { sessions: [...sessions], names: [...names], isComplete };
}

/**
 * Returns the subjects and public keys of the sessions, for adding to the block. E-mail addresses are left out, because
 * they may be reassigned to somebody else.
 */
function subjectsOf({ sessions }: Found, name: string): readonly string[] {
  const ids = sessions.flatMap(({ source, subject, aliases = [] }) =>
    source === 'file' ? [subject, ...aliases.filter(isPublicKey)] : [subject],
  );
  return [...new Set(ids)].filter((id) => addsTo(name, id) && BLOCKED_SUBJECT.test(id)).slice(0, MAX_FOUND_SUBJECTS);
}

/**
 * Whether a subject matches more than a block's name does. That of a listed user or a Tailscale user equals the name.
 * A provider's subject always counts, because a gateway finds a user's tunnels only by its exact spelling.
 */
function addsTo(name: string, subject: string): boolean {
  return blockName(subject) !== name || isProviderSubject(subject);
}

function unknownUser(name: string, found: Found, { otherClaims }: Mentions, subjects: readonly string[]): string {
  const nobody = `nobody with the name ${quote(name)} has a session${inWhich(found)}`;
  const [claim] = otherClaims;
  if (claim !== undefined) {
    return `${nobody}. The policy has it only as a value of ${quote(claim)}, which a block does not match: give the user's name, e-mail address or subject`;
  }
  const unknown = `${nobody}, or is in the policy: check the spelling, and whether the user has a new name`;
  return subjects.some((subject) => addsTo(name, plainName(subject)))
    ? unknown
    : `${unknown}. The block has no subject; add --subject so that it also holds after a change of the name`;
}

function inWhich({ isComplete }: Found): string {
  return isComplete ? '' : ' in the clusters that have responded';
}

function subjectLines(subjects: readonly string[]): readonly string[] {
  return subjects.map((subject) => `  ${isPublicKey(subject) ? 'key' : 'subject'} ${printable(subject)}`);
}

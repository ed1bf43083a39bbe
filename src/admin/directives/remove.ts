import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS, HOUR_MS } from '../../base/duration.ts';
import { ExplainedError, errorMessage, printable } from '../../base/text.ts';
import { isRevoked, REVOCATION, type Revocation, revocationOf, wasRemoved } from '../../policy/revocation.ts';
import type { ExitCode } from '../../process/exit-code.ts';
import type { ListedMember } from '../../remote/agent/agent-api.ts';
import { attempt, misused, warn } from '../../terminal/complain.ts';
import { pause } from '../../terminal/poll.ts';
import { dateTime } from '../../terminal/time.ts';
import { CLUSTER_LIST, POLICY_KEY } from '../folder/create.ts';
import { findMeshFolder } from '../folder/keys.ts';
import { recordRemoval } from '../folder/removals.ts';
import { type PolicyContext, withPolicyContext } from './context.ts';
import { storageWarning } from './coverage.ts';
import { publish, report, say } from './publish.ts';
import { announceReason, parseReason, type ReasonFlags, warnOfUnusedReason } from './reason.ts';
import { idProblem, latestStart, revocationDraft, warnOfStranded, whyUnknown } from './revocations.ts';

const COMMAND = 'muster remove';
const POLL_MS = 500;
/** Each invitation within the same second moves the start of the next one by a second. */
const MOVED_START_MS = 60_000;

/** `muster remove`: retires a stopped cluster. */
export async function runRemove(id: string, flags: ReasonFlags): Promise<ExitCode> {
  const problem = idProblem(id);
  if (problem !== undefined) return misused([problem]);
  const reason = parseReason(flags.reason);
  if (!reason.ok) return misused([reason.error]);
  return attempt(COMMAND, async () => {
    const folder = flags.key === undefined ? await findMeshFolder(flags.dir) : undefined;
    if (folder !== undefined && existsSync(join(folder, CLUSTER_LIST)) && !existsSync(join(folder, POLICY_KEY))) {
      throw new ExplainedError(
        `a removal is signed with the policy key, and ${printable(join(folder, POLICY_KEY))} does not exist: give it with --key FILE. If the mesh has none, run "muster policy init" first, or delete ${id} from ${CLUSTER_LIST} and run "muster forget ${id}", which leaves its certificates valid`,
      );
    }
    const action = async (context: PolicyContext) => remove(context, id, reason.value);
    return withPolicyContext(COMMAND, { timeout: '30s', ...flags }, action, { excluding: id });
  });
}

async function remove(opened: PolicyContext, id: string, reason: string | undefined): Promise<ExitCode> {
  const directive = opened.directives.get(REVOCATION, id);
  const unknown = whyUnknown(opened, id);
  if (directive !== undefined && unknown !== undefined && wasRemoved(opened.directives, id)) {
    say(`${id} is removed already.`);
    warnOfUnusedReason(opened, reason, directive);
    await updateFolder(opened, id, revocationOf(directive));
    return report(opened, { kind: REVOCATION, name: id });
  }
  if (unknown !== undefined && !isRevoked(opened.directives, id)) {
    throw new ExplainedError(
      `${unknown} To refuse the certificates of this id anyway, run "muster revoke ${id} --force"`,
    );
  }
  const context = { ...opened, members: await untilStopped(opened, id) };
  const strands = warnOfStranded(context, id);
  const cause = whyForGood(context, id);
  const start = latestStart(context, id);
  const refusal: Revocation =
    cause === undefined ? { revoked: false, from: start + 1 } : { revoked: true, issued: start };
  const removal: Revocation = { ...refusal, removed: true, address: addressOf(context, id) };
  if (cause !== undefined)
    say(`${cause} To use the name again, give it new keys and run "muster revoke --undo ${id}".`);
  else if (start > context.clock.now()) {
    warn(
      COMMAND,
      `${id} was invited with a wrong clock, so its name can be used again only from ${dateTime(new Date(start))}`,
    );
  }
  const remaining = context.members.filter((member) => member.id !== id);
  const unkept = storageWarning(remaining, 'removal');
  if (unkept !== undefined) warn(COMMAND, unkept);
  const others = { ...context, invited: context.invited.filter((cluster) => cluster.id !== id) };
  const signedReason = announceReason(reason, isRevoked(opened.directives, id) ? directive : undefined);
  const code = await publish(others, revocationDraft(id, removal, signedReason), `Remove ${id} for good${strands}?`);
  await updateFolder(context, id, removal);
  say(`${id} is removed.`);
  return code;
}

/**
 * A cluster that is uninstalled during a rolling update, or switched off, announces no leave, and is DEAD only some seconds later.
 *
 * @returns the memberlist at that time
 * @throws {ExplainedError} if it still runs after the timeout
 */
async function untilStopped(context: PolicyContext, id: string): Promise<readonly ListedMember[]> {
  const deadline = performance.now() + context.timeout;
  let members = await untilJoined(context, id, deadline);
  const runs = (): boolean => members.some((each) => each.id === id && each.peerState !== 'DEAD' && each.left !== true);
  if (runs()) warn(COMMAND, `waiting for ${id} to stop`);
  while (runs()) {
    const left = deadline - performance.now();
    if (left <= 0 || context.ended.aborted) {
      throw new ExplainedError(
        `${id} still runs, and its auth server would miss later blocks; nothing was sent. Stop it first, as with "helm uninstall", and run this again. If you can not stop it, run "muster revoke ${id}"`,
      );
    }
    await pause(Math.min(POLL_MS, left), context.ended);
    const listed = await context.server.memberlist();
    if (listed.ok && listed.value.whyIncomplete === undefined) members = listed.value.members;
  }
  if (members.some((each) => each.id === id && each.orphaned === true && each.left !== true)) {
    warn(COMMAND, `the relays of ${id} are down, so it may still run: make sure that its auth server is stopped`);
  }
  return members;
}

/**
 * An agent that is still joining may not list a cluster that runs. It soon will, unless it has no peer: then it may wait for ever.
 *
 * @throws {ExplainedError} if it is still joining at the deadline
 */
async function untilJoined(context: PolicyContext, id: string, deadline: number): Promise<readonly ListedMember[]> {
  let { members } = context;
  while (!members.some((each) => each.id === id)) {
    const listed = await context.server.memberlist();
    if (!listed.ok) break;
    const { whyIncomplete } = listed.value;
    ({ members } = listed.value);
    if (whyIncomplete === undefined || members.length <= 1) break;
    const left = deadline - performance.now();
    if (left <= 0 || context.ended.aborted) {
      throw new ExplainedError(
        `${context.id}: ${whyIncomplete}, and ${id} may still run; nothing was sent. Run this again`,
      );
    }
    await pause(Math.min(POLL_MS, left), context.ended);
  }
  return members;
}

function addressOf({ invited, members }: PolicyContext, id: string): string | undefined {
  const member = members.find((each) => each.id === id && each.outbound !== true);
  return invited.find((cluster) => cluster.id === id)?.address ?? member?.address;
}

/** A sentence if later certificates of the id must be refused too. */
function whyForGood({ directives, invited, members, folder }: PolicyContext, id: string): string | undefined {
  const listed = invited.find((cluster) => cluster.id === id);
  // The server may not have got the revocation yet.
  if (isRevoked(directives, id) || listed?.revoked === true) return `${id} is revoked, and stays so.`;
  const member = members.find((each) => each.id === id);
  if (member === undefined) return undefined;
  const [from, to] = [Date.parse(member.certificateIssuedAt ?? ''), Date.parse(member.certificateExpiresAt ?? '')];
  const hasList = folder !== undefined && existsSync(join(folder, CLUSTER_LIST));
  if (from === Date.parse(listed?.notBefore ?? '') || (hasList && lastsLikeInvitation(to - from))) return undefined;
  return `${id} is also revoked: no certificate from "muster invite" is known for it, and another issuer's next renewal would readmit it.`;
}

/** An invitation lasts whole days and the hour of its backdating. That shows one which is earlier or later than that in the list. */
function lastsLikeInvitation(lifetimeMs: number): boolean {
  const rest = lifetimeMs % DAY_MS;
  return lifetimeMs > DAY_MS && rest <= HOUR_MS && rest > HOUR_MS - MOVED_START_MS;
}

/** A CI job may have a folder that it cannot change. */
async function updateFolder({ folder }: PolicyContext, id: string, removal: Revocation): Promise<void> {
  if (folder === undefined || !existsSync(join(folder, CLUSTER_LIST))) return;
  const problem = await recordRemoval(folder, id, removal).then(
    (done) => (done.ok ? undefined : done.error),
    errorMessage,
  );
  if (problem !== undefined) warn(COMMAND, `the folder is not updated, so run this again where it can be: ${problem}`);
}

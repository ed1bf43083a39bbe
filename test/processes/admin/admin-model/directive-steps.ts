/** The steps that change who is admitted, the maintenance, and the renewal. */
import assert from 'node:assert/strict';
import { BRIEF_MS } from '../../../../src/admin/directives/ask-all.ts';
import { POLICY_SLOT, policyIn, textOf } from '../../../../src/admin/directives/contents.ts';
import * as maintenance from '../../../../src/admin/directives/maintenance.ts';
import { removeCluster } from '../../../../src/admin/directives/remove.ts';
import { readmitCluster, revokeCluster } from '../../../../src/admin/directives/revoke.ts';
import { readCa } from '../../../../src/admin/folder/authority.ts';
import { FIRST_POLICY } from '../../../../src/admin/folder/files.ts';
import { renewClusters } from '../../../../src/admin/renewal/renew.ts';
import { DAY_MS } from '../../../../src/base/duration.ts';
import { BLOCK_KIND } from '../../../../src/directives/block.ts';
import { MAINTENANCE, maintenanceOf } from '../../../../src/directives/maintenance.ts';
import { isRevoked, REVOCATION, wasRemoved } from '../../../../src/directives/revocation.ts';
import { nodeAccess } from '../../../../src/remote/node-access.ts';
import { applyPolicy } from '../../../../src/sign-in/admin/apply.ts';
import { blockUser } from '../../../../src/sign-in/admin/block.ts';
import { unblockUser } from '../../../../src/sign-in/admin/unblock.ts';
import { parsePolicy } from '../../../../src/sign-in/auth/policy/file.ts';
import type { Directives } from '../../../../src/store/directive-set.ts';
import type { Cluster } from './cluster.ts';
import { isInOrder } from './in-order.ts';
import { invite } from './invitation-steps.ts';
import { blockedIn, type Effect } from './ledger.ts';
import { type Command, INTERRUPTED, runOnMesh } from './operation.ts';
import type { Team } from './team.ts';

type OfUser = Command & { readonly user: string };
type OfCluster = Command & { readonly id: string };
type Operation = Parameters<typeof runOnMesh>[3];

const RENEWED_DAYS = 800;

/** The refusals of a request that makes no sense, or of a policy that the clone has not pulled. */
const MISTAKES = /is not (?:blocked|revoked)|is neither in|is not in clusters|from before its revocation|in no commit/;

/** Whether invariant 7 applies. A command needs a server beside the cluster that it is about. */
async function mustWork(team: Team, { by, via }: Command, about?: string): Promise<boolean> {
  const others = team.mesh.members.filter(({ id }) => id !== about);
  const hasServer =
    others.some(({ isServer }) => isServer) && (via === undefined || others.some(({ id }) => id === via));
  return hasServer && isInOrder(team, by);
}

/** Runs a command, and enters its effect in the ledger if it exits with 0 or 3. */
async function change(team: Team, command: Command, effect: Effect, operation: Operation) {
  const { ledger, mesh } = team;
  const named = effect.kind === REVOCATION ? { id: effect.name } : {};
  const isRoutine = await mustWork(team, command, named.id);
  const isRepeated =
    ![REVOCATION, MAINTENANCE].includes(effect.kind) && mesh.allKnow(({ directives }) => effect.holds(directives));
  // With --http a command misses a partition that its agent has not noticed, and the model does not wait for that.
  const plain = isRoutine ? mesh.members.find(({ id, isServer }) => id === command.via && !isServer) : undefined;
  const access = plain && nodeAccess({ http: `127.0.0.1:${plain.httpPort}` }, {});
  const routed: Operation = async (target, run) =>
    operation({ ...target, ...(access?.ok && { agent: access.value }) }, run);
  const start = performance.now();
  const ran = await runOnMesh(team, command, named, routed, ({ directives }) => effect.holds(directives));
  const { result } = ran;
  if (isRoutine)
    assert(result.ok || result.error === INTERRUPTED || MISTAKES.test(result.error), 'invariant 7: it is refused');
  // On a busy machine, a cluster may really respond too late.
  if (isRoutine && performance.now() - start < BRIEF_MS) {
    assert.doesNotMatch(ran.warnings, /could not (?:confirm|ask)|may be outdated/, 'invariant 7: it has a doubt');
    assert(!isRepeated || result.sent.length === 0, 'invariant 7: it has signed the same again');
  }
  // A command that has nothing to send relies on the directive that it has found.
  const found = mesh.clusters.flatMap(({ directives }) =>
    effect.holds(directives) ? (directives.get(effect.kind, effect.name) ?? []) : [],
  );
  const [carrier] = [...result.sent, ...found.toSorted((one, other) => other.version - one.version)];
  const signer = carrier?.signer ?? team.clones[command.by].publicKey;
  // Where invariants 1 and 4 disagree, the refusal of a certificate wins, and the command must say so.
  const yields = result.ok && !result.value.isMet && effect.kind === REVOCATION && ran.warnings.includes('would win');
  const isDeclined = effect.kind === MAINTENANCE && result.ok && result.value.clusters.length === 0;
  if (result.ok && !yields && !isDeclined) ledger.expectUntilReplaced(effect, signer);
  else if (result.sent.length > 0) ledger.doubt(effect);
  await mesh.settle();
  ledger.noteSigned(result.sent);
  return { ...ran, signer };
}

function blockEffect(name: string, isBlocked: boolean): Effect {
  const holds = (directives: Directives): boolean => blockedIn(directives).includes(name) === isBlocked;
  return { kind: BLOCK_KIND, name, what: `${name} is ${isBlocked ? 'blocked' : 'unblocked'}`, holds };
}

function clusterEffect(name: string, state: string, holds: Effect['holds']): Effect {
  return { kind: REVOCATION, name, what: `${name} is ${state}`, holds };
}

export async function block(team: Team, { user: name, ...command }: OfUser): Promise<void> {
  await change(team, command, blockEffect(name, true), async (target, run) => blockUser(target, { name }, run));
}

export async function unblock(team: Team, { user: name, ...command }: OfUser): Promise<void> {
  await change(team, command, blockEffect(name, false), async (target, run) => unblockUser(target, { name }, run));
}

/** The certificate that the cluster has must stay refused, whatever follows. */
async function refuse(team: Team, command: OfCluster, effect: Effect, operation: Operation) {
  const { id } = command;
  const { file } = team.mesh.cluster(id);
  const { result, signer } = await change(team, command, effect, operation);
  if (!result.ok || result.sent.length === 0 || file === undefined) return result;
  const refusal = clusterEffect(id, 'refused with its old certificate', (held) => isRevoked(held, id, file));
  team.ledger.expectForGood(refusal, signer);
  return result;
}

export async function revoke(team: Team, command: OfCluster): Promise<void> {
  const { id } = command;
  const effect = clusterEffect(id, 'revoked', (held) => isRevoked(held, id));
  await refuse(team, command, effect, async (target, run) => revokeCluster(target, { id }, run));
}

export async function readmit(team: Team, command: OfCluster & { readonly invitesFirst: boolean }): Promise<void> {
  const { id } = command;
  if (command.invitesFirst) await invite(team, command);
  const effect = clusterEffect(id, 'readmitted', (held) => !isRevoked(held, id));
  await change(team, command, effect, async (target, run) => readmitCluster(target, { id }, run));
  team.mesh.introduce();
}

export async function remove(team: Team, command: OfCluster): Promise<void> {
  const { id } = command;
  const cluster = team.mesh.cluster(id);
  const effect = clusterEffect(id, 'removed', (held) => wasRemoved(held, id));
  await cluster.stop();
  const ended = maintenanceEffect(id, undefined);
  const isInMaintenance = team.mesh.allKnow(({ directives }) => !ended.holds(directives));
  const result = await refuse(team, command, effect, async (target, run) => removeCluster(target, { id }, run));
  const end = result.sent.find(({ kind }) => kind === MAINTENANCE);
  assert(
    end !== undefined || !(result.ok && isInMaintenance),
    `invariant 8: ${id} is removed, and stays in maintenance`,
  );
  if (end !== undefined && result.ok) team.ledger.expectUntilReplaced(ended, end.signer);
  else if (end !== undefined) team.ledger.doubt(ended);
  await cluster.uninstall();
}

function reasonIn(directives: Directives, id: string): string | undefined {
  return maintenanceOf(directives.get(MAINTENANCE, id));
}

/** @param reason undefined for the end */
function maintenanceEffect(name: string, reason: string | undefined): Effect {
  const what = `${name} is ${reason === undefined ? 'in no maintenance' : `in maintenance for ${reason}`}`;
  return { kind: MAINTENANCE, name, what, holds: (held) => reasonIn(held, name) === reason };
}

export async function startMaintenance(team: Team, command: OfCluster & { readonly reason: string }): Promise<void> {
  const { id, reason, isTyped = false } = command;
  const hasOther = ({ directives }: Cluster): boolean => (reasonIn(directives, id) ?? reason) !== reason;
  const [isKnown, mayBeKnown] = [team.mesh.allKnow(hasOther), team.mesh.clusters.some(hasOther)];
  const { result, questions } = await change(team, command, maintenanceEffect(id, reason), async (target, run) =>
    maintenance.startMaintenance(target, { id, reason, endCommand: `muster maintenance end ${id}` }, run),
  );
  if (result.sent.length > 0) {
    assert(!isKnown || (isTyped && questions.length > 0), 'invariant 8: it has replaced a maintenance unasked');
  } else if (result.ok) {
    assert(
      mayBeKnown && !isTyped && !result.value.isMet,
      'invariant 8: it has sent nothing, without a cause or exit 3',
    );
  }
}

export async function endMaintenance(team: Team, command: OfCluster): Promise<void> {
  const { id } = command;
  await change(team, command, maintenanceEffect(id, undefined), async (target, run) =>
    maintenance.endMaintenance(target, { id }, run),
  );
}

function textIn(directives: Directives): string {
  const policy = policyIn(directives);
  return policy === undefined ? '' : textOf(policy);
}

/** @param command without `isEdited` it applies the checkout as it is, like an old CI job */
export async function apply(team: Team, command: Command & { readonly isEdited: boolean }): Promise<void> {
  const clone = team.clones[command.by];
  if (command.isEdited) {
    clone.write(FIRST_POLICY, `users: []\n# Edition ${team.transcript.length}\n`);
    await clone.commit();
  }
  const text = clone.read(FIRST_POLICY);
  const policy = parsePolicy(text);
  assert(policy.ok);
  const history = await clone.git('log', '--full-history', '--patch', '--', FIRST_POLICY);
  const isOutdated = team.mesh.allKnow(
    ({ directives }) => !history.includes(/# .*\n/.exec(textIn(directives))?.[0] ?? ''),
  );
  const effect = {
    ...POLICY_SLOT,
    what: 'the last policy is in force',
    holds: (held: Directives) => textIn(held) === text,
  };
  const request = { file: clone.path(FIRST_POLICY), policy: policy.value, text };
  const { result, warnings } = await change(team, command, effect, async (target, run) =>
    applyPolicy(target, request, run),
  );
  if (result.ok && isOutdated) {
    assert.match(warnings, /no commit/, 'invariant 6: it has replaced a policy that this clone has never had');
  }
}

export async function renew(team: Team, command: Command): Promise<void> {
  const ca = await readCa(team.clones[command.by].folder);
  const request = { ids: [], selector: [], days: RENEWED_DAYS, ...ca };
  const least = Date.now() + (RENEWED_DAYS - 1) * DAY_MS;
  const isRoutine = await mustWork(team, command);
  const { result } = await runOnMesh(
    team,
    command,
    {},
    async (target, run) => renewClusters(target, request, run),
    (cluster) => (cluster.viewOf(cluster)?.certificate?.to ?? 0) >= least,
  );
  assert(result.ok || result.error === INTERRUPTED || !isRoutine, 'invariant 7: it is refused');
}

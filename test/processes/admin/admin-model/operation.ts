/** Runs an operation as a script does, and checks what holds for all operations. */
import assert from 'node:assert/strict';
import type { MeshResult, MeshTarget } from '../../../../src/admin/directives/context.ts';
import type { Outcome } from '../../../../src/admin/directives/publish.ts';
import type { AdminInvocation } from '../../../../src/admin/invocation.ts';
import type { Result } from '../../../../src/base/result.ts';
import { ExplainedError } from '../../../../src/base/text.ts';
import { recordingInvocation } from '../../../helpers/admin/recording-invocation.ts';
import type { Clone } from './clone.ts';
import type { Cluster } from './cluster.ts';
import type { Administrator, Team } from './team.ts';

export interface Command {
  readonly by: Administrator;
  /** `--server`, or `--http` for a cluster that is no server */
  readonly via?: string | undefined;
  /** Interrupts a command on the mesh when it prints for this time: before it sends, or after any of its changes. */
  readonly stopsAt?: number | undefined;
  /** Whether a person runs it without `--yes`, and agrees to each question. */
  readonly isTyped?: boolean;
}

/** The cluster and the administrator whose entries in the folder a command may change. */
export interface Named {
  readonly id?: string;
  readonly admin?: string;
}

export interface Ran<Ended> {
  readonly result: Ended;
  /** All that it has printed. */
  readonly output: string;
  readonly warnings: string;
  readonly questions: readonly string[];
}

export const INTERRUPTED = 'it is interrupted';

function interrupted(invocation: AdminInvocation, stopsAt = Number.POSITIVE_INFINITY): AdminInvocation {
  let count = 0;
  const say: AdminInvocation['say'] = (...lines) => {
    count += 1;
    if (count >= stopsAt) throw new ExplainedError(INTERRUPTED);
    invocation.say(...lines);
  };
  return { ...invocation, say };
}

/** Checks invariant 5 for the folder. */
export async function runOnFolder<Ended extends Result<unknown, string>>(
  team: Team,
  { by, isTyped = false }: Command,
  named: Named,
  operation: (clone: Clone, invocation: AdminInvocation) => Promise<Ended>,
): Promise<Ran<Ended>> {
  const clone = team.clones[by];
  const unnamed = () => ({
    clusters: [...clone.entries.values()]
      .filter(({ id }) => id !== named.id)
      .map(({ id, address, notBefore, labels, revoked }) => ({ id, address, notBefore, labels, revoked })),
    admins: clone.admins.filter(({ name }) => name !== named.admin),
  });
  const before = unnamed();
  const questions: string[] = [];
  const invocation = recordingInvocation({
    confirm: async (question) => {
      questions.push(question);
      return isTyped ? 'yes' : 'unasked';
    },
  });
  const result = await operation(clone, invocation);
  const printed = [...invocation.lines, ...invocation.warnings, ...(result.ok ? [] : [`error: ${result.error}`])];
  team.transcript.push(...printed.map((line) => `    ${line}`));
  assert.deepEqual(unnamed(), before, 'invariant 5: the command has changed an entry that it does not name');
  return { result, questions, output: printed.join('\n'), warnings: invocation.warnings.join('\n') };
}

/**
 * Also checks invariant 2, at the moment when the command ends.
 *
 * @param hasEffect whether a cluster that has confirmed is as the command says
 */
export async function runOnMesh(
  team: Team,
  command: Command,
  named: Named,
  operation: (target: MeshTarget & { folder: string }, invocation: AdminInvocation) => Promise<MeshResult<Outcome>>,
  hasEffect: (cluster: Cluster) => boolean,
): Promise<Ran<MeshResult<Outcome>>> {
  const { mesh } = team;
  const members = mesh.members.filter((each) => each.id !== named.id && mesh.isKnownMember(each));
  const target = {
    server: mesh.clusters.find(({ id, isServer }) => isServer && id === command.via)?.id,
    isConfirmed: command.isTyped !== true,
    timeout: mesh.timeout,
  };
  const ran = await runOnFolder(team, command, named, async ({ folder }, invocation) =>
    operation({ ...target, folder }, interrupted(invocation, command.stopsAt)),
  );
  if (!ran.result.ok && ran.result.error === INTERRUPTED) await mesh.untilAnyAgentHolds(ran.result.sent);
  if (!ran.result.ok) return ran;
  const { isMet, clusters, uncounted } = ran.result.value;
  for (const { id } of clusters.filter(({ state }) => isMet || state === 'current')) {
    assert(hasEffect(mesh.cluster(id)), `invariant 2: ${id} counts as confirmed, and lacks the effect`);
  }
  for (const { id } of isMet ? members : []) {
    const isCounted = clusters.some((each) => each.id === id);
    assert(isCounted || uncounted.includes(id), `invariant 2: exit 0 without a word of the member ${id}`);
    assert(isCounted, `invariant 6: exit 0 without the member ${id}, which a fresh clone would count`);
  }
  return ran;
}

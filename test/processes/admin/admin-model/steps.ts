/** All steps by name, and how a sequence of them runs. */
import assert from 'node:assert/strict';
import { inspect, isDeepStrictEqual } from 'node:util';
import { DAY_MS } from '../../../../src/base/duration.ts';
import {
  apply,
  block,
  endMaintenance,
  readmit,
  remove,
  renew,
  revoke,
  startMaintenance,
  unblock,
} from './directive-steps.ts';
import { install, invite, rollOut } from './invitation-steps.ts';
import { addAdmin, copyKey, deleteAdmin, removeAdmin, rotate } from './key-steps.ts';
import type { Command } from './operation.ts';
import { type Layout, type Setup, Team } from './team.ts';

/** Each run begins with these clusters, and both clones know them. */
export const FIRST_IDS = ['eu', 'us', 'ap'];
export const LATER_IDS = ['lab', 'edge'];
/** Certificates start at whole seconds, and people do not run two commands within one. */
const STEP_MS = 2_000;

type OfCluster = { readonly id: string };

async function pull({ clones }: Team, { by }: Command): Promise<void> {
  const sides = await clones[by].pull();
  for (const [id, entry] of sides === undefined ? [] : clones[by].entries) {
    // Git may combine two changes of one entry.
    const [ours, theirs] = sides?.map((side) => side.get(id)) ?? [];
    if (ours !== undefined && theirs !== undefined && !isDeepStrictEqual(ours, theirs)) continue;
    assert.deepEqual(entry, ours ?? theirs, `invariant 5: the merge has changed the entry of ${id}`);
  }
}

async function push(team: Team, command: Command): Promise<void> {
  await pull(team, command);
  await team.clones[command.by].git('push');
}

async function stop({ mesh }: Team, { id }: OfCluster): Promise<void> {
  await mesh.cluster(id).stop();
}

async function restart({ mesh }: Team, { id, isNewPod }: OfCluster & { readonly isNewPod: boolean }): Promise<void> {
  const cluster = mesh.cluster(id);
  await (isNewPod ? cluster.deletePod() : cluster.stop());
  if (cluster.file !== undefined) await cluster.start();
  mesh.introduce();
}

async function partition({ mesh }: Team, { id }: OfCluster): Promise<void> {
  mesh.network.cutOff(id);
  mesh.introduce();
}

async function heal({ mesh }: Team): Promise<void> {
  mesh.network.cutOff(undefined);
  for (const cluster of mesh.admitted) if (!cluster.isRunning) await cluster.start();
  mesh.introduce();
}

async function passTime({ clock }: Team): Promise<void> {
  clock.skip(3 * DAY_MS);
}

async function repeat(team: Team): Promise<void> {
  const again = team.repeat;
  team.repeat = undefined;
  await again?.();
}

const ACTIONS = {
  invite,
  install,
  rollOut,
  apply,
  block,
  unblock,
  revoke,
  readmit,
  remove,
  startMaintenance,
  endMaintenance,
  repeat,
  renew,
  rotate,
  copyKey,
  addAdmin,
  removeAdmin,
  deleteAdmin,
  pull,
  push,
  stop,
  restart,
  partition,
  heal,
  passTime,
};

export type StepName = keyof typeof ACTIONS;
export type Arguments = {
  readonly [Name in StepName]: Parameters<(typeof ACTIONS)[Name]> extends [Team, infer Given] ? Given : object;
};
export type Step<Names extends StepName = StepName> = { [Name in Names]: readonly [Name, Arguments[Name]] }[Names];

/** As a regression test has it. */
export function formatStep(step: Step): string {
  return inspect(step, { breakLength: Number.POSITIVE_INFINITY });
}

/** Runs a step, lets the mesh settle, and checks the ledger. */
export async function take<Name extends StepName>(team: Team, step: Step<Name>): Promise<void> {
  const actions: { [Each in StepName]: (team: Team, given: Arguments[Each]) => Promise<void> } = ACTIONS;
  const { mesh, ledger } = team;
  const { admitted } = mesh;
  team.transcript.push(`${formatStep(step as Step)},`);
  team.clock.skip(STEP_MS);
  await actions[step[0]](team, step[1]);
  const given: Arguments[Name] & object = step[1];
  if ('stopsAt' in given && given.stopsAt !== undefined)
    team.repeat = async () => actions[step[0]](team, { ...given, stopsAt: undefined });
  await mesh.settle();
  const isAnyOut = [...admitted, ...mesh.running].some((each) => !mesh.admitted.includes(each));
  if (isAnyOut && step[0] !== 'heal') ledger.dropStranded();
  ledger.checkEffects();
  ledger.checkAudit();
}

/** Runs steps in a new mesh, and heals it at the end. An error has the transcript. */
export async function inNewMesh(setup: Setup, layout: Layout, steps: (team: Team) => Promise<void>): Promise<void> {
  const team = await Team.create(setup, layout, [...FIRST_IDS, ...LATER_IDS]);
  try {
    for (const id of FIRST_IDS) await invite(team, { by: 'alice', id, isKeptBack: true });
    await Promise.all(FIRST_IDS.map(async (id) => install(team, { id })));
    await push(team, { by: 'alice' });
    await take(team, ['pull', { by: 'bob' }]);
    team.transcript.length = 0;
    await steps(team);
    await take(team, ['heal', {}]);
  } catch (error) {
    throw new Error(`${String(error)}\nWith ${setup} and ${layout}, after:\n${team.transcript.join('\n')}`, {
      cause: error,
    });
  } finally {
    await team.close();
  }
}

/** Generates sequences of steps. */
import * as fc from 'fast-check';
import { BLOCK_KIND } from '../../../../src/directives/block.ts';
import { REVOCATION } from '../../../../src/directives/revocation.ts';
import { type Arguments, FIRST_IDS, formatStep, LATER_IDS, type Step, type StepName, take } from './steps.ts';
import { ADMINISTRATORS, type Layout, type Setup, type Team } from './team.ts';

const MAX_STEPS = 60;

const sometimes = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 2 });
const rarely = fc.constantFrom(false, false, false, true);

const by = fc.constantFrom(...ADMINISTRATORS);
const first = fc.constantFrom(...FIRST_IDS);
const id = fc.constantFrom(...FIRST_IDS, ...LATER_IDS);
const via = sometimes(first);
const user = fc.constantFrom('dave', 'erin');
const admin = fc.constantFrom(...ADMINISTRATORS, 'carol' as const);
const label = sometimes(fc.constantFrom('env=prod', 'env=test', 'env-', 'tier=gold'));
const keysFrom = sometimes(fc.constantFrom('cluster' as const, 'own file' as const));
const reason = fc.constantFrom('incident', 'deploy');
const stopsAt = fc.constantFrom(...Array<undefined>(8).fill(undefined), 1, 2, 3, 4);

/** How often each step is taken, and its arguments. */
const CHOICES: {
  readonly [Name in StepName]: readonly [
    weight: number,
    fields: { readonly [Field in keyof Arguments[Name]]: fc.Arbitrary<Arguments[Name][Field]> },
    only?: Setup,
  ];
} = {
  invite: [8, { by, id, label, dropsKeys: rarely, isKeptBack: rarely, keysFrom }],
  install: [6, { id }],
  rollOut: [2, { by, dropsKeys: fc.boolean(), keysFrom }],
  apply: [2, { by, via, isEdited: fc.boolean() }],
  block: [6, { by, via, user, stopsAt }],
  unblock: [6, { by, via, user, stopsAt }],
  revoke: [2, { by, via, id, stopsAt }],
  readmit: [8, { by, via, id, invitesFirst: fc.boolean(), stopsAt }],
  remove: [1, { by, via, id, stopsAt }],
  startMaintenance: [5, { by, via, id: first, reason, isTyped: rarely, stopsAt }],
  endMaintenance: [2, { by, via, id: first, stopsAt }],
  repeat: [24, {}],
  renew: [3, { by, via, stopsAt }],
  rotate: [1, { by, via, stopsAt }],
  copyKey: [1, { by }, 'shared key'],
  addAdmin: [2, { by, admin }, 'own keys'],
  removeAdmin: [2, { by, via, admin, stopsAt }, 'own keys'],
  deleteAdmin: [1, { by, admin }, 'own keys'],
  pull: [3, { by }],
  push: [3, { by }],
  stop: [1, { id: first }],
  restart: [2, { id: first, isNewPod: fc.boolean() }],
  partition: [3, { id: first }],
  heal: [3, {}],
  passTime: [1, {}],
};

/** A fault needs several related steps, which an even mix rarely has. So a sequence prefers those of one theme. */
const THEMES: readonly (readonly StepName[])[] = [
  ['invite', 'install', 'renew', 'passTime', 'push'],
  ['block', 'unblock', 'apply', 'startMaintenance', 'endMaintenance', 'partition', 'heal'],
  ['rotate', 'addAdmin', 'removeAdmin', 'deleteAdmin', 'rollOut', 'invite', 'block'],
  ['revoke', 'readmit', 'remove', 'startMaintenance', 'partition', 'heal'],
];

/** Five, so that each meets each of the four themes. */
const LAYOUT_CYCLE: readonly Layout[] = [
  'plain agents',
  'outbound clusters',
  'auth servers',
  'plain agents',
  'outbound clusters',
];

/** Leaves out the steps that could only end in a refusal or do nothing. */
function isWorthTaking({ mesh, pending, repeat }: Readonly<Team>, step: Step): boolean {
  const isHeld = (kind: string, name: string): boolean =>
    mesh.clusters.some(({ directives }) => directives.get(kind, name) !== undefined);
  if (step[0] === 'repeat') return repeat !== undefined;
  if (step[0] === 'install') return pending.has(step[1].id);
  if (step[0] === 'unblock') return isHeld(BLOCK_KIND, step[1].user);
  if (step[0] === 'readmit') return isHeld(REVOCATION, step[1].id) && step[1].id !== step[1].via;
  if (step[0] === 'revoke' || step[0] === 'remove') return step[1].id !== step[1].via;
  if (step[0] === 'removeAdmin' || step[0] === 'deleteAdmin') return step[1].admin !== step[1].by;
  return step[0] !== 'heal' || !mesh.isHealed;
}

function commandOf(step: Step): fc.AsyncCommand<Team, Team> {
  return {
    check: (team) => isWorthTaking(team, step),
    run: async (team) => take(team, step),
    toString: () => formatStep(step),
  };
}

/** The seed also chooses the setup, the layout and the theme. */
export function sequencesFor(seed: number) {
  const setup: Setup = seed % 3 === 0 ? 'shared key' : 'own keys';
  const layout = LAYOUT_CYCLE[Math.abs(seed) % LAYOUT_CYCLE.length] ?? 'auth servers';
  const theme = THEMES[Math.abs(seed) % THEMES.length] ?? [];
  const choices = Object.entries(CHOICES).flatMap(([name, [weight, fields, only = setup]]) => {
    const arbitrary = fc
      .record<object>(fields, { noNullPrototype: true })
      .map((given) => commandOf([name, given] as Step));
    return only === setup ? [{ weight: theme.includes(name as StepName) ? 8 * weight : weight, arbitrary }] : [];
  });
  return { setup, layout, sequences: fc.commands([fc.oneof(...choices)], { maxCommands: MAX_STEPS, size: 'max' }) };
}

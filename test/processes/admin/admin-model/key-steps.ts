/** The steps that change the policy keys. */
import assert from 'node:assert/strict';
import { rotatePolicyKey } from '../../../../src/admin/directives/rotate.ts';
import { addAdmin as addToFolder } from '../../../../src/admin/folder/add-admin.ts';
import { readCa } from '../../../../src/admin/folder/authority.ts';
import { ADMINS, NEXT_POLICY_KEY, POLICY_KEY } from '../../../../src/admin/folder/files.ts';
import { rotationKeyFile } from '../../../../src/admin/folder/keys.ts';
import { createPolicyKey } from '../../../../src/admin/folder/new-policy-key.ts';
import { shortKey } from '../../../../src/base/metadata.ts';
import { RETIREMENT, retirementOf } from '../../../../src/directives/retirement.ts';
import { readKeyFile } from '../../../../src/platform/security/key-file.ts';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { rollOut } from './invitation-steps.ts';
import { type Command, runOnFolder, runOnMesh } from './operation.ts';
import type { Administrator, Team } from './team.ts';

/** Carol has no clone, and never signs. */
type OfAdmin = Command & { readonly admin: Administrator | 'carol' };

function isRetired({ mesh }: Team, key: string): boolean {
  return mesh.clusters.some(({ directives }) => retirementOf(directives, key) !== undefined);
}

async function nameKey(team: Team, command: OfAdmin, publicKey?: string): Promise<void> {
  await runOnFolder(team, command, command, async ({ folder }) =>
    addToFolder(folder, { name: command.admin, publicKey, caKey: (await readCa(folder)).caKey }),
  );
}

/** Somebody whose key is retired returns with a new one. */
export async function addAdmin(team: Team, command: OfAdmin): Promise<void> {
  const clone = command.admin === 'carol' ? undefined : team.clones[command.admin];
  const { pem, publicKey } = newUserKey();
  if (clone !== undefined && isRetired(team, clone.publicKey)) clone.write(POLICY_KEY, pem);
  await nameKey(team, command, clone?.publicKey ?? publicKey);
}

/** With an editor, against the guide. */
export async function deleteAdmin({ clones }: Team, { by, admin }: OfAdmin): Promise<void> {
  clones[by].write(
    ADMINS,
    JSON.stringify(
      clones[by].admins.filter(({ name }) => name !== admin),
      null,
      2,
    ),
  );
}

export async function removeAdmin(team: Team, command: OfAdmin): Promise<void> {
  const { by, admin } = command;
  const { admins, publicKey } = team.clones[by];
  const keys = admins.flatMap((each) => (each.name === admin && each.publicKey !== publicKey ? [each.publicKey] : []));
  await retire(team, command, [admin], keys);
}

/** Replaces the key of the clone: `policy init --next`, new files for all clusters, and `policy rotate`. */
export async function rotate(team: Team, command: Command): Promise<void> {
  const { by } = command;
  const own = { ...command, admin: by };
  if (!team.clones[by].has(NEXT_POLICY_KEY)) {
    await runOnFolder(team, command, {}, async ({ folder }, run) => createPolicyKey({ folder, isNext: true }, run));
  }
  if (team.setup === 'own keys') await nameKey(team, own);
  await rollOut(team, command);
  await retire(team, own, [], [team.clones[by].publicKey]);
}

/** The administrator gets the shared key from the colleague. */
export async function copyKey({ clones }: Team, { by }: Command): Promise<void> {
  clones[by].write(POLICY_KEY, clones[by === 'alice' ? 'bob' : 'alice'].read(POLICY_KEY));
}

/** @param going the keys that the command names */
async function retire(team: Team, command: OfAdmin, from: readonly string[], going: readonly string[]): Promise<void> {
  const { folder } = team.clones[command.by];
  const { path, isNext } = rotationKeyFile(folder, from.length > 0);
  const retired = new Set(
    team.mesh.clusters.flatMap(({ directives }) =>
      [...directives.values()].flatMap(({ name }) => (retirementOf(directives, name) === undefined ? [] : [name])),
    ),
  );
  const request = { from, nextKeyIn: isNext ? folder : undefined };
  const { result } = await runOnMesh(
    team,
    command,
    command,
    async (target, run) => rotatePolicyKey({ ...target, key: async () => readKeyFile(path) }, request, run),
    ({ directives }) =>
      going.every((key) => retirementOf(directives, key) !== undefined) &&
      [...directives.values()].every(({ signer }) => !going.includes(signer)),
  );
  for (const directive of result.sent.filter(({ kind }) => kind === RETIREMENT)) {
    const key = directive.name;
    const isMeant =
      going.includes(key) || retired.has(key) || retirementOf({ get: () => directive }, key) === undefined;
    assert(isMeant, `invariant 5: it has retired the key ${shortKey(key)}, which it does not name`);
  }
  await team.mesh.settle();
  team.ledger.noteSigned(result.sent);
}

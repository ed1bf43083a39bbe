/** The steps that give a cluster its file. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import type { InvitedCluster } from '../../../../src/admin/folder/cluster-list.ts';
import { inviteCluster } from '../../../../src/admin/invitation/invite.ts';
import { shortKey } from '../../../../src/base/metadata.ts';
import { parseInviteFlags } from '../../../../src/cli/invite/flags.ts';
import { BLOCK_KIND } from '../../../../src/directives/block.ts';
import { retirementOf } from '../../../../src/directives/retirement.ts';
import { isRevoked } from '../../../../src/directives/revocation.ts';
import type { Cluster, ClusterFile } from './cluster.ts';
import { isInOrder } from './in-order.ts';
import { blockedIn } from './ledger.ts';
import { type Command, runOnFolder } from './operation.ts';
import type { Team } from './team.ts';

interface Invitation extends Command {
  readonly id: string;
  /** `KEY=VALUE` or `KEY-` */
  readonly label?: string | undefined;
  readonly dropsKeys?: boolean;
  /** Default: the file is installed at once. */
  readonly isKeptBack?: boolean;
  /**
   * `--keep-keys`, with the file that `helm get values` prints, or with the one that the clone has. Default: new keys.
   */
  readonly keysFrom?: 'cluster' | 'own file' | undefined;
}

/** The administrator reads this, and does not rely on the file. */
const COULD_NOT_CHECK = /(?:could|can) ?not (?:be )?(?:check|compare|ask)/;

export async function invite(team: Team, invitation: Invitation): Promise<void> {
  const { by, id, label, dropsKeys = false, isKeptBack = false, keysFrom } = invitation;
  const cluster = team.mesh.cluster(id);
  const listed = team.clones[by].entries.get(id);
  const address = { host: '127.0.0.1', gossipPort: String(cluster.gossipPort), authPort: String(cluster.authPort) };
  if (keysFrom === 'cluster' && cluster.file !== undefined) {
    team.clones[by].write(`${id}.yaml`, stringify(parse(cluster.file.text), { sortMapEntries: true }));
  }
  const previous = team.clones[by].has(`${id}.yaml`) ? team.clones[by].read(`${id}.yaml`) : '';
  const flags = parseInviteFlags(id, {
    ...(listed === undefined && (cluster.kind.isOutbound ? { outbound: true } : address)),
    ...(label !== undefined && { label: [label] }),
    dropPolicyKeys: dropsKeys,
    keepKeys: keysFrom !== undefined,
    output: team.clones[by].path(`${id}.yaml`),
  });
  assert(flags.ok);
  const hasKeys = keysFrom === undefined || (keysFrom === 'cluster' && team.mesh.members.includes(cluster));
  // A pull changes neither the clone's own file of the cluster, nor a revocation of an id that no list has.
  const isFileCurrent = keysFrom === 'cluster' || previous === '' || previous === cluster.file?.text;
  const isAdmissible = listed !== undefined || team.mesh.allKnow(({ directives }) => !isRevoked(directives, id));
  const isRoutine = hasKeys && isFileCurrent && isAdmissible && (await isInOrder(team, by));
  const { result, output, questions } = await runOnFolder(team, invitation, { id }, async ({ folder }, run) => {
    // The administrator ignores all doubts, which is the worst case for the invariants.
    const confirm = async (question: string) => run.confirm(question).then(() => 'yes' as const);
    const invited = await inviteCluster(folder, flags.value, { ...run, confirm });
    if (invited.ok) run.say(...invited.value.notices);
    return invited;
  });
  assert(!isRoutine || (result.ok && questions.length === 0), 'invariant 7: it is refused or questioned');
  if (!result.ok) return;
  const { config: text, cluster: entry } = result.value;
  const settings = parse(text) as { cluster?: Partial<Pick<ClusterFile, 'labels'>>; policy: Pick<ClusterFile, 'keys'> };
  const labels = { ...settings.cluster?.labels };
  const file = { text, from: Date.parse(entry.notBefore), keys: settings.policy.keys, labels };
  const namedLabel = label?.split(/[=-]/)[0];
  for (const [key, value] of Object.entries(listed?.labels ?? {})) {
    assert(key === namedLabel || labels[key] === value, `invariant 5: the label ${key} has changed`);
  }
  if (!COULD_NOT_CHECK.test(output)) {
    checkKeys(team, cluster, file, output);
    // A colleague's invitation with --keep-keys shows in no certificate.
    const showsLabels = (server: Cluster): boolean =>
      isDeepStrictEqual({ ...server.viewOf(cluster)?.labels }, cluster.file?.labels);
    const isOutdated = Date.parse(listed?.notBefore ?? '1970') < (cluster.file?.from ?? 0);
    if (team.mesh.isKnownMember(cluster) && (keysFrom === undefined ? isOutdated : team.mesh.allKnow(showsLabels))) {
      const changed = Object.keys(cluster.file?.labels ?? {}).filter(
        (key) => cluster.kind.ownLabels === undefined && labels[key] !== cluster.file?.labels[key],
      );
      if (listed === undefined) assert.match(output, /member/, `invariant 6: it does not say that ${id} is a member`);
      for (const key of changed.filter((each) => each !== namedLabel && listed !== undefined)) {
        assert(output.includes(key), `invariant 6: it does not say that the colleague's label ${key} changes`);
      }
    }
  }
  if (keysFrom !== undefined) {
    assert.deepEqual(privateKeysIn(text), privateKeysIn(previous), 'invariant 5: --keep-keys has changed the keys');
    assert.deepEqual(datesOf(entry), datesOf(listed), 'invariant 5: --keep-keys has changed the dates');
    if (file.from < (cluster.file?.from ?? 0)) {
      const couldKnow = !COULD_NOT_CHECK.test(output) && team.mesh.isKnownMember(cluster);
      assert(!couldKnow, `invariant 6: it keeps keys that would lock ${id} out`);
      return;
    }
  }
  team.pending.set(id, file);
  if (!isKeptBack) await install(team, { id });
}

function privateKeysIn(text: string): readonly string[] {
  return (text.replaceAll(/\s/g, '').match(/BEGINPRIVATEKEY.*?ENDPRIVATEKEY/g) ?? []).toSorted();
}

function datesOf(entry: InvitedCluster | undefined): readonly (string | undefined)[] {
  return [entry?.notBefore, entry?.notAfter, entry?.renewedAt];
}

function checkKeys({ mesh }: Team, cluster: Cluster, { keys }: ClusterFile, output: string): void {
  const lines = output.split('\n');
  for (const key of keys.filter((each) => !cluster.obeys(each))) {
    if (!mesh.allKnow(({ directives }) => retirementOf(directives, key) !== undefined)) continue;
    const isWarned = lines.some((line) => line.includes(shortKey(key)) && line.includes('retired'));
    assert(isWarned, `invariant 4: ${cluster.id} gains the retired key ${shortKey(key)} without a warning`);
  }
  if (!mesh.isKnownMember(cluster)) return;
  for (const user of blockedIn(cluster.directives)) {
    const signer = cluster.directives.get(BLOCK_KIND, user)?.signer ?? '';
    const isKnown = mesh.allKnow(
      ({ directives }) => blockedIn(directives).includes(user) && directives.get(BLOCK_KIND, user)?.signer === signer,
    );
    if (keys.includes(signer) || !isKnown) continue;
    assert(output.includes(user), `invariant 3: it does not say that ${cluster.id} will discard the block of ${user}`);
  }
}

/** Installs the latest invitation. What a lost key has signed since then, no command could announce. */
export async function install({ mesh, ledger, pending }: Team, { id }: { readonly id: string }): Promise<void> {
  const [cluster, file] = [mesh.cluster(id), pending.get(id)];
  if (file === undefined) return;
  pending.delete(id);
  ledger.discard(cluster.file?.keys.filter((key) => !file.keys.includes(key)) ?? []);
  await cluster.install(file);
  mesh.introduce();
}

/** Invites each cluster of the clone again and installs its file, as the guides ask after a change of keys. */
export async function rollOut(
  team: Team,
  command: Command & Pick<Invitation, 'dropsKeys' | 'keysFrom'>,
): Promise<void> {
  for (const id of team.clones[command.by].entries.keys()) {
    await invite(team, { ...command, id });
    await team.mesh.settle();
  }
}

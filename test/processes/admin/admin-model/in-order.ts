/** The condition of invariant 7, as an observer who sees into each cluster judges it. */
import { isDeepStrictEqual } from 'node:util';
import { askAll } from '../../../../src/admin/directives/ask-all.ts';
import { withMesh } from '../../../../src/admin/directives/context.ts';
import { NEXT_POLICY_KEY } from '../../../../src/admin/folder/files.ts';
import { retirementOf } from '../../../../src/directives/retirement.ts';
import { isRevoked } from '../../../../src/directives/revocation.ts';
import { recordingInvocation } from '../../../helpers/admin/recording-invocation.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import type { Clone } from './clone.ts';
import type { Cluster } from './cluster.ts';
import type { Mesh } from './mesh.ts';
import type { Administrator, Team } from './team.ts';

/**
 * Whether the mesh is healthy and the clone current. If so, it waits until the tunnels work, which follow the gossip.
 */
export async function isInOrder({ mesh, clones }: Team, by: Administrator): Promise<boolean> {
  const clone = clones[by];
  if (!(isHealthy(mesh) && mesh.clusters.every((each) => isCurrentFor(clone, each, mesh)))) return false;
  if (mesh.members.some(({ kind }) => kind.isOutbound && !kind.isAgentOnly)) {
    for (const { id } of mesh.members.filter(({ isServer }) => isServer)) await untilAllRespond(clone, id);
  }
  return true;
}

function isHealthy(mesh: Mesh): boolean {
  const { members } = mesh;
  const isGone = (each: Cluster): boolean => !each.isRunning && mesh.allKnow((one) => one.viewOf(each) === undefined);
  return (
    mesh.isHealed &&
    members.some(({ isServer }) => isServer) &&
    mesh.clusters.every((each) => members.includes(each) || isGone(each))
  );
}

function isCurrentFor(clone: Clone, cluster: Cluster, mesh: Mesh): boolean {
  const { id, file, directives } = cluster;
  const entry = clone.entries.get(id);
  if (!mesh.members.includes(cluster)) {
    return entry === undefined || (entry.revoked === true && mesh.allKnow((each) => isRevoked(each.directives, id)));
  }
  const keys = clone.admins.length > 0 ? clone.admins.map(({ publicKey }) => publicKey) : [clone.publicKey];
  return (
    entry !== undefined &&
    entry.revoked !== true &&
    Date.parse(entry.notBefore) === file?.from &&
    isDeepStrictEqual({ ...entry.labels }, file.labels) &&
    [file.keys, entry.policyKeys].every((each) => isDeepStrictEqual(each?.toSorted(), keys.toSorted())) &&
    keys.includes(clone.publicKey) &&
    keys.every((key) => retirementOf(directives, key) === undefined) &&
    !clone.has(NEXT_POLICY_KEY)
  );
}

async function untilAllRespond({ folder }: Clone, server: string): Promise<void> {
  await eventually({
    what: `${server} has a tunnel to each auth server`,
    deadlineMs: 4 * HANG_MS,
    read: async () =>
      withMesh({ folder, server }, recordingInvocation(), async (context) =>
        [...(await askAll(context, async (each) => each.held()))].filter(([, held]) => !held.ok),
      ),
    until: (silent) => silent.ok && silent.value.length === 0,
  });
}

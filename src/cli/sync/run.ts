import { err, ok } from '../../base/result.ts';
import { ProfileStore } from '../../kubernetes/cluster-profiles/profile-store.ts';
import { ProfileSync } from '../../kubernetes/cluster-profiles/profile-sync.ts';
import type { MeshSource } from '../../kubernetes/sync/object-sync.ts';
import { isPermanent } from '../../net/json-client.ts';
import type { ExitCode } from '../../process/exit-code.ts';
import { fetchMesh, fetchRemoved, isConclusive, type ListedMember } from '../../remote/agent/agent-api.ts';
import { type NodeAccess, type NodeFlags, nodeAccess, nodeName } from '../../remote/agent/node-access.ts';
import { misused } from '../../terminal/complain.ts';
import { type HubFlags, runLoop } from './loop.ts';

/** The unparsed flags of `muster sync cluster-profiles`. */
export interface SyncFlags extends NodeFlags, HubFlags {}

/** `muster sync cluster-profiles`: keeps ClusterProfiles equal to the memberlist until a signal. */
export async function runSync(flags: SyncFlags): Promise<ExitCode> {
  const node = nodeAccess(flags, process.env);
  if (!node.ok) return misused(node.error);
  return runLoop(
    {
      command: 'muster sync cluster-profiles',
      objects: 'ClusterProfiles',
      start: ({ client, namespace, ended }) =>
        new ProfileSync(meshSource(node.value, ended), new ProfileStore(client, namespace)),
    },
    flags,
  );
}

/** @param signal cancels all requests to the agent */
export function meshSource(node: NodeAccess, signal: AbortSignal): MeshSource<ListedMember> {
  return {
    async fetchMesh() {
      const mesh = await fetchMesh(node, { signal });
      if (!mesh.ok) return err({ message: mesh.error.message, isTemporary: !isPermanent(mesh.error) });
      const { warning } = mesh.value;
      if (warning !== undefined) return err({ message: `${nodeName(node)}: ${warning}`, isTemporary: true });
      return ok({ ...mesh.value, isConclusive: isConclusive(mesh.value) });
    },
    fetchRemoved: async () => fetchRemoved(node, { signal }),
  };
}

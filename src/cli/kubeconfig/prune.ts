import type { KubeconfigDocument } from '../../kubernetes/kubeconfig/document.ts';
import { fetchRemoved, isConclusive, type Mesh } from '../../remote/agent/mesh.ts';
import type { NodeAccess } from '../../remote/agent/node-access.ts';

/** An agent that has been running this long lists all members of its mesh that were not removed. */
const SETTLED_MS = 600_000;

/** Members that Muster has written into a kubeconfig and that are missing in the memberlist. */
export interface Missing {
  readonly removed: ReadonlySet<string>;
  /** The agent may not have heard of them yet. */
  readonly unclear: readonly string[];
}

/** Finds the members in a kubeconfig that are missing in the memberlist, and which of them were removed from the mesh. */
export async function findMissing(document: KubeconfigDocument, mesh: Mesh, node: NodeAccess): Promise<Missing> {
  const { name, members, warning, uptime } = mesh;
  const listed = new Set(members.map(({ id }) => id));
  const written = document.clusters.names.flatMap((cluster) => document.clusters.originOf(cluster) ?? []);
  const ids = new Set(written.filter((origin) => origin.mesh === name).map(({ member }) => member));
  const missing = [...ids].filter((id) => !listed.has(id));
  if (missing.length === 0 || warning !== undefined) return { removed: new Set(), unclear: missing };
  const reported = isConclusive(mesh) && uptime >= SETTLED_MS ? new Set(missing) : await fetchRemoved(node);
  const removed = new Set(missing.filter((id) => reported.has(id)));
  return { removed, unclear: missing.filter((id) => !removed.has(id)) };
}

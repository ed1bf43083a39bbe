import { ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../gossip/config.ts';
import type { RequestError } from '../../net/json-client.ts';
import { fetchEvents, fetchInfo, fetchMemberlist, type Memberlist } from './agent-api.ts';
import type { NodeAccess } from './node-access.ts';
import type { RequestOptions } from './request.ts';

/** The complete memberlist of an agent. */
export interface Mesh extends Memberlist {
  /** Safe to print. */
  readonly name: string;
  /** How long the agent has been running, in milliseconds. */
  readonly uptime: number;
}

/**
 * Whether a member that is missing in the memberlist may count as removed. An agent that knows no other may have lost its bootstrap addresses,
 * and different meshes may have the default name.
 */
export function isConclusive({ name, members }: Mesh): boolean {
  return members.length > 1 && name !== DEFAULT_GOSSIP_CONFIG.mesh;
}

/** Fetches the memberlist of a node and the name of its mesh. Never throws. */
export async function fetchMesh(node: NodeAccess, options?: RequestOptions): Promise<Result<Mesh, RequestError>> {
  const [info, list] = await Promise.all([fetchInfo(node, options), fetchMemberlist(node, {}, options)]);
  if (!info.ok) return info;
  if (!list.ok) return list;
  const { mesh: name, startedAt } = info.value.value;
  return ok({ ...list.value, name: printable(name), uptime: list.value.asOf - Date.parse(startedAt) });
}

/**
 * The ids of members whose last event at a node is their removal from the memberlist: by `muster leave`, by `muster forget`, or some days
 * after their death. A node that has restarted since does not know them. Empty if the node does not answer.
 */
export async function fetchRemoved(node: NodeAccess, options?: RequestOptions): Promise<ReadonlySet<string>> {
  const events = await fetchEvents(node, options);
  const lastKinds = new Map(events.ok ? events.value.map(({ event }) => [event.id, event.kind]) : []);
  return new Set([...lastKinds].filter(([, kind]) => kind === 'removed').map(([id]) => id));
}

import type { MusterNode } from '../../../src/node/muster-node.ts';
import { judgedListOf } from '../../../src/node/ports/memberlist.ts';
import { configOf } from '../../unit/platform/config/inputs.ts';

/** The list that an agent without a service would give the readers of this node. The node must not have started. */
export function judgedPortOf(node: MusterNode) {
  const service = { isFirstCheckOpen: false };
  return judgedListOf(node, configOf({ flags: { nodeId: node.id } }), service, { warnings: () => [] }).port;
}

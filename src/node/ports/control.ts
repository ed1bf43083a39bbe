import type { ControlPort } from '../../http/api/control/control-port.ts';
import type { DirectivesPort } from '../../http/middleware/directive-routes.ts';
import { HttpError } from '../../http/middleware/errors.ts';
import { type EffectiveConfig, isReplica } from '../../platform/config/effective.ts';
import type { MusterNode } from '../muster-node.ts';

/** Adapts a node to the interface that the control API expects. */
export function controlPort(node: MusterNode, config: EffectiveConfig): ControlPort {
  const { driver, storage } = node;
  return {
    isReplica: isReplica(config),
    isOutbound: config.outbound,
    metadata: () => driver.metadata.current,
    setMetadata: (metadata) => node.setMetadata(metadata),
    join: (targets) => node.join(targets),
    leave: async () => node.leave(true),
    forget: (id) => {
      const member = node.member(id);
      if (member === undefined) return 'unknown';
      if (member.state !== 'DEAD') return 'alive';
      driver.take({ kind: 'forget', id });
      return 'forgotten';
    },
    store: async () => {
      await storage.writeFile();
      return storage.fileErrorCode;
    },
  };
}

/** Adapts a node to the routes on which administrators read and send directives. */
export function directivesPort(node: MusterNode, current: () => EffectiveConfig): DirectivesPort {
  const { directives, storage } = node;
  const { nodeId, mesh } = current();
  return {
    cluster: nodeId,
    trust: () => ({ mesh, keys: current().policy.keys }),
    held: () => directives.current,
    add: async (sent) => {
      if (node.status().leaving) throw new HttpError('LEAVING', 'This agent is leaving its mesh, or has left it.');
      return node.addDirectives(sent);
    },
    checksum: () => directives.current.checksum,
    storageErrorCode: () => storage.fileErrorCode,
  };
}

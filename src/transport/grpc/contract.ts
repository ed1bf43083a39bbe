import { fileURLToPath } from 'node:url';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';

// The exports of this module must be plain JSON. The build runs the module and bundles only their values
// (scripts/bundle.mjs), so that an agent starts without loading a protobuf parser.

/** The full name of the service in `proto/gossip.proto`. */
export const GOSSIP_SERVICE = 'muster.gossip.v1alpha1.GossipService';

/** The definition of a gRPC method without its codec. */
export interface MethodShape {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}

const definitions = loadSync(fileURLToPath(new URL('../../../proto/gossip.proto', import.meta.url)));

/** The methods of the service by name. */
export const GOSSIP_METHODS: Readonly<Record<string, MethodShape>> = Object.fromEntries(
  Object.entries(definitions[GOSSIP_SERVICE] as ServiceDefinition).map(
    ([name, { path, requestStream, responseStream }]) => [name, { path, requestStream, responseStream }],
  ),
);

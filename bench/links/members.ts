/** A process that holds several outbound members. */
import { setTimeout as delay } from 'node:timers/promises';
import type { MusterNode } from '../../src/node/muster-node.ts';
import { localNode } from '../../test/helpers/node/local-node.ts';
import type { Issued } from '../../test/helpers/platform/certificates.ts';
import { MESH } from '../../test/helpers/transport/linked-nodes.ts';

/** Starts more members, or none. The response is the number of members in this process that have a link. */
export interface MembersRequest {
  readonly start: readonly { readonly id: string; readonly credentials: Issued }[];
  readonly ca: string;
  readonly relay: string;
}

/** All members verify the record of a new one, and here they share the cores. */
const PACE_MS = 700;

const nodes: MusterNode[] = [];

process.setSourceMapsEnabled(false);
process.on('message', (request: MembersRequest) => void serve(request));
process.once('disconnect', () => process.exit());

async function serve({ start, ca, relay }: MembersRequest): Promise<void> {
  for (const { id, credentials } of start) {
    const { cert, key } = credentials;
    const flags = { outbound: true, logLevel: 'error', gossipTlsCert: cert, gossipTlsKey: key, gossipTlsCa: ca };
    const node = localNode({ id, mesh: MESH, join: [relay], flags, log: () => undefined });
    nodes.push(node);
    await node.start();
    await node.ready;
    await delay(PACE_MS);
  }
  process.send?.(nodes.filter((node) => node.status().linkedRelays?.length === 1).length);
}

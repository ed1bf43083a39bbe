// @module-tag long
import { describe, expect, it } from 'vitest';
import { directTransport, wireTransport } from '../../../../sim/engine/transport.ts';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import type { Heartbeat } from '../../../../src/gossip/contract/messages.ts';
import { Fingerprint } from '../../../../src/store/fingerprint.ts';
import { EPOCH } from '../../../helpers/gossip/virtual-mesh.ts';
import { digestOf, recordOf } from '../../../helpers/store/records.ts';

function heartbeat(entries: number): Heartbeat {
  const ids = Array.from({ length: entries }, (_, index) => `node-${100 + index}`);
  return {
    source: nodeId('node-1'),
    mesh: 'sim',
    sentAt: unixMillis(EPOCH),
    digest: digestOf(ids.map((id) => recordOf({ id, version: EPOCH, address: `${id}:7946` }))),
    fingerprint: new Fingerprint(1, 2),
  };
}

describe('estimated size of a message', () => {
  it.each([0, 10, 800])('is within 16 bytes of the encoded one with %i digest entries', (entries) => {
    const message = heartbeat(entries);
    const difference = directTransport.heartbeat(message).bytes - wireTransport.heartbeat(message).bytes;
    expect(Math.abs(difference)).toBeLessThanOrEqual(16);
  });
});

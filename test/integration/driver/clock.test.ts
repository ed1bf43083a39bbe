import { describe, expect, onTestFinished, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { type Clock, systemClock } from '../../../src/driver/clock.ts';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import { metadataOf } from '../../../src/wire/metadata.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { localNode } from '../../helpers/node/local-node.ts';

const HOUR = 3_600_000;

/** A clock whose wall time is off by this many ms, with the right monotonic time. */
function clockOff(offset: number): Clock {
  return () => {
    const { monotonic, wall } = systemClock();
    return { monotonic, wall: unixMillis(wall + offset) };
  };
}

describe('a node that restarts without a data directory', () => {
  test.for([
    { what: 'an hour behind', offset: -HOUR },
    { what: 'an hour ahead', offset: HOUR },
  ])('has its new metadata accepted although its clock is $what', async ({ offset }) => {
    const first = await started(localNode({ id: 'first' }));
    const join = [first.address];
    const witness = await started(localNode({ id: 'witness', join }));
    const former = await started(localNode({ id: 'restarted', join, labels: ['life=first'] }));
    const others = [first, witness];
    await eventually({
      what: 'all have the metadata of its first process',
      read: () => others.map((node) => lifeOf(node)),
      until: (lives) => lives.every((life) => life === 'first HEALTHY'),
    });
    await former.stop();

    const again = await started(localNode({ id: 'restarted', join, labels: ['life=second'], clock: clockOff(offset) }));
    await eventually({
      what: 'all have the metadata of its second process',
      read: () => [...others, again].map((node) => lifeOf(node)),
      until: (lives) => lives.every((life) => life === 'second HEALTHY'),
    });
    for (const node of [...others, again]) {
      expect(node.members()).toHaveLength(3);
      expect(node.members().find(({ id }) => id === again.id)?.address).toBe(again.address);
      expect(node.status().duplicateIds).toStrictEqual([]);
    }
  });
});

async function started(node: MusterNode): Promise<MusterNode> {
  onTestFinished(async () => node.stop());
  await node.start();
  return node;
}

/** Which process of the restarted member a node shows, and in which state. */
function lifeOf(node: MusterNode): string {
  const member = node.members().find(({ id }) => id === 'restarted');
  if (member === undefined) return 'unknown';
  const metadata = metadataOf(member.metadata);
  return `${metadata.ok ? metadata.value.labels['life'] : 'none'} ${member.state}`;
}

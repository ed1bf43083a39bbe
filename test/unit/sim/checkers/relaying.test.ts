import { beforeEach, describe, expect, it } from 'vitest';
import type { Checker } from '../../../../sim/checkers/checker.ts';
import { relaying } from '../../../../sim/checkers/relaying.ts';
import { nodeId } from '../../../../src/base/brands.ts';
import type { Effect } from '../../../../src/gossip/contract/effect.ts';
import { outboundAddress } from '../../../../src/store/outbound-address.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { Stage } from '../../../helpers/sim/sim-stage.ts';

const CLUSTER = { apiEndpoint: '', apiPort: 443, labels: {} };
/** n2 is outbound, and n0 its relay. */
const MEMBER = {
  address: outboundAddress(nodeId('n2')),
  metadata: encodeMetadata({ ...CLUSTER, relays: [nodeId('n0')] }),
};
const RELAY = { metadata: encodeMetadata({ ...CLUSTER, relaysGossip: true }) };

let stage: Stage;
let checker: Checker;

const check = (node: string, effect: Effect): void => checker.onStep?.(stage.step(node, [effect]));

function push(node: string, address: string, ...members: readonly string[]): void {
  const delta = members.flatMap((member) => stage.core(node).record(member) ?? []);
  const message = { source: nodeId(node), mesh: '', delta, digest: new Map(), pushOnly: true };
  check(node, { kind: 'sendDiff', exchange: stage.number(), address, message });
}

function accuse(node: string, member: string): void {
  stage.setRecord(node, member, { ...(member === 'n2' ? MEMBER : {}), state: 'SUSPECTED_DEAD' });
  push(node, 'other:7946', member);
}

function showOrphan(): void {
  const changed = stage.changed('n1', 'n2', 'HEALTHY');
  if (changed.kind !== 'event' || changed.event.kind !== 'memberChanged') throw new Error('no change');
  check('n1', { kind: 'event', event: { ...changed.event, to: 'SUSPECTED_DEAD', isOrphan: true } });
}

describe('relaying', () => {
  beforeEach(() => {
    stage = new Stage(3);
    stage.world.host('n2').role = 'outbound';
    for (const node of stage.world.hosts.keys()) {
      stage.setRecord(node, 'n0', RELAY);
      stage.setRecord(node, 'n2', MEMBER);
    }
    checker = stage.checker(relaying);
    checker.onStep?.(stage.step('n2'));
  });

  it('nobody calls an outbound member without a link', () => {
    expect(() => push('n1', MEMBER.address)).toThrow('without a link');
  });

  it('only an outbound member opens a link', () => {
    const open = { kind: 'openLink', relay: nodeId('n0'), address: 'n0:7946' } as const;
    check('n2', open);
    expect(() => check('n1', open)).toThrow('opens a link');
  });

  it('an outbound member starts no accusation', () => {
    expect(() => accuse('n2', 'n1')).toThrow('it is outbound, and the first');
  });

  it('only its relay starts the accusation of an outbound member', () => {
    expect(() => accuse('n1', 'n2')).toThrow('not a relay of this member');
  });

  it('anybody may pass an accusation on', () => {
    accuse('n0', 'n2');
    accuse('n0', 'n1');
    expect(() => [accuse('n1', 'n2'), accuse('n2', 'n1')]).not.toThrow();
  });

  it('a member is an orphan only if its relay is not HEALTHY or no longer relays', () => {
    expect(showOrphan).toThrow('its relay n0 HEALTHY');
    stage.setRecord('n1', 'n0', { ...RELAY, state: 'DEAD' });
    showOrphan();
    stage.setRecord('n1', 'n0', { metadata: encodeMetadata(CLUSTER) });
    showOrphan();
  });
});

import * as fc from 'fast-check';
import { nodeId } from '../../../src/base/brands.ts';
import { judgedJson } from '../../../src/memberlist/json/memberlist-json.ts';
import { type Behaviour, Rig } from './rig.ts';

const OWN = nodeId('own');
const PEERS = ['a', 'b', 'c'].map(nodeId);

/** An agent whose requests stay open until an event ends them. */
export const newAgent = (peers: readonly string[] = PEERS) => new Rig([...peers, OWN], { delaysListeners: true });

export function readAll({ list }: Rig) {
  return { members: list.port.members().map(judgedJson), ...list.services({ selector: [], prefer: [] }) };
}

export const listed = <Member>(members: ReadonlyMap<string, Member | undefined>): Member[] =>
  [...members.keys()].toSorted().flatMap((id) => members.get(id) ?? []);

const peer = fc.constantFrom(...PEERS);
const event = fc.oneof(
  fc.record({
    id: peer,
    state: fc.constantFrom('healthy', 'asking', 'suspected', 'fromSnapshot', 'lost', 'dead', 'removed'),
    isReady: fc.constantFrom(true, true, true, false),
  }),
  fc.record({
    id: fc.constant(OWN),
    state: fc.constantFrom('healthy' as const, 'asking' as const),
    isReady: fc.boolean(),
  }),
  fc.record({ isIsolated: fc.boolean() }),
  fc.record({
    id: fc.constant(OWN),
    findings: fc.record({ isCopy: fc.boolean(), lastCheckFailure: fc.constantFrom('refused', 'timeout', undefined) }),
  }),
  fc.record({ id: peer, findings: fc.constantFrom({ refusedCertificate: 'certificate_replaced' }, undefined) }),
  {
    weight: 3,
    arbitrary: fc.record({
      outcome: fc.constantFrom<Behaviour>(200, 502, 502, 'timeout', 'unknown'),
    }),
  },
  { weight: 3, arbitrary: fc.record({ ms: fc.constantFrom(100, 1_000, 3_000, 31_000), isStep: fc.boolean() }) },
);
export type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never;
export const events = fc.array(event, { maxLength: 60, size: 'max' });
export const RUNS = { seed: Number(process.env['FUZZ_SEED'] ?? 1), numRuns: 150 };

/** @param afterReply runs after each of the requests that an outcome ends */
export function apply(agent: Rig, next: Event, afterReply?: () => void): void {
  if ('state' in next) {
    if (next.state === 'removed') agent.remove(next.id);
    else agent.publish(next.id, next.isReady ? {} : { service: undefined }, next.state);
  } else if ('outcome' in next) {
    // An outcome may start further requests. Those stay open, whichever URL they go to.
    const open = [...agent.open];
    for (const { end } of open) {
      end(next.outcome);
      afterReply?.();
    }
  } else if ('ms' in next) {
    agent.skip(next.ms);
    if (next.isStep) agent.list.update();
  } else {
    if ('isIsolated' in next) agent.isIsolated = next.isIsolated;
    else if (next.findings === undefined) agent.findings.delete(next.id);
    else agent.findings.set(next.id, next.findings);
    agent.list.update();
  }
}

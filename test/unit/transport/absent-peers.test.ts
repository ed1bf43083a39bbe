import { expect, test, vi } from 'vitest';
import { millis } from '../../../src/base/brands.ts';
import { REVOCATION, revocationContent } from '../../../src/directives/revocation.ts';
import type { MemberView } from '../../../src/gossip/contract/view.ts';
import { DirectiveSet } from '../../../src/store/directive-set.ts';
import { AbsentPeers, type AbsentPeersOptions } from '../../../src/transport/absent-peers.ts';
import { PolicyAuthor } from '../../helpers/directives/policy-author.ts';

const REMOVED = 'ap.test:443';
const OTHER = 'us.test:443';
const author = new PolicyAuthor();

function setUp(options: Partial<AbsentPeersOptions> = {}) {
  const list: Pick<MemberView, 'address' | 'state' | 'isLocal'>[] = [];
  const add = (address: string, state: MemberView['state'], isLocal = false): void =>
    void list.push({ address, state, isLocal });
  add('eu.test:443', 'HEALTHY', true);
  const directives = new DirectiveSet();
  const remove = (id: string, address: string): void => {
    const content = revocationContent({ revoked: false, from: 1, removed: true, address });
    directives.add(author.sign(id, { kind: REVOCATION, content }));
  };
  remove('ap', REMOVED);
  const time = { now: 0 };
  const members = vi.fn(() => list);
  const absent = new AbsentPeers({
    members,
    revision: () => list.length,
    directives: () => directives,
    monotonic: () => millis(time.now),
    isConfigured: () => true,
    isRemembered: () => false,
    ...options,
  });
  /** Lets a join fail every two seconds, as the core does, and returns the seconds at which one was made. */
  const failFor = (seconds: number): readonly number[] => {
    const made: number[] = [];
    for (let second = 0; second < seconds; second += 2) {
      if (absent.admitJoin(REMOVED)) made.push(second);
      if (absent.isObsolete(REMOVED)) absent.noteFailedJoin(REMOVED);
      time.now += 2_000;
    }
    return made;
  };
  return { absent, add, remove, failFor, list, members, directives };
}

test('the address of a removed cluster is called once a minute while the node has a healthy peer', () => {
  const { add, failFor } = setUp();
  add('sa.test:443', 'SUSPECTED_DEAD');
  expect(failFor(6)).toEqual([0, 2, 4]);
  add(OTHER, 'HEALTHY');
  expect(failFor(130)).toEqual([0, 60, 120]);
});

test('the pause of a removed address ends when the node loses its last healthy peer', () => {
  const { add, failFor, list } = setUp();
  add(OTHER, 'HEALTHY');
  expect(failFor(6)).toEqual([0]);
  list.pop();
  expect(failFor(6)).toEqual([0, 2, 4]);
});

test.each(['HEALTHY', 'SUSPECTED_DEAD', 'DEAD'] as const)(
  'a %s member at a removed address ends its pause',
  (state) => {
    const { add, failFor } = setUp();
    add(OTHER, 'HEALTHY');
    expect(failFor(6)).toEqual([0]);
    add(REMOVED, state);
    expect(failFor(6)).toEqual([0, 2, 4]);
  },
);

test('a removed address at which an agent responds has no pause', () => {
  const { absent, add } = setUp();
  add(OTHER, 'HEALTHY');
  expect([absent.admitJoin(REMOVED), absent.admitJoin(REMOVED)]).toEqual([true, true]);
});

test.each([
  ['a removed cluster', REMOVED, [], true],
  ['the resolved name of a removed cluster', 'ap.test@192.0.2.1:443', [], true],
  ['a dead member', 'us.test@192.0.2.1:443', [[OTHER, 'DEAD']], true],
  ['a dead member behind a headless Service', 'pods.test@192.0.2.1:443', [['192.0.2.1:443', 'DEAD']], true],
  ['a cluster that was never met', OTHER, [], false],
  ['another name at the router of a dead member', 'sa.test@192.0.2.1:443', [[OTHER, 'DEAD']], false],
  ['a suspected member', OTHER, [[OTHER, 'SUSPECTED_DEAD']], false],
  ['a suspected member that has taken a removed address', REMOVED, [[REMOVED, 'SUSPECTED_DEAD']], false],
  [
    'a renamed member whose old name is dead',
    OTHER,
    [
      [OTHER, 'SUSPECTED_DEAD'],
      [OTHER, 'DEAD'],
    ],
    false,
  ],
] as const)('whether nobody is expected at the address of %s', (_, address, members, isAbsent) => {
  const { absent, add } = setUp();
  for (const [advertised, state] of members) add(advertised, state);
  expect(absent.isAbsent(address)).toBe(isAbsent);
});

test('members and directives are read again only after they have changed', () => {
  const { absent, remove, failFor, members, directives } = setUp();
  const values = vi.spyOn(directives, 'values');
  failFor(100);
  expect(absent.isAbsent(OTHER)).toBe(false);
  expect([members.mock.calls.length, values.mock.calls.length]).toEqual([1, 1]);
  remove('us', OTHER);
  expect(absent.isAbsent(OTHER)).toBe(true);
});

test('a removed address from the saved state is called only if a new member has taken it', () => {
  const saved = { isConfigured: () => false };
  expect(setUp(saved).failFor(130)).toEqual([]);
  expect(setUp({ ...saved, isRemembered: () => true }).failFor(4)).toEqual([0, 2]);
  const { add, failFor } = setUp(saved);
  add(REMOVED, 'DEAD');
  expect(failFor(4)).toEqual([0, 2]);
});

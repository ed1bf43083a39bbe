import { expect, test } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { MAINTENANCE, maintenanceContent } from '../../../../src/directives/maintenance.ts';
import { DirectiveNews } from '../../../../src/node/events/directive-news.ts';
import { DirectiveSet } from '../../../../src/store/directive-set.ts';

const STARTED_AT = 1_000;
const NONE = new DirectiveSet().checksum;

function agent() {
  const news = new DirectiveNews(unixMillis(STARTED_AT));
  const held = new DirectiveSet();
  return {
    sign: (kind: string, version: number, reason?: string) => {
      held.add({
        kind,
        name: 'eu',
        version,
        content: maintenanceContent(reason),
        signer: '',
        signature: Uint8Array.of(),
      });
      return { ids: news.take(held), checksum: held.checksum };
    },
    tells: (from: string, to: string, field: 'policyHeld' | 'policyEnforced' = 'policyHeld') =>
      news.signedChanges.admit(nodeId('us'), { field, from, to }),
  };
}

test('the start, a new reason and the end of a maintenance concern its cluster, and are no other signed change', () => {
  const { sign, tells } = agent();
  let last = sign('revocation', 2_000).checksum;
  expect(tells(NONE, last)).toBe(true);
  for (const [at, reason] of ['a', 'b', undefined].entries()) {
    const { ids, checksum } = sign(MAINTENANCE, 3_000 + at, reason);
    expect([ids, tells(last, checksum)]).toEqual([['eu'], false]);
    last = checksum;
  }
});

test('a signed change is told once, also if a maintenance follows at once, and not after a restart', () => {
  const { sign, tells } = agent();
  const old = sign('block', STARTED_AT - 1).checksum;
  expect(tells(NONE, old)).toBe(false);
  sign('revocation', 2_000);
  const { checksum } = sign(MAINTENANCE, 2_001);
  expect([tells(old, checksum), tells(checksum, NONE), tells(NONE, checksum)]).toEqual([true, false, false]);
});

test('a sign-in server is told to begin and to cease enforcing, but not to follow a maintenance', () => {
  const { sign, tells } = agent();
  const [first = '', second = ''] = ['a', 'b'].map((reason, at) => sign(MAINTENANCE, 2_000 + at, reason).checksum);
  expect(tells('', first, 'policyEnforced')).toBe(true);
  expect(tells(first, second, 'policyEnforced')).toBe(false);
  expect(tells(second, '', 'policyEnforced')).toBe(true);
});

import { expect, it } from 'vitest';
import { LastErrors } from '../../../../src/transport/grpc/last-errors.ts';

const DEAD = { address: 'a.test:7946', state: 'DEAD', left: false, reachability: 'direct' } as const;

it.each([
  ['a dead member has one', DEAD, 'refused'],
  ['an indirect member has one', { ...DEAD, state: 'HEALTHY', reachability: 'indirect' }, 'refused'],
  ['an unreachable member has one', { ...DEAD, state: 'HEALTHY', unreachable: true }, 'refused'],
  ['a member that is well has none', { ...DEAD, state: 'HEALTHY' }, undefined],
  ['a member that has left has none', { ...DEAD, left: true }, undefined],
  ['a member that has moved has none', { ...DEAD, address: 'b.test:7946' }, undefined],
] as const)('last error: %s', (_name, member, expected) => {
  const errors = new LastErrors();
  errors.note(DEAD.address, 'refused');
  expect(errors.of(member)).toBe(expected);
});

it('last error: text of a peer is printable and short, and a success removes it', () => {
  const errors = new LastErrors();
  errors.note(DEAD.address, `\u001b${'no '.repeat(1_000)}`);
  expect(errors.of(DEAD)).toBe(`${'no '.repeat(80)}…`);
  errors.note(DEAD.address, undefined);
  expect(errors.of(DEAD)).toBeUndefined();
});

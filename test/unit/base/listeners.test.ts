import { expect, it } from 'vitest';
import { Listeners } from '../../../src/base/listeners.ts';

it('calls listeners in their order, but not one that an earlier listener has just removed', () => {
  const listeners = new Listeners<string>();
  const { add } = listeners;
  const calls: string[] = [];
  add((event) => calls.push(`first ${event}`));
  add((event) => {
    if (event === 'b') removeLast();
  });
  const removeLast = add((event) => calls.push(`last ${event}`));
  listeners.notify('a');
  listeners.notify('b');
  expect(calls).toEqual(['first a', 'last a', 'first b']);
});

import { expect, onTestFinished, test, vi } from 'vitest';
import { MEMBERLIST, setUp } from '../fixture.ts';
import { getPage } from '../html.ts';

test('templates are compiled only for the first request', async () => {
  const { app } = setUp();
  // Eta compiles a template by making a function of its text.
  const compile = vi.spyOn(globalThis, 'Function');
  onTestFinished(() => compile.mockRestore());
  for (const search of ['a', 'b']) await getPage(app, `${MEMBERLIST}?q=${search}`);
  expect(compile.mock.calls.filter((texts) => texts.join().includes('Skip to the members'))).toHaveLength(1);
});

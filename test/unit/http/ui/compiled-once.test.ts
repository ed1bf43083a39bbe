import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { MEMBERLIST, setUp } from '../fixture.ts';
import { getPage } from '../html.ts';

vi.mock('node:fs', { spy: true });

test('templates are read and compiled only for the first request', async () => {
  const { app } = setUp();
  for (const search of ['a', 'b']) await getPage(app, `${MEMBERLIST}?q=${search}`);
  expect(vi.mocked(readFileSync).mock.calls.filter(([path]) => String(path).endsWith('grid.eta'))).toHaveLength(1);
});

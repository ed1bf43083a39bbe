import { once } from 'node:events';
import { expect, test } from 'vitest';
import { err } from '../../../src/base/result.ts';
import type { NodeAccess } from '../../../src/remote/node-access.ts';
import { fetchOutages } from '../../../src/remote/outages.ts';

test('fetchOutages cancels the search of a login whose servers stay silent', async () => {
  const node: NodeAccess = {
    url: new URL('https://127.0.0.1'),
    read: async (_path, signal = new AbortController().signal) => {
      await once(signal, 'abort');
      return err({ message: 'cancelled' });
    },
  };
  expect(await fetchOutages(node, 'us')).toEqual(err({ message: 'cancelled' }));
});

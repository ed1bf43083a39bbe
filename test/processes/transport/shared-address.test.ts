import { expect, test } from 'vitest';
import { reconnectBesideStrangers } from '../../helpers/transport/shared-address.ts';

test('behind a gateway: 100 members reconnect at once through one address, beside ten failed TLS handshakes a second', async () => {
  const { timesMs, refused } = await reconnectBesideStrangers(100, 10);
  expect(refused).toBeGreaterThan(10);
  expect(timesMs).toHaveLength(100);
});

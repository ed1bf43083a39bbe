// @module-tag alone
import { test } from 'vitest';
import { expectEveryWatcherToBeTold } from '../../helpers/http/watched-changes.ts';

test('1,000 watches of each transport receive each of 500 changes once and in order', async (context) => {
  await expectEveryWatcherToBeTold(context, { streams: 1_000, sockets: 100, channelsOfEach: 10, changes: 500 });
});

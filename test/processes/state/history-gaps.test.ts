import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'vitest';
import { agentsOf } from '../../helpers/node/agents.ts';
import { expectTrueGaps } from '../../helpers/node/history-restarts.ts';

test('history in a data folder: the time before a kill has a true cause', { tags: 'full' }, async (context) => {
  const agents = agentsOf(context);
  const folder = await agents.directory();
  await expectTrueGaps(
    async () => agents.start('eu', '--data-dir', folder),
    async () => readFile(join(folder, 'history.json.gz')),
  );
});

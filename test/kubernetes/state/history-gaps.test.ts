import { test } from 'vitest';
import { HISTORY_KEY } from '../../../src/state/snapshot/state-rules.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { expectTrueGaps } from '../../helpers/node/history-restarts.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { StoredSecret } from './stored-secret.ts';

test('history in a state Secret: the time before a kill has a true cause', { tags: 'full' }, async (context) => {
  const secret = await StoredSecret.create(await sharedApiServer());
  const agents = new Agents(secret.env);
  context.onTestFinished(async () => agents.dispose());
  await agents.certify('eu');
  await expectTrueGaps(
    async () => agents.start('eu', '--replicated'),
    async () => secret.value(HISTORY_KEY),
  );
});

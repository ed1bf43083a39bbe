import { test } from 'vitest';
import { HISTORY_KEY } from '../../../src/node/snapshot/state-rules.ts';
import { Agents } from '../../helpers/agent/agents.ts';
import { expectTrueGaps } from '../../helpers/agent/history-restarts.ts';
import { ApiServer } from '../lab/api-server.ts';
import { StoredSecret } from '../node/state/stored-secret.ts';

test('history in a state Secret: the time before a kill has a true cause', { tags: 'full' }, async (context) => {
  const api = await ApiServer.start();
  context.onTestFinished(async () => api.stop());
  const secret = await StoredSecret.create(api);
  const agents = new Agents(secret.env);
  context.onTestFinished(async () => agents.dispose());
  await agents.certify('eu');
  await expectTrueGaps(
    async () => agents.start('eu', '--replicated'),
    async () => secret.value(HISTORY_KEY),
  );
});

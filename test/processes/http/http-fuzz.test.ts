import { test } from 'vitest';
import { fuzzHttp } from '../../helpers/http/http-fuzz.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { MEASURABLE } from '../../helpers/node/measurable.ts';

test('20,000 random and hostile requests do no harm', async (context) => {
  const agents = new Agents(MEASURABLE);
  context.onTestFinished(async () => agents.dispose());
  await fuzzHttp(agents, 20_000);
});

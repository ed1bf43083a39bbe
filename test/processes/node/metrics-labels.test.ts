import { expect, onTestFinished, test } from 'vitest';
import { AgentProcess, MEMBERLIST } from '../../helpers/node/agent-process.ts';

const LABELS = { env: 'prod', role: 'primary', customer: 'initech' };

test.each([
  [[], ['env', 'role']],
  [
    ['--metrics-labels', 'customer,env'],
    ['customer', 'env'],
  ],
  [['--metrics-labels='], []],
])('with %j, /metrics shows only the labels %j, in any series', async (flags, shown) => {
  const labels = Object.entries(LABELS).flatMap(([key, value]) => ['--label', `${key}=${value}`]);
  const agent = new AgentProcess('eu', [...labels, ...flags]);
  onTestFinished(async () => {
    agent.kill('SIGKILL');
    await agent.exited;
  });
  await agent.ready();
  // A request must not bring a label into the metrics either.
  expect(await (await agent.get(`${MEMBERLIST}?labelSelector=customer=initech`)).text()).toContain('initech');
  const lines = (await (await agent.get('/metrics')).text()).split('\n');
  const expected = Object.entries(LABELS)
    .filter(([key]) => shown.some((each) => each === key))
    .map(([key, value]) => `muster_member_label{member="eu",key="${key}",value="${value}"} 1`);
  expect(new Set(lines.filter((line) => /"(?:prod|primary)"|customer|initech/.test(line)))).toEqual(new Set(expected));
});

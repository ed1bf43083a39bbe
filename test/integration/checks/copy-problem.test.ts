import { expect, test } from 'vitest';
import { invariant } from '../../../src/base/invariant.ts';
import { detailLines } from '../../../src/cli/members/summary.ts';
import { fetchJudged } from '../../../src/remote/judged-list.ts';
import { nodeAccess } from '../../../src/remote/node-access.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { startAgent } from '../../helpers/sign-in/policy-cluster.ts';

test('a copy has a problem in its own list, page and commands, until it takes over', async () => {
  let isCopy = true;
  const { url } = await startAgent([], {}, () => isCopy);
  const read = async (accept: string) =>
    (await fetch(`${url}/api/v1alpha1/memberlist`, { headers: { accept } })).text();
  expect(JSON.parse(await read('application/json'))).toMatchObject([
    { health: 'DEGRADED', problems: [{ kind: 'link' }] },
  ]);
  expect(await read('text/html')).toContain('agent is a copy');

  const access = nodeAccess({}, {}, url);
  const list = access.ok ? await fetchJudged(access.value, {}) : undefined;
  invariant(list?.ok === true, 'the agent responds');
  expect(JSON.stringify(detailLines(list.value.members))).toMatch(
    /is a copy.*keep both, see docs\/operate\/backup\.md/,
  );
  expect(list.value.members).toMatchObject([{ isCopy: true }]);

  isCopy = false;
  await expect.poll(async () => read('application/json'), { timeout: HANG_MS }).not.toContain('copy');
});

import { expect, test } from 'vitest';
import { outcomeOfStatus } from '../../../../src/platform/net/url-probe.ts';

test.each([401, 403, 407])('URL check: a root that returns %i refuses the agent, which is no failure', (status) => {
  expect(outcomeOfStatus(status)).toBe('refusal');
});

import { expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { RefusedCertificates } from '../../../../src/transport/tls/refused-certificates.ts';

const id = nodeId('store');

it.each([
  ['refusals that last', 'certificate_replaced', [0, 3], 3, 'HEALTHY', true],
  ['connections that began just before a new certificate', 'certificate_replaced', [0, 1, 2], 5, 'HEALTHY', false],
  ['two refusals a minute apart', 'certificate_replaced', [0, 60], 60, 'DEAD', false],
  ['a healthy member whose second agent has stopped', 'certificate_replaced', [0, 3], 18, 'HEALTHY', false],
  ['a dead member that retries seldom', 'certificate_replaced', [0, 50], 100, 'DEAD', true],
  ['a dead member that no longer tries', 'certificate_replaced', [0, 3], 63, 'DEAD', false],
  ['a readmitted cluster that has returned to its revoked key', 'certificate_revoked', [0, 3], 3, 'DEAD', true],
  ['a thief beside a readmitted cluster', 'certificate_revoked', [0, 3], 3, 'HEALTHY', false],
  ['a reason that leaves the id unproven', 'certificate_unknown_issuer', [0, 3], 3, 'DEAD', false],
] as const)('refused certificates: %s', (_name, reason, seconds, now, state, isShown) => {
  const refused = new RefusedCertificates();
  for (const second of seconds) refused.note(id, reason, unixMillis(second * 1_000));
  expect(refused.of({ id, state }, unixMillis(now * 1_000))).toBe(isShown ? reason : undefined);
});

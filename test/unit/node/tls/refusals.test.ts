import { expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { refusedCertificate } from '../../../../src/node/tls/refusals.ts';

it.each([
  ['certificate_unknown_issuer', 'compare --gossip-tls-ca of both nodes'],
  ['certificate_not_yet_valid', 'compare the clocks of both hosts'],
  ['certificate_identity', 'compare --mesh and --gossip-tls-identity of both nodes'],
  ['certificate_expired', 'extend it with "muster renew", or replace it by a new one'],
  [
    'certificate_replaced',
    'prod-eu was invited again since. Install the latest file of "muster invite prod-eu", and stop any second agent with this id',
  ],
  ['certificate_usage', 'replace it by a new one, such as with "muster invite prod-eu"'],
])('a refused certificate: says what to do about %s', (reason, remedy) => {
  const expected = `the peer refuses the certificate of this node (${reason}): ${remedy}`;
  expect(refusedCertificate(reason, nodeId('prod-eu'))).toBe(expected);
});

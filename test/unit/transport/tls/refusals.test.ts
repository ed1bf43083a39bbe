import { expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { RevocationNotices, refusedCertificate } from '../../../../src/transport/tls/refusals.ts';

it.each([
  ['certificate_unknown_issuer', 'compare --gossip-tls-ca of both agents'],
  ['certificate_not_yet_valid', 'compare the clocks of both hosts'],
  ['certificate_identity', 'compare --mesh and --gossip-tls-identity of both agents'],
  ['certificate_expired', 'renew it with "muster renew", or replace it'],
  [
    'certificate_replaced',
    'all pods must share one certificate, the newest. Install the latest file of "muster invite prod-eu", and stop any second agent with this id',
  ],
  ['certificate_usage', 'replace it, for example with "muster invite prod-eu"'],
])('a refused certificate: says what to do about %s', (reason, remedy) => {
  const expected = `the other agent refuses the certificate of this agent (${reason}): ${remedy}`;
  expect(refusedCertificate(reason, nodeId('prod-eu'))).toBe(expected);
});

it.each([
  { refusing: ['peer'], accepting: 'peer', isRevoked: false },
  { refusing: ['peer'], accepting: 'other', isRevoked: true },
  { refusing: ['self'], accepting: 'self', isRevoked: true },
  { refusing: ['self'], accepting: 'peer', isRevoked: false },
  { refusing: ['self', 'peer'], accepting: 'self', isRevoked: true },
  { refusing: ['self', 'peer'], accepting: 'other', isRevoked: true },
  { refusing: ['self', 'peer'], accepting: 'peer', isRevoked: false },
])(
  'a node that $refusing refuse and $accepting accepts is revoked: $isRevoked',
  ({ refusing, accepting, isRevoked }) => {
    const notices = new RevocationNotices(nodeId('self'));
    for (const id of refusing) notices.noteRefusal(nodeId(id), 'certificate_revoked');
    notices.noteAcceptance(nodeId(accepting));
    expect(notices.isRevoked).toBe(isRevoked);
  },
);

import { expect, it } from 'vitest';
import { authCertificateProblem } from '../../../../src/sign-in/auth/certificate.ts';
import { makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';

it('the certificate of an auth server: says what keeps people from signing in', async () => {
  const issuer = await makeCa();
  const uri = { type: 6, value: 'spiffe://acme/auth/prod-eu' } as const;
  const host = { type: 2, value: 'muster.eu.example.com' } as const;
  const problemOf = async (
    made: Parameters<typeof makeCertificate>[0],
    outbound = false,
  ): Promise<string | undefined> => {
    const { cert } = await makeCertificate({ issuer, names: [uri, host], ...made });
    return authCertificateProblem(cert, { mesh: 'acme', nodeId: 'prod-eu', outbound }, issuer.cert);
  };
  expect(await problemOf({})).toBeUndefined();
  expect(await problemOf({ usages: { serverAuth: true } })).toContain('lacks the usage "client auth"');
  expect(await problemOf({ names: [uri] })).toContain('has no DNS name or IP address');
  expect(await problemOf({ names: [uri] }, true)).toBeUndefined();
  expect(await problemOf({ names: [host] })).toBe(
    'must have exactly one URI, spiffe://acme/auth/prod-eu, but has none',
  );
});

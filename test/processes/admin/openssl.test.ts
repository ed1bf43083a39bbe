import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import {
  createAuthority,
  issueCertificate,
  readAuthority,
  validityOf,
} from '../../../src/platform/security/authority.ts';
import { fileWith } from '../../helpers/platform/saved-as.ts';

it('the certificate of a node follows the strict rules of OpenSSL as server and as client', async () => {
  const now = new Date();
  const ca = await createAuthority('acme', now);
  const authority = await readAuthority(ca);
  if (!authority.ok) throw new Error(authority.error);
  const issued = await issueCertificate(authority.value, { mesh: 'acme', id: nodeId('prod-eu') }, validityOf(825, now));
  const [caFile, file] = [fileWith(Buffer.from(ca.certificate)), fileWith(Buffer.from(issued.certificate))];
  for (const purpose of ['sslserver', 'sslclient']) {
    const strict = ['verify', '-x509_strict', '-purpose', purpose, '-CAfile', caFile, file];
    expect(execFileSync('openssl', strict, { encoding: 'utf8' })).toBe(`${file}: OK\n`);
  }
});

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { findAuthorities } from '../../../../src/platform/net/system-authorities.ts';
import { makeCa } from '../../../helpers/platform/certificates.ts';
import { fileWith, SAVED_AS } from '../../../helpers/platform/saved-as.ts';

const compact = (pem: string): string => pem.replaceAll(/\s/g, '');

it('trusts SSL_CERT_FILE, SSL_CERT_DIR and NODE_EXTRA_CA_CERTS beside the CAs of Node.js, each once', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-cas-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const [bundled, single, extra] = await Promise.all([makeCa(), makeCa(), makeCa()]);
  await mkdir(join(folder, 'certs', 'below'), { recursive: true });
  await writeFile(join(folder, 'bundle'), `# Company\n${bundled.cert.replaceAll('\n', '\r\n')}\n${bundled.key}`);
  await writeFile(join(folder, 'certs', '1a2b3c4d.0'), `${single.cert}\n${bundled.cert}`);
  await writeFile(join(folder, 'extra'), extra.cert);
  const found = findAuthorities({
    SSL_CERT_FILE: join(folder, 'bundle'),
    SSL_CERT_DIR: [join(folder, 'missing'), join(folder, 'certs')].join(delimiter),
    NODE_EXTRA_CA_CERTS: join(folder, 'extra'),
  }).map(compact);
  for (const pem of [bundled.cert, single.cert, extra.cert, rootCertificates[0] ?? '']) {
    expect(found.filter((each) => each === compact(pem))).toHaveLength(1);
  }
  expect(found.join()).not.toContain('PRIVATEKEY');
  const withMissing = findAuthorities({ SSL_CERT_FILE: join(folder, 'missing'), SSL_CERT_DIR: join(folder, 'extra') });
  expect(withMissing.length).toBeGreaterThanOrEqual(rootCertificates.length);
});

it.for(['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS'])('reads a CA in UTF-16 from %s', async (variable) => {
  const { cert } = await makeCa();
  const found = findAuthorities({ [variable]: fileWith(SAVED_AS['UTF-16 of PowerShell'](cert)) });
  expect(found.map(compact)).toContain(compact(cert));
});

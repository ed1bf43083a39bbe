import { beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { certificatesIn, inspect, ownerIn } from '../../../../src/cli/cert/inspect.ts';
import { readFileLayer } from '../../../../src/platform/config/file.ts';
import { SETTING_LIST } from '../../../../src/platform/config/settings.ts';
import { parseCertificates } from '../../../../src/platform/security/credentials.ts';
import { type Issued, makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';

const NOW = new Date('2026-11-21T12:00:00Z');
const VALIDITY = { from: new Date('2026-11-01T12:00:00Z'), to: new Date('2026-12-03T12:00:00Z') };

let ca: Issued;
let issued: Issued;
beforeAll(async () => {
  ca = await makeCertificate({ isCa: true, names: [], ...VALIDITY });
  issued = await makeCertificate({ issuer: ca, ...VALIDITY });
});

/** The report on a file and the CAs of the mesh, or an error message. */
function reportOn(text: string, { now = NOW, authorities = '' } = {}): string {
  const layer = readFileLayer(SETTING_LIST, '', text);
  const found = certificatesIn(text, layer);
  if (!found.ok) return found.error;
  const { cert, ca } = found.value;
  return inspect({ cert, ca: [...ca, ...(parseCertificates(authorities) ?? [])] }, ownerIn(layer), now).lines.join(
    '\n',
  );
}

/** A configuration file with inline certificates. */
function configOf(id: string, settings: { readonly identity?: string; readonly key?: string | null } = {}): string {
  const tls = { cert: issued.cert, key: issued.key, ca: ca.cert, ...settings };
  return stringify({ nodeId: id, mesh: 'acme', gossip: { tls } });
}

describe('muster cert inspect', () => {
  it('shows identity, issuer, validity and key', () => {
    const [identity, issuer, ...rest] = reportOn(issued.cert).split('\n');
    expect(identity).toBe('Identity  URI:spiffe://acme/node/c1');
    expect(issuer).toMatch(/^Issuer {4}CN=CA /);
    expect(rest.slice(0, 2)).toEqual(['Valid     2026-11-01 to 2026-12-03, expires in 12 days', 'Key       EC P-256']);
  });

  it('says that agents accept the certificate of a configuration file', () => {
    expect(reportOn(configOf('c1'))).toMatch(
      /Agents that trust this CA accept the certificate: it belongs to c1 in the mesh acme\.$/,
    );
  });

  it('says why agents refuse a certificate', () => {
    expect(reportOn(configOf('c2'))).toMatch(/Agents refuse the certificate: it belongs to "c1", not to "c2"/);
    const expired = reportOn(issued.cert, { authorities: ca.cert, now: new Date('2026-12-04T12:00:00Z') });
    expect(expired).toMatch(/expired 24 hours ago\n[^]*Agents refuse the certificate: it expired on /);
  });

  it('names muster renew when a third of the lifetime is left', () => {
    expect(reportOn(issued.cert, { now: new Date('2026-11-22T00:00:00Z') })).not.toContain('muster renew');
    expect(reportOn(issued.cert, { now: new Date('2026-11-24T00:00:00Z') })).toContain('due for "muster renew"');
  });

  it('says that the private key is missing, or belongs to another certificate', () => {
    for (const key of [null, ca.key]) {
      expect(reportOn(configOf('c1', { key }))).toMatch(
        /\nAgents cannot use the certificate: the file does not contain its private key\.$/,
      );
    }
    expect(reportOn(configOf('c1', { key: '/etc/muster/tls.key' }))).toMatch(
      /Agents that trust this CA accept the certificate/,
    );
  });

  it('reads the template of the URI from the configuration', () => {
    const other = reportOn(configOf('c1', { identity: 'spiffe://corp.example/cluster/{id}' }));
    expect(other).toMatch(
      /Agents refuse the certificate: it must have exactly one URI, spiffe:\/\/corp\.example\/cluster\/c1,/,
    );
    const fixed = reportOn(configOf('c1', { identity: 'spiffe://acme/node/{id}' }));
    expect(fixed).toMatch(/Agents that trust this CA accept the certificate: it belongs to c1\.$/);
  });

  it('asks for the CA when it is missing', () => {
    expect(reportOn(issued.cert)).toMatch(/Name the file for --gossip-tls-ca too/);
  });

  it('does not trust an intermediate CA that follows the certificate, as agents do not', async () => {
    const root = await makeCa();
    const intermediate = await makeCertificate({ isCa: true, names: [], issuer: root, ...VALIDITY });
    const chain = (await makeCertificate({ issuer: intermediate, ...VALIDITY })).cert + intermediate.cert;
    expect(reportOn(chain, { authorities: root.cert })).toMatch(
      /Agents refuse the certificate: it was issued by "CN=CA [^"]*", which is no CA of this mesh/,
    );
    expect(reportOn(chain, { authorities: intermediate.cert })).toMatch(
      /Agents that trust this CA accept the certificate/,
    );
  });

  it('only describes a CA', async () => {
    expect(reportOn((await makeCa()).cert)).toMatch(/^CA {8}CN=CA [^]*\nKey {7}EC P-256$/);
  });

  it('refuses text without a certificate, or with a damaged one', () => {
    expect(reportOn('mesh: acme')).toBe('contains no certificate in PEM');
    expect(reportOn(issued.cert.replace('MII', 'AAA'))).toBe('contains a damaged certificate');
  });
});

import { beforeAll, describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../../src/base/brands.ts';
import { readTicket, signTicket } from '../../../../../src/sign-in/gateway/tunnel/ticket.ts';
import {
  type Issued,
  makeCa,
  makeCertificate,
  makeNodeCertificate,
} from '../../../../helpers/platform/certificates.ts';

const NOW = unixMillis(Date.now());
const TICKET = { person: 'signin-1', username: 'alice@example.com', until: NOW + 1_000 };

let ca: Issued;
let server: Issued;

beforeAll(async () => {
  ca = await makeCa();
  server = await makeCertificate({ issuer: ca, names: [{ type: 6, value: 'spiffe://acme/auth/prod-eu' }] });
});

describe('a ticket for tunnels', () => {
  it('is valid at every auth server of the mesh until it expires', async () => {
    const text = signTicket(TICKET, server);
    expect(text).toMatch(/^[\w.-]+$/);
    expect(await readTicket(text, { ca: ca.cert, mesh: 'acme', at: NOW })).toMatchObject({
      ok: true,
      value: { ...TICKET, issuer: 'prod-eu' },
    });
    const later = unixMillis(TICKET.until);
    expect(await readTicket(text, { ca: ca.cert, mesh: 'acme', at: later })).toEqual({ ok: false, error: 'expired' });
  });

  it('is invalid if it was changed, or signed by anybody but an auth server of the mesh', async () => {
    const node = await makeNodeCertificate('acme', 'prod-eu', ca);
    const stranger = await makeCertificate({ names: [{ type: 6, value: 'spiffe://acme/auth/prod-eu' }] });
    const [certificate, , signature] = signTicket(TICKET, server).split('.');
    const longer = Buffer.from(JSON.stringify({ ...TICKET, until: NOW + 2_000 })).toString('base64url');
    const texts = [
      '',
      'a.b.c',
      `${certificate}.${longer}.${signature}`,
      signTicket(TICKET, node),
      signTicket(TICKET, stranger),
      signTicket({ person: 'signin-1' } as never, server),
    ];
    for (const text of texts) {
      expect(await readTicket(text, { ca: ca.cert, mesh: 'acme', at: NOW })).toEqual({ ok: false, error: 'invalid' });
    }
    const other = await readTicket(signTicket(TICKET, server), { ca: ca.cert, mesh: 'other', at: NOW });
    expect(other).toEqual({ ok: false, error: 'invalid' });
  });
});

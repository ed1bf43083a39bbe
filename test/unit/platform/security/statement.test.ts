import { expect, test } from 'vitest';
import * as z from 'zod';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { AUTH_IDENTITY, nodeIdentity } from '../../../../src/base/node-identity.ts';
import { statementKind } from '../../../../src/platform/security/statement.ts';
import { makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';

const DAY_MS = 86_400_000;

test('statement: a certificate that was just accepted is refused for another CA, mesh or time', async () => {
  const { sign, read } = statementKind('test', z.object({ until: z.number() }));
  const [issuer, other] = await Promise.all([makeCa(), makeCa()]);
  const names = [{ type: 6 as const, value: nodeIdentity(AUTH_IDENTITY, 'acme', nodeId('eu')) }];
  const text = sign({ until: Date.now() + 9 * DAY_MS }, await makeCertificate({ issuer, names }));
  const rules = { ca: issuer.cert, mesh: 'acme', at: unixMillis(Date.now()) };
  const times = [-2, 2].map((days) => ({ at: unixMillis(rules.at + days * DAY_MS) }));
  for (const change of [{ ca: other.cert }, { mesh: 'other' }, ...times]) {
    expect(await read(text, rules)).toMatchObject({ ok: true, value: { issuer: 'eu' } });
    expect(await read(text, { ...rules, ...change })).toEqual({ ok: false, error: 'invalid' });
  }
});

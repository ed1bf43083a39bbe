import { expect, it } from 'vitest';
import { recordDirectives } from '../../../../../src/sign-in/auth/policy/directive-records.ts';
import { HeldDirectives } from '../../../../../src/sign-in/auth/policy/held.ts';
import type { Directive } from '../../../../../src/store/directive.ts';
import { MESH, PolicyAuthor } from '../../../../helpers/directives/policy-author.ts';
import { auditLog } from '../../../../helpers/platform/audit-log.ts';

const author = new PolicyAuthor();
const SIGNED_AT = '2026-03-01T10:00:00.000Z';

const signed = (kind: string, name: string, content: object = {}): Directive =>
  author.sign(name, { kind, version: Date.parse(SIGNED_AT), content: Buffer.from(JSON.stringify(content)) });

function startProcess() {
  const { logger, records } = auditLog();
  const held = new HeldDirectives({ mesh: MESH, keys: [author.publicKey] }, () => Date.parse(SIGNED_AT));
  return { held, records, stop: recordDirectives(held, logger) };
}

it.each<[string, string, Record<string, unknown>]>([
  ['block', 'block', { blocked: true, reason: 'left' }],
  ['unblock', 'block', { blocked: false, reason: 'back' }],
  ['revocation', 'revocation', { revoked: true, reason: 'stolen' }],
  ['readmission', 'revocation', { revoked: false, from: 1 }],
  ['removal', 'revocation', { revoked: false, from: 1, removed: true }],
  ['removal', 'revocation', { revoked: true, removed: true }],
  ['policy', 'policy', {}],
  ['renewal', 'certificate', {}],
  ['key-retirement', 'retirement', { retired: true }],
  ['key-reinstatement', 'retirement', { retired: false }],
  ['unknown-directive', 'later', {}],
])('the audit record of a directive says %s for %s %j', async (audit, kind, content) => {
  const { held, records } = startProcess();
  held.markLoaded();
  await held.add([signed(kind, 'x', content)]);
  await held.add([signed(kind, 'x', content)]);
  expect(records).toMatchObject([{ audit, name: 'x', signer: author.publicKey, signedAt: SIGNED_AT, repeated: false }]);
  expect(records[0]?.['reason']).toBe(content['reason']);
});

it('after a restart a stored directive is marked as repeated, also if the agent has brought it first', async () => {
  const [earlier, later] = [startProcess(), startProcess()];
  await earlier.held.add([signed('block', 'bob')]);
  earlier.stop();
  await later.held.add([signed('block', 'bob'), signed('block', 'carol')]);
  await later.held.add([signed('block', 'bob')], { isStored: true });
  later.held.markLoaded();
  expect(later.records).toMatchObject([
    { name: 'bob', repeated: true, id: earlier.records[0]?.['id'] },
    { name: 'carol', repeated: false },
  ]);
});

it('many directives at once each get a record, unless they are repetitions', async () => {
  const { held, records } = startProcess();
  const blocks = Array.from({ length: 50 }, (_, at) => signed('block', `user-${at}`));
  await held.add(blocks.slice(0, 25), { isStored: true });
  await held.add(blocks);
  held.markLoaded();
  expect(records.map(({ name }) => name)).toEqual(blocks.slice(25).map(({ name }) => name));
});

import { pino } from 'pino';
import { expect, test } from 'vitest';
import { millis, nodeId, unixMillis, type Version } from '../../../../src/base/brands.ts';
import type { NodeMetadata } from '../../../../src/base/metadata.ts';
import { Journal } from '../../../../src/memberlist/events/journal.ts';
import { createEventLog } from '../../../../src/node/events/log-events.ts';

const SETTINGS = { apiEndpoint: '', apiPort: 8443, labels: {} };
const NEW_VERSION = {
  kind: 'memberChanged',
  id: nodeId('eu'),
  address: 'eu:1',
  from: 'HEALTHY',
  to: 'HEALTHY',
  left: false,
  version: 1 as Version,
} as const;
const AT = unixMillis(0);

const policy = (held: string, enforced: string) => ({ policy: { keys: [], held, enforced } });
const auth = (status: 'READY' | 'NOT_READY', message = '') => ({ authServer: { status, message, since: AT } });

test.each<[Partial<NodeMetadata>, Partial<NodeMetadata>, readonly string[]]>([
  [policy('a', 'a'), policy('b', 'b'), ['policyHeld a b', 'policyEnforced a b']],
  [{ kubernetesVersion: 'v1.30.0' }, { kubernetesVersion: 'v1.31.0' }, ['kubernetesVersion v1.30.0 v1.31.0']],
  [auth('READY'), auth('NOT_READY', 'why'), ['authServer READY NOT_READY', 'authServerMessage  why']],
  [{ apiServerUnknown: 'a' }, { apiServerUnknown: 'b' }, ['apiServerMessage a b']],
  [{}, { relaysTunnels: true }, ['relaysTunnels false true']],
])('events: from %j to %j is a change with its fields, not a renewal', (was, is, expected) => {
  const journal = new Journal(nodeId('eu'));
  journal.note(NEW_VERSION, AT, { ...SETTINGS, ...was });
  journal.note(NEW_VERSION, AT, { ...SETTINGS, ...is });
  const entry = journal.entries().at(-1);
  expect(entry?.kind).toBe('changed');
  expect(entry?.changes.map(({ field, from, to }) => `${field} ${from} ${to}`)).toEqual(expected);
});

test('events: a new certificate shows, also in a version that the core takes for routine', () => {
  const journal = new Journal(nodeId('eu'));
  journal.note(NEW_VERSION, AT, SETTINGS, AT);
  const changes = journal.note({ ...NEW_VERSION, isRoutine: true }, AT, SETTINGS, unixMillis(1_000));
  expect(changes).toMatchObject([{ field: 'certificateExpiresAt', to: '1970-01-01T00:00:01.000Z' }]);
});

test('log: a failure and a recovery within a minute have their lines, whatever else changes', () => {
  const lines: unknown[] = [];
  const logger = pino({}, { write: (line) => void lines.push(JSON.parse(line).changes?.[0].to) });
  const log = createEventLog(logger, () => millis(0));
  for (const to of ['a', 'b']) log(NEW_VERSION, [{ field: 'label', key: 'env', to }]);
  for (const to of ['NOT_READY', 'READY', 'NOT_READY']) log(NEW_VERSION, [{ field: 'authServer', to }]);
  expect(lines).toEqual(['a', 'NOT_READY', 'READY']);
});

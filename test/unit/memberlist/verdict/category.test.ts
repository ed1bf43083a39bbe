import { expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import type { Category, Health } from '../../../../src/memberlist/verdict/verdict.ts';
import { judged, member, NOON } from '../../http/fixture.ts';

type Changes = NonNullable<Parameters<typeof member>[1]>;

const since = unixMillis(NOON);
const serviceUrl = 'https://shop.example';

/** What a member may have, in the words of the table. */
const TRAITS = {
  'a working service': { decoded: { serviceUrl, service: { status: 'READY', message: '', since } } },
  'a failed service': { decoded: { serviceUrl, service: { status: 'NOT_READY', message: '503', since } } },
  'a service without a result': { decoded: { serviceUrl } },
  'a maintenance': { decoded: { serviceUrl, serviceMaintenance: 'new database' } },
  'a URL that does not respond': { responds: false },
  'a last known URL that responds': { lastKnown: true, responds: true },
  'a last known URL that does not respond': { lastKnown: true, responds: false },
  'a hold': { listing: 'heldBack' },
  'a URL that never worked': { neverWorked: true },
  'a warning': { decoded: { overridesRefused: true } },
  'an error': { decoded: { apiServer: { status: 'UNREACHABLE', message: '', since } } },
  'a suspected agent': { state: 'SUSPECTED_DEAD' },
  'a dead agent': { state: 'DEAD' },
  'a stopped agent': { state: 'DEAD', left: true },
  'an unreachable agent': { unreachable: true },
  'an unjudged agent': { isUnjudged: true },
} satisfies Record<string, Changes>;

test.each<[(keyof typeof TRAITS)[], Category, Health]>([
  [[], 'HEALTHY', 'HEALTHY'],
  [['a working service'], 'HEALTHY', 'HEALTHY'],
  [['a warning'], 'WARNING', 'WARNING'],
  [['an error'], 'DEGRADED', 'DEGRADED'],
  [['a failed service'], 'DEGRADED', 'DEGRADED'],
  [['a suspected agent'], 'SUSPECTED', 'SUSPECTED'],
  [['a dead agent'], 'FAILED', 'FAILED'],
  [['a stopped agent'], 'STOPPED', 'STOPPED'],

  [['an unreachable agent'], 'WARNING', 'HEALTHY'],
  [['an unreachable agent', 'an error'], 'DEGRADED', 'DEGRADED'],
  [['an unreachable agent', 'a service without a result'], 'UNUSABLE', 'HEALTHY'],
  [['an unreachable agent', 'a maintenance'], 'MAINTENANCE', 'HEALTHY'],

  [['a service without a result'], 'UNUSABLE', 'HEALTHY'],
  [['a service without a result', 'a warning'], 'UNUSABLE', 'WARNING'],
  [['a service without a result', 'an error'], 'DEGRADED', 'DEGRADED'],
  [['a service without a result', 'a suspected agent'], 'SUSPECTED', 'SUSPECTED'],
  [['a working service', 'a URL that does not respond'], 'UNUSABLE', 'HEALTHY'],
  [['a working service', 'a last known URL that responds'], 'HEALTHY', 'HEALTHY'],
  [['a working service', 'a last known URL that does not respond'], 'UNUSABLE', 'HEALTHY'],
  [['a working service', 'a last known URL that does not respond', 'a dead agent'], 'FAILED', 'FAILED'],

  [['a working service', 'a hold'], 'WARNING', 'HEALTHY'],
  [['a working service', 'a hold', 'an error'], 'DEGRADED', 'DEGRADED'],
  [['a working service', 'a hold', 'a last known URL that responds'], 'WARNING', 'HEALTHY'],
  [['a working service', 'a URL that never worked'], 'WARNING', 'HEALTHY'],
  [['a working service', 'a URL that never worked', 'a URL that does not respond'], 'UNUSABLE', 'HEALTHY'],
  [['a working service', 'a URL that never worked', 'an unjudged agent'], 'UNKNOWN', 'HEALTHY'],
  [['a URL that never worked', 'a maintenance'], 'MAINTENANCE', 'HEALTHY'],

  [['an unjudged agent'], 'UNKNOWN', 'HEALTHY'],
  [['an unjudged agent', 'a suspected agent'], 'UNKNOWN', 'SUSPECTED'],
  [['an unjudged agent', 'a dead agent'], 'UNKNOWN', 'FAILED'],
  [['an unjudged agent', 'a service without a result'], 'UNKNOWN', 'HEALTHY'],

  [['a maintenance'], 'MAINTENANCE', 'HEALTHY'],
  [['a maintenance', 'a warning'], 'WARNING', 'WARNING'],
  [['a maintenance', 'an error'], 'DEGRADED', 'DEGRADED'],
  [['a maintenance', 'a suspected agent'], 'MAINTENANCE', 'SUSPECTED'],
  [['a maintenance', 'a dead agent'], 'MAINTENANCE', 'FAILED'],
  [['a maintenance', 'a stopped agent'], 'MAINTENANCE', 'STOPPED'],
  [['a maintenance', 'a dead agent', 'an unjudged agent'], 'MAINTENANCE', 'FAILED'],
])('category: a member with %j is %s, and its health is %s', (traits, category, health) => {
  const changes: Changes = {};
  for (const name of traits) {
    const trait: Changes = TRAITS[name];
    Object.assign(changes, trait, { decoded: { ...changes.decoded, ...trait.decoded } });
  }
  expect(judged([member('eu', changes)], NOON)[0]?.verdict).toMatchObject({ category, health });
});

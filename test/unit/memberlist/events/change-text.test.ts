import { describe, expect, test } from 'vitest';
import { describeChange } from '../../../../src/memberlist/events/change-text.ts';
import { accountFor } from '../../../../src/memberlist/events/journal.ts';
import { Narrator } from '../../../../src/memberlist/events/narrator.ts';

const OF_OUTAGE = 'its server returned 500';
const OF_CHECK = 'the health check returned 500';

/** The event of an agent whose history has the outage, when a member publishes a status with a message. */
function eventOf(kind: 'changed' | 'returned', to: string, message?: string) {
  const changes = [{ field: 'service', from: 'READY', to, cause: message }];
  return { id: 'us', kind, changes, ...accountFor(kind, changes, { cause: OF_OUTAGE }) };
}

describe('a published failure', () => {
  test.each([
    ['changed', `us: service is NOT_READY (${OF_OUTAGE})`],
    ['returned', `us is HEALTHY again: service is NOT_READY (${OF_OUTAGE})`],
  ] as const)('has the cause of its outage in an event of the kind %s', (kind, line) => {
    const event = eventOf(kind, 'NOT_READY', OF_CHECK);
    expect(describeChange(event).line).toBe(line);
    expect(new Narrator().tell(event)?.line).toBe(`us is degraded (${OF_OUTAGE})`);
  });

  test('has the last check too, if that says more than the outage', () => {
    expect(describeChange(eventOf('changed', 'UNREACHABLE', 'connection refused')).line).toBe(
      `us: service is UNREACHABLE (${OF_OUTAGE}; last check: connection refused)`,
    );
  });

  test('has the message of the check if the agent gives no account', () => {
    const event = { ...eventOf('changed', 'NOT_READY', OF_CHECK), cause: undefined };
    expect(describeChange(event).line).toBe(`us: service is NOT_READY (${OF_CHECK})`);
  });
});

test('the cause of an outage does not explain a return that publishes no failure', () => {
  expect(describeChange(eventOf('returned', 'UNKNOWN')).line).toBe('us is HEALTHY again: service is UNKNOWN');
});

test('the end of an outage does not read as a recovery if another one follows', () => {
  const ended = { id: 'eu', kind: 'outageEnded', outage: 'failure', seconds: 8, next: 'maintenance', changes: [] };
  expect(describeChange({ ...ended, cause: '503' }).line).toBe(
    'eu was out for 8s (503), and stays out for another reason',
  );
});

import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RefusalRecords, writeAudit } from '../../../../src/platform/observability/audit.ts';
import { withoutWaiting } from '../../../../src/platform/observability/logger.ts';
import { auditLog } from '../../../helpers/platform/audit-log.ts';

it('an audit record is written at every log level but silent, also after a reload', () => {
  const { logger, records } = auditLog();
  for (const level of ['trace', 'warn', 'silent', 'fatal']) {
    logger.level = level;
    writeAudit(logger, { audit: 'token', code: level }, 'a record');
    expect(logger.level).toBe(level);
  }
  expect(records).toMatchObject(['trace', 'warn', 'fatal'].map((code) => ({ code, level: 'info' })));
});

it('a flood of refusals is bounded, hides no user, and is counted although no further refusal comes', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { logger, records } = auditLog();
  const refusals = new RefusalRecords(logger);
  for (let sent = 0; sent < 1_234; sent += 1) refusals.write({ client: '192.0.2.1' });
  refusals.write({ username: 'bob' });
  vi.advanceTimersByTime(60_000);
  expect(records.slice(1_000)).toMatchObject([
    { audit: 'refusal', username: 'bob' },
    { audit: 'gap', of: 'clients', count: 234 },
  ]);
});

it('lines that are dropped for a slow reader are counted when it has caught up', async () => {
  const output = new PassThrough();
  const counts: number[] = [];
  const log = withoutWaiting(output, (count) => counts.push(count));
  for (const line of ['x'.repeat(2 << 20), 'first', 'second']) log.write(line);
  const drained = once(output, 'drain');
  output.resume();
  await drained;
  expect(counts).toEqual([2]);
});

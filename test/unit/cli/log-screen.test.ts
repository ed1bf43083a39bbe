import { expect, onTestFinished, test, vi } from 'vitest';
import { millis, nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import type { NodeMetadata } from '../../../src/base/metadata.ts';
import { eventLine } from '../../../src/cli/events/text.ts';
import { dateTime } from '../../../src/cli/terminal/time.ts';
import { Journal, type StateChange } from '../../../src/memberlist/events/journal.ts';
import { agentWording } from '../../../src/memberlist/events/log-wording.ts';
import { EVENT } from '../../../src/memberlist/json/response-shapes.ts';
import { createEventLog } from '../../../src/node/events/log-events.ts';
import { timeoutReason } from '../../../src/platform/net/dial-step.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { prettyLine } from '../../../src/platform/observability/pretty-log.ts';
import { FORBIDDEN, HOSTILE } from './fixture.ts';

const START = new Date(2026, 10, 21, 9, 30);
const READY = { code: 'READY', nodeId: 'eu', gossipAddress: '127.0.0.1:7946', httpAddress: '127.0.0.1:8080' };
const DEATH = { code: 'MEMBER_CHANGED', member: 'us', from: 'HEALTHY', to: 'DEAD' };
const WORDING = agentWording('http', false);

const service = (status: 'READY' | 'NOT_READY', message = '') => ({ status, message, since: unixMillis(0) });
const json = (fields: object): string => JSON.stringify({ level: 'info', time: START, ...fields });

test('an ordinary day in the log on a terminal and in muster events', async () => {
  vi.useFakeTimers({ now: START, toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const logger = createLogger(
    { level: 'info', format: 'pretty', wording: () => WORDING },
    { write: (line) => lines.push(line) },
  );
  const id = nodeId('us');
  let lastError = 'connection refused';
  let expiresAt = Date.UTC(2027, 3, 6);
  let metadata: NodeMetadata = { apiEndpoint: '', apiPort: 8_443, labels: { env: 'dev' } };
  let state: StateChange['to'];
  const journal = new Journal(nodeId('eu'), () => lastError);
  const log = createEventLog(
    logger,
    () => millis(Date.now()),
    undefined,
    () => lastError,
  );
  const change = (to: StateChange['to'], published: object = {}, left = false): void => {
    vi.advanceTimersByTime(60_000);
    const states = { ...(state && { from: state }), ...(to && { to }), left };
    const event = { kind: 'memberChanged', id, address: '127.0.0.1:7947', version: 1 as Version, ...states } as const;
    [state, metadata] = [to, { ...metadata, ...published }];
    const cause = metadata.service === undefined ? 'its health check returned 503' : 'its server returned 503';
    const account = metadata.service?.status === 'READY' ? {} : { cause };
    log(event, journal.note(event, unixMillis(Date.now()), metadata, unixMillis(expiresAt), account), account);
  };

  logger.info(READY, 'ready');
  change('HEALTHY', { service: service('READY'), policy: { keys: [], held: '0000000000000000' } });
  change('HEALTHY', { service: undefined });
  change('HEALTHY', { service: service('NOT_READY', 'the health check returned 503') });
  change('SUSPECTED_DEAD');
  log({ kind: 'accused', id, state: 'SUSPECTED_DEAD', failures: 5 });
  change('DEAD');
  change('HEALTHY', { service: service('READY') });
  lastError = timeoutReason({ kind: 'connecting' });
  change('SUSPECTED_DEAD');
  log({ kind: 'isolated', cycles: 5 });
  change('HEALTHY');
  change('HEALTHY', { serviceMaintenance: 'new database' });
  change('HEALTHY', { serviceMaintenance: undefined });
  expiresAt = Date.UTC(2029, 3, 6);
  change('HEALTHY', { policy: { keys: [], held: 'a8d2f844d7bf8118' } });
  change('HEALTHY', { labels: { env: 'prod', canary: '' } });
  change('HEALTHY', { lacksServiceCheck: true, overridesRefused: true });
  change('HEALTHY');
  change('DEAD', {}, true);
  change(undefined);

  const events = journal.entries().map((entry) => EVENT.parse({ ...entry, at: new Date(entry.at).toISOString() }));
  await expect(lines.join('')).toMatchFileSnapshot('screens/log.txt');
  await expect(events.map((event) => `${eventLine(event, false, dateTime)}\n`).join('')).toMatchFileSnapshot(
    'screens/events.txt',
  );
});

test('the log colours bad news, and dims the code', () => {
  const code = '\u001B[2mMEMBER_CHANGED\u001B[22m\n';
  expect(prettyLine(json(DEATH), true, WORDING)).toBe(`09:30:00 INFO  \u001B[31mus is DEAD\u001B[39m  ${code}`);
  expect(prettyLine(json({ ...DEATH, from: 'DEAD', to: 'HEALTHY' }), true, WORDING)).toBe(
    `09:30:00 INFO  us is HEALTHY again  ${code}`,
  );
});

test('the log links to a page with TLS by https', () => {
  expect(prettyLine(json(READY), false, agentWording('https', false))).toContain('page at https://127.0.0.1:8080');
});

test('the log shows the stack of an error below its line', () => {
  const line = json({ msg: 'failed', err: { stack: 'Error: a\nat b' } });
  expect(prettyLine(line, false)).toBe('09:30:00 INFO  failed\n    Error: a\n    at b\n');
});

test.each([
  { ...DEATH, member: HOSTILE, lastError: HOSTILE, changes: [{ field: 'label', key: HOSTILE, to: HOSTILE }] },
  { ...DEATH, from: undefined, to: 'HEALTHY', address: HOSTILE, changes: [{ field: 'service', cause: HOSTILE }] },
  { msg: HOSTILE, code: HOSTILE, [HOSTILE]: HOSTILE, causes: [HOSTILE] },
])('text from a peer cannot control the terminal or begin a line of the log: case %#', (fields) => {
  const line = prettyLine(json(fields), false, WORDING).slice(0, -1);
  expect(line).not.toMatch(FORBIDDEN);
  expect(line.split('\n')).toEqual([expect.stringContaining('[31mb')]);
});

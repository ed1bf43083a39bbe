import { describe, expect, test } from 'vitest';
import type { ReportedChange, ReportedField } from '../../../../src/memberlist/events/change-text.ts';
import { agentWording } from '../../../../src/memberlist/events/log-wording.ts';
import { Narrator, narrate } from '../../../../src/memberlist/events/narrator.ts';
import { prettyLine } from '../../../../src/platform/observability/pretty-log.ts';

const event = (kind: string, more: Partial<ReportedChange> = {}): ReportedChange => ({
  id: 'us',
  kind,
  changes: [],
  ...more,
});
const changed = (...changes: ReportedField[]) => event('changed', { changes });
const service = (from: string, to: string, cause?: string) => ({ field: 'service', from, to, cause });
const began = (outage: string, cause: string) => event('outageBegan', { outage, cause });
const ended = (outage: string, cause: string) => event('outageEnded', { outage, cause, seconds: 45 });
const SUSPECTED = event('suspected', { lastError: 'connection refused' });
const DIED = event('died', { lastError: 'connection refused', cause: 'no response' });
const UNJUDGED = event('died', { lastError: 'connection refused', unjudged: true });
const DIED_UNOBSERVED = event('died', { lastError: 'connection refused' });
const signed = (id: string, to: string) => ({ ...changed({ field: 'policyHeld', to }), id });
const LABEL = { field: 'label', key: 'env', to: 'new' };
const CLOSED = changed({ field: 'serviceMaintenance', from: '', to: 'new disks' }, service('READY', 'UNKNOWN'));
const OPENED = changed({ field: 'serviceMaintenance', from: 'new disks', to: '' }, service('UNKNOWN', 'READY'));
const reason = (from: string, to: string) => ({ field: 'serviceMaintenance', from, to });
const STARTED = [CLOSED, began('maintenance', 'new disks')];
const endedBefore = (next: string, cause: string) => [
  { ...ended('maintenance', 'new disks'), next },
  began(next, cause),
];
const FAILING = [
  began('failure', 'its URL failed'),
  changed(service('READY', 'UNKNOWN')),
  { ...changed(service('UNKNOWN', 'NOT_READY', 'the health check returned 503')), cause: 'its server returned 503' },
];

const timed = (events: readonly ReportedChange[]) => events.map((each, at) => ({ ...each, at }));
const listed = (events: readonly ReportedChange[]) => narrate(timed(events)).map(({ description }) => description.line);

function streamed(events: readonly ReportedChange[]) {
  const narrator = new Narrator();
  return events.flatMap((each) => narrator.tell(each)?.line ?? []);
}

describe('people get a line for each category, and one when the trouble ends:', () => {
  test.each<[string, ReportedChange[], string[]]>([
    [
      'a stop',
      [event('left'), began('stopped', 'shut down'), event('returned'), ended('stopped', 'shut down')],
      ['us has stopped', 'us was stopped for 45s (shut down)'],
    ],
    [
      'a crash',
      [SUSPECTED, DIED, began('failure', 'no response'), event('returned'), ended('failure', 'no response')],
      ['us is suspected (connection refused)', 'us has failed (no response)', 'us was out for 45s (no response)'],
    ],
    [
      'a maintenance',
      [CLOSED, began('maintenance', 'new disks'), OPENED, ended('maintenance', 'new disks')],
      ['us is in maintenance (new disks)', 'us was in maintenance for 45s (new disks)'],
    ],
    [
      'a maintenance with a new reason',
      [...STARTED, changed(reason('new disks', 'INC-42'))],
      ['us is in maintenance (new disks)', 'us is still in maintenance, for a new reason (INC-42)'],
    ],
    [
      'a maintenance after which the server fails its check',
      [
        ...STARTED,
        changed(reason('new disks', ''), service('UNKNOWN', 'NOT_READY', '503')),
        ...endedBefore('failure', '503'),
      ],
      ['us is in maintenance (new disks)', 'us is out of maintenance, but is degraded (503)'],
    ],
    [
      'a maintenance after which the URL fails',
      [...STARTED, OPENED, ...endedBefore('failure', '502')],
      [
        'us is in maintenance (new disks)',
        'us was in maintenance for 45s (new disks), and stays out for another reason',
        'us is unusable (502)',
      ],
    ],
    [
      'a maintenance that ends while the agent is dead',
      [...STARTED, { ...changed(reason('new disks', '')), to: 'DEAD' }, ...endedBefore('failure', 'no response')],
      ['us is in maintenance (new disks)', 'us is out of maintenance', 'us has failed (no response)'],
    ],
    [
      'a maintenance of a cluster without a service',
      [began('maintenance', 'x'), changed(reason('', 'x')), changed(reason('x', '')), ended('maintenance', 'x')],
      ['us is in maintenance (x)', 'us is out of maintenance'],
    ],
    [
      'a maintenance with all pods stopped',
      [CLOSED, began('maintenance', 'new disks'), SUSPECTED, DIED, event('returned')],
      ['us is in maintenance (new disks)', 'us is still in maintenance, and its agent does not respond'],
    ],
    [
      'a clean stop during a maintenance',
      [...STARTED, event('left')],
      ['us is in maintenance (new disks)', 'us is still in maintenance, and its agent has stopped'],
    ],
    [
      'a restart during a maintenance, and a false suspicion',
      [
        ...STARTED,
        event('left'),
        { ...event('returned'), from: 'DEAD' },
        SUSPECTED,
        { ...event('returned'), from: 'SUSPECTED_DEAD' },
      ],
      [
        'us is in maintenance (new disks)',
        'us is still in maintenance, and its agent has stopped',
        'us is still in maintenance, and its agent is back',
      ],
    ],
    [
      'changes of the first server',
      [
        { ...event('firstServer'), server: 'us', previous: 'eu', choice: 'fallback', cause: 'eu failed' },
        { ...event('firstServer'), server: 'us', previous: 'us', choice: 'fallback', cause: 'eu was held back' },
        { ...event('firstServer'), previous: 'us', choice: 'none', cause: 'us was stopped' },
      ],
      [
        'us is now first for clients, instead of eu (eu failed)',
        'us stays first for clients (eu was held back)',
        'us is no longer first, and clients get no server (us was stopped)',
      ],
    ],
    [
      'a stop during a failure, which is no recovery',
      [
        began('failure', '500'),
        event('left'),
        { ...ended('failure', '500'), next: 'stopped' },
        began('stopped', 'shut down'),
        event('renewed'),
      ],
      ['us is unusable (500)', 'us has stopped'],
    ],
    [
      'a false suspicion',
      [SUSPECTED, event('returned')],
      ['us is suspected (connection refused)', 'us is no longer suspected'],
    ],
    [
      'a lost contact',
      [{ ...SUSPECTED, unjudged: true }, UNJUDGED, event('returned')],
      ['us is out of contact (connection refused)', 'us is back'],
    ],
    [
      'a lost contact that turns out to be a failure',
      [UNJUDGED, began('failure', 'no response')],
      ['us is out of contact (connection refused)', 'us has failed (no response)'],
    ],
    ['a death without a cause or an outage', [DIED_UNOBSERVED], ['us is out of contact (connection refused)']],
    [
      'a death without a cause, in an outage',
      [began('failure', '500'), DIED_UNOBSERVED],
      ['us is unusable (500)', 'us has failed (connection refused)'],
    ],
    [
      'a removal, after which every member publishes the same signed change',
      [event('removed', { cause: 'an administrator removed it' }), signed('eu', 'a1'), signed('ap', 'a1')],
      ['us is no longer listed (an administrator removed it)', 'eu: received a change signed by an administrator'],
    ],
    [
      'a member that loses the signed changes, and gets them again',
      [signed('eu', 'a1'), signed('ap', '00'), signed('ap', 'a1')],
      [
        'eu: received a change signed by an administrator',
        'ap: has no policy',
        'ap: received a change signed by an administrator',
      ],
    ],
    [
      'a failed server',
      [...FAILING, changed(service('NOT_READY', 'READY')), ended('failure', '503')],
      ['us is unusable (its URL failed)', 'us is degraded (its server returned 503)', 'us was out for 45s (503)'],
    ],
    [
      'a crash at an agent that reports no outages',
      [DIED, event('returned', { changes: [LABEL, service('UNKNOWN', 'READY')] })],
      ['us has failed (no response)', 'us is back: label env is now new'],
    ],
    [
      'a return with a new label',
      [DIED, began('failure', 'no response'), event('returned', { changes: [LABEL] })],
      ['us has failed (no response)', 'us: label env is now new'],
    ],
    ['a first start', [changed(service('UNKNOWN', 'READY'))], ['us: service is READY']],
  ])('%s', (_, events, lines) => {
    expect(listed(events)).toEqual(lines);
    expect(streamed(events)).toEqual(lines);
  });

  test('no later event changes the words or the time of a line', () => {
    const events = timed([SUSPECTED, event('returned'), ...FAILING, SUSPECTED, UNJUDGED, DIED, event('returned')]);
    const all = narrate(events);
    for (const count of events.keys()) {
      const earlier = narrate(events.slice(0, count));
      expect(all.slice(0, earlier.length)).toEqual(earlier);
    }
    expect(all.map(({ at }) => at)).toEqual([0, 1, 2, 4, 6, 7]);
  });

  test.each([
    [20, ['10 us', '20 us', '21 ap']],
    // The clock was set back during the outage.
    [5, ['10 us', '5 us', '21 ap']],
  ])('a recovery at %i has that time and its place in the list', (end, wanted) => {
    const lines = narrate([
      { ...began('failure', '503'), at: 10 },
      { ...SUSPECTED, id: 'ap', at: 21 },
      { ...ended('failure', '503'), at: 23, end },
    ]);
    expect(lines.map(({ at, event: { id } }) => `${at} ${id}`)).toEqual(wanted);
  });

  test('a list shows a suspicion while it lasts, and members do not affect each other', () => {
    expect(listed([DIED, { ...SUSPECTED, id: 'ap' }])).toEqual([
      'us has failed (no response)',
      'ap is suspected (connection refused)',
    ]);
  });

  test('the log on a terminal shows a recovery at its time', () => {
    const [end, time] = [new Date(2026, 10, 21, 9, 30, 8), new Date(2026, 10, 21, 9, 30, 11)];
    const fields = { level: 'info', code: 'OUTAGE_ENDED', member: 'us', outage: 'failure', cause: '503', seconds: 8 };
    expect(prettyLine(JSON.stringify({ ...fields, time, end }), false, agentWording('http', true))).toBe(
      '09:30:08 INFO  us was out for 8s (503)  OUTAGE_ENDED\n',
    );
  });

  test('the log on a terminal does the same', () => {
    const wording = agentWording('http', true);
    const lines = [
      { code: 'MEMBER_CHANGED', from: 'HEALTHY', to: 'DEAD', left: true },
      { code: 'OUTAGE_BEGAN', outage: 'stopped', cause: 'its agent was shut down' },
    ].map((fields) => prettyLine(JSON.stringify({ level: 'info', time: 0, member: 'us', ...fields }), false, wording));
    expect(lines).toEqual([expect.stringMatching(/ us has stopped {2}MEMBER_CHANGED\n$/), '']);
  });
});

import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import { DAY_MS } from '../../../src/base/duration.ts';
import type { JournalEntry } from '../../../src/memberlist/events/journal.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { outageOf } from '../../helpers/memberlist/placed.ts';
import { type FakePort, member, NOON, nodeStatus } from './fixture.ts';
import { historyOf, type Note } from './outage-history.ts';

const MINUTE = 60_000;
const NAMES = ['eu', 'us', 'ap', 'sa', 'af', 'au'];
const READY = { status: 'READY', since: unixMillis(NOON - 9 * DAY_MS), message: '' } as const;
const ERROR = 'the health check returned 503';
const TIMEOUT = 'connection timed out (host down, or blocked by a firewall)';

/**
 * In `failure` the server of the primary `eu` has failed nine minutes ago, and in `siteDown` all of `eu`. In `after`,
 * its server is back since a minute. In `cutOff`, the agent of the standby `us`, which shows the page, has lost all
 * gossip. In `warning`, the primary is held back, and its URL has never worked from `us`.
 */
export type Scene = 'rest' | 'failure' | 'siteDown' | 'after' | 'cutOff' | 'warning';

type Changes = NonNullable<Parameters<typeof member>[1]>;
type Entry = Omit<JournalEntry, 'seq'>;

/** Makes a port show one moment of an incident in a mesh of sidecars. */
export function showScene(port: FakePort, size: number, scene: Scene): void {
  const start = NOON - (scene === 'after' ? 10 : 9) * MINUTE;
  const lost: Changes = { state: 'DEAD', since: start + 5_000, lastSeen: start, lastError: TIMEOUT };
  const ofPrimary: Record<Scene, Changes> = {
    rest: {},
    failure: { decoded: { service: { status: 'NOT_READY', since: unixMillis(start + 32_000), message: ERROR } } },
    siteDown: size === 2 ? { ...lost, lastKnown: true, responds: false } : lost,
    after: { decoded: { service: { ...READY, since: unixMillis(NOON - MINUTE) } } },
    cutOff: { ...lost, lastKnown: true, responds: true, isUnjudged: true },
    warning: { listing: 'heldBack', neverWorked: true },
  };
  const list = Array.from({ length: size }, (_, at) =>
    site(at, at === 0 || (scene === 'cutOff' && at > 1) ? ofPrimary[scene] : {}),
  );
  const [primary] = list;
  const condition = scene === 'after' ? outageOf(site(0, ofPrimary.failure)) : primary && outageOf(primary);
  const notes: Note[] = [...list.map(({ id }): Note => [id, 9 * DAY_MS]), ['eu', NOON - start, condition]];
  const history = historyOf(scene === 'after' ? [...notes, ['eu', MINUTE]] : notes);
  Object.assign(port, { nodeId: 'us', outages: (spanMs?: number) => history.read(spanMs) });
  port.list = list.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  port.currentStatus = nodeStatus({ isolated: scene === 'cutOff' || (scene === 'siteDown' && size === 2) });
  port.past = eventsOf(scene, list, start, condition?.cause ?? '').map((each, at) =>
    Object.assign({ seq: at + 1 }, each),
  );
}

function site(at: number, changes: Changes): SourceMember {
  const region = NAMES[at % NAMES.length] ?? '';
  const id = at < NAMES.length ? region : `${region}-${Math.floor(at / NAMES.length) + 1}`;
  const decoded = {
    apiEndpoint: '',
    apiPort: 443,
    labels: { env: 'prod', region, role: at === 0 ? 'primary' : 'standby' },
    annotations: { owner: 'Identity team, #login-oncall', runbook: `https://wiki.example.com/runbooks/login-${id}` },
    serviceUrl: `https://login.${id}.example.com`,
    service: READY,
    hasAuthServer: false,
    kubernetesVersion: 'v1.34.1',
    musterVersion: '0.9.0',
    ...changes.decoded,
  };
  const certificateExpiresAt = unixMillis(NOON + 300 * DAY_MS);
  return member(id, { isLocal: at === 1, since: NOON - 9 * DAY_MS, certificateExpiresAt, ...changes, decoded });
}

function eventsOf(scene: Scene, list: readonly SourceMember[], start: number, cause: string): readonly Entry[] {
  const entry = (seconds: number, kind: Entry['kind'], fields: Partial<Entry> = {}): Entry => ({
    at: unixMillis(start + seconds * 1_000),
    id: nodeId('eu'),
    kind,
    changes: [],
    ...fields,
  });
  const began = entry(0, 'outageBegan', { outage: 'failure', cause });
  const deaths = list.flatMap(({ id, state }) =>
    state === 'DEAD' ? entry(5, 'died', { id, lastError: TIMEOUT }) : [],
  );
  const failure = [
    began,
    entry(32, 'changed', { changes: [{ field: 'service', from: 'READY', to: 'NOT_READY', cause: ERROR }] }),
  ];
  const recovery = [
    entry(540, 'changed', { changes: [{ field: 'service', from: 'NOT_READY', to: 'READY' }] }),
    entry(543, 'outageEnded', { outage: 'failure', cause, seconds: 540 }),
  ];
  const cutOff = [entry(3, 'isolated', { id: nodeId('us') }), ...deaths];
  const after = [...failure, ...recovery];
  return { rest: [], warning: [], failure, siteDown: [began, ...deaths], after, cutOff }[scene];
}

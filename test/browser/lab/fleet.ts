import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { OutageHistory } from '../../../src/memberlist/outages/outages.ts';
import type { Condition } from '../../../src/memberlist/outages/timeline.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { version } from '../../../src/platform/process/version.ts';
import { outageOf } from '../../helpers/memberlist/placed.ts';
import { member, NOON, outboundMember } from '../../unit/http/fixture.ts';
import { historyOf, type Note } from '../../unit/http/outage-history.ts';

const MINUTE = 60_000;
const DAY = 1_440 * MINUTE;
const TEAMS = ['payments', 'checkout', 'search', 'platform', 'analytics', 'identity', 'ml-training', 'media'];
const REGIONS = ['eu-west-1', 'us-east-1', 'ap-south-1', 'eu-central-1', 'us-west-2'];
const KUBERNETES = [
  'v1.33.4-eks-e386d34',
  'v1.34.1',
  'v1.33.5',
  'v1.32.9-gke.1072',
  'v1.34.1',
  'v1.33.5',
  'v1.31.12+k3s1',
];
const NO_ANSWER = 'connection timed out (host down, or blocked by a firewall)';
const RELAYS = ['payments-prod-eu-west-1', 'payments-prod-us-east-1'];
const POLICY = { keys: ['4f1c9a7be2d03c58'], held: '7d41c09be35a82f6', enforced: '7d41c09be35a82f6' };
const READY = { status: 'READY', since: unixMillis(NOON - 9 * DAY), message: '' } as const;

type Changes = NonNullable<Parameters<typeof member>[1]>;

const failed = (minutes: number, lastError: string): Changes => {
  const since = NOON - minutes * MINUTE;
  return { state: 'DEAD', since, lastSeen: since - 4_000, lastError };
};

/** What is wrong, by the position of a member. */
const TROUBLES: Readonly<Record<number, Changes>> = {
  7: failed(12, 'connection refused'),
  12: failed(13, NO_ANSWER),
  16: failed(47, 'no route to the host'),
  22: failed(12, NO_ANSWER),
  19: { state: 'DEAD', left: true, since: NOON - 190 * MINUTE, lastSeen: NOON - 190 * MINUTE },
  9: {
    decoded: {
      authServer: { status: 'UNREACHABLE', since: unixMillis(NOON - 25 * MINUTE), message: 'connection refused' },
    },
  },
  28: { certificateExpiresAt: unixMillis(NOON + 6.5 * DAY) },
  13: { reachability: 'indirect', via: nodeId('payments-prod-us-east-1'), lastError: 'connection refused' },
};

/**
 * A fleet in which every member publishes all facts. Of 40, four have failed, one has stopped, one has no sign-in, one
 * has a certificate that expires soon, one has a broken link, and three are outbound.
 */
export function fleet(
  size: number,
  troubles: (index: number) => Changes | undefined = (index) => TROUBLES[index % 170],
): SourceMember[] {
  return Array.from({ length: size }, (_, index) => cluster(index, troubles(index) ?? {})).toSorted((a, b) =>
    a.id < b.id ? -1 : 1,
  );
}

/** The fleet of 40 as sidecars without sign-in. One service fails, and one is in maintenance. */
export function sidecarFleet(): SourceMember[] {
  return fleet(40).map((each, index) => {
    const { authServer = READY, authUrl: _, policy: __, tunnelRelays: ___, ...decoded } = each.decoded;
    const service = { serviceUrl: `https://login-${index + 1}.example.com`, service: authServer };
    const maintenance = each.id === 'identity-prod-eu-central-1' ? { serviceMaintenance: 'database upgrade' } : {};
    return Object.assign(each, {
      decoded: { ...decoded, ...service, ...maintenance, hasAuthServer: false, musterVersion: version },
    });
  });
}

/** Five login clusters as the standby sees them. The primary's server has failed nine minutes ago. */
export function loginFleet(): SourceMember[] {
  const since = unixMillis(NOON - 9 * MINUTE);
  const failure = { status: 'NOT_READY', since, message: 'the health check returned 503' } as const;
  const roles: Readonly<Record<string, string>> = { eu: 'primary', us: 'standby' };
  return ['ap', 'au', 'eu', 'sa', 'us'].map((region, index) => {
    const role = roles[region];
    return member(`prod-${region}`, {
      isLocal: role === 'standby',
      since: NOON - 9 * DAY,
      lastSeen: role === 'standby' ? NOON : NOON - 700 * (index + 1),
      certificateExpiresAt: unixMillis(NOON + 300 * DAY),
      decoded: {
        apiEndpoint: '',
        labels: { region, ...(role && { role }) },
        ...(role && { annotations: { runbook: `https://wiki.example.com/runbooks/login-${region}` } }),
        serviceUrl: `https://login.${region}.example.com`,
        service: role === 'primary' ? failure : READY,
        hasAuthServer: false,
        kubernetesVersion: 'v1.34.1',
        musterVersion: version,
      },
    });
  });
}

const UNAVAILABLE: Condition = { kind: 'failure', cause: 'its server returned 503' };
const BRIEF: Condition = { kind: 'failure', cause: 'its server failed the health check' };

/**
 * Outages that are over, by the position of a member: how many minutes ago each began, its seconds, and its condition.
 */
const INCIDENTS: Readonly<Record<number, readonly (readonly [number, number, Condition])[]>> = {
  1: [[528, 10, BRIEF]],
  2: [[840, 7_500, { kind: 'maintenance', cause: 'database upgrade' }]],
  4: [[560, 5_220, UNAVAILABLE]],
  8: [
    [6_310, 12_300, { kind: 'maintenance', cause: 'database upgrade' }],
    [2_113, 22, BRIEF],
  ],
  14: Array.from({ length: 70 }, (_, index) => [1_100 - index * 5, 20, BRIEF]),
};

/** What an agent of this age has seen of the members: some earlier outages, and those that their states show. */
export function pastOf(members: readonly SourceMember[], ageMs: number): OutageHistory {
  const notes = members.flatMap((each, index): Note[] => {
    const { id, state, since, decoded } = each;
    const earlier = (INCIDENTS[index % 23] ?? []).flatMap(([minutes, seconds, condition]): Note[] => [
      [id, minutes * MINUTE, condition],
      [id, minutes * MINUTE - seconds * 1_000],
    ]);
    const changedAt = state === 'DEAD' ? since : (decoded.service?.since ?? since);
    const ago = decoded.serviceMaintenance === undefined ? NOON - changedAt : 95 * MINUTE;
    const current: Note = [id, Math.min(ago, ageMs), outageOf(each)];
    return [[id, ageMs] as const, ...earlier.filter(([, at]) => at < ageMs), current];
  });
  return historyOf(notes);
}

function cluster(index: number, changes: Changes): SourceMember {
  const region = REGIONS[index % REGIONS.length] ?? '';
  const team = TEAMS[Math.floor(index / REGIONS.length) % TEAMS.length] ?? '';
  const env = index % 4 === 3 ? 'staging' : 'prod';
  const isOutbound = index % 40 >= 37;
  const id = isOutbound
    ? `store-${index + 100}`
    : `${team}-${env}-${region}${index < 40 ? '' : `-${Math.floor(index / 40)}`}`;
  const all: Changes = {
    isLocal: index === 0,
    verified: true,
    since: NOON - 9 * DAY,
    lastSeen: NOON - ((index * 777) % 4_000),
    certificateExpiresAt: unixMillis(NOON + (80 + ((index * 37) % 280)) * DAY),
    ...changes,
    decoded: {
      labels: isOutbound ? { env: 'edge' } : { env, region, team },
      kubernetesVersion: KUBERNETES[index % KUBERNETES.length] ?? '',
      musterVersion: index % 9 === 8 ? '0.1.0' : '0.2.0',
      apiPort: 8443,
      apiServer: READY,
      authServer: READY,
      policy: POLICY,
      ...(isOutbound ? { hasAuthServer: true } : { authUrl: `https://muster.${id}.example.com` }),
      ...(RELAYS.includes(id) ? { relaysGossip: true, relaysTunnels: true } : {}),
      ...changes.decoded,
    },
  };
  return isOutbound ? outboundMember(id, RELAYS, all) : member(id, all);
}

// The runs that write-fault-recordings.ts records.
import { EPOCH } from '../../sim/engine/node-clock.ts';
import type { FuzzCase } from '../../sim/fuzz/case.ts';
import { unixMillis } from '../../src/base/brands.ts';
import type { NodeMetadata } from '../../src/base/metadata.ts';
import type { Input } from '../../src/gossip/contract/input.ts';

export const SEED = 1;

export interface RecordedScenario {
  /** The name of the recording for each host. A recorded host must not restart. */
  readonly recorded: Readonly<Record<string, string>>;
  /** The text of a scenario, or a case of the fuzzer with the seed {@link SEED}. */
  readonly run: string | FuzzCase;
  /** Inputs that the scenario language cannot describe. The time is in milliseconds. */
  readonly inputs?: readonly { readonly at: number; readonly host: string; readonly input: Input }[];
  /** Results of checks with a status and a cause, which the scenario language cannot describe either. */
  readonly findings?: readonly ({ readonly at: number; readonly host: string } & Finding)[];
}

type Finding = Omit<NonNullable<NodeMetadata['service']>, 'since'>;

const FAULTS = `
nodes 6
outbound n4 n5
network wan
run 200s
at 2s replica app1 app2 web1 web2
at 3s replica shop1 shop2 as outbound
at 5s service app1 app2 ready
at 8s publish n1 policy
at 12s crash n2
at 15s service app1 failing
at 20s crash web1 with machine
at 25s relabel app2
at 30s restart n2
at 35s pause n3
at 48s resume n3
at 55s partition n0 n4 app1 | rest
at 63s heal
at 70s crash n5 app2
at 85s isolate n0 app1 n4 both
at 90s crash n1 with machine
at 115s heal
at 125s loss 20%
at 135s crash web2
at 150s heal
at 155s replica app3
at 165s leave n3
at 170s refuse n2
at 185s heal
`;

const REPLICAS = `
nodes 3
network wan
run 330s
at 2s replica app1 app2
at 3s replica shop1 shop2 as outbound
at 5s service app1 app2 shop1 shop2 ready
# One server fails, then all do, and one recovers.
at 20s service app2 shop2 failing
at 60s service app1 shop1 failing
at 90s service app1 shop1 ready
# A new pod has no network at first.
at 110s replica app3
at 110s isolate app3 both
at 125s heal
at 145s service app3 ready
# A rollout brings new labels.
at 160s replica app4
at 160s replica shop3 as outbound
at 160s relabel app4 shop3
at 170s service app4 shop3 ready
at 175s crash n2
at 205s service app1 shop1 unknown
at 207s leave app1 shop1
at 215s leave app3
# The last working pods are lost, and the old labels return.
at 240s crash app4 shop3 with machine
at 300s service app2 shop2 ready
`;

/** The only pod stops, and later one starts whose server fails. The same happens again after a crash. */
const MESH_OF_TWO = `
nodes 1
network wan
run 330s
at 2s replica app1
at 5s service app1 ready
at 20s leave app1
at 60s replica app2
at 61s service app2 failing
at 100s service app2 ready
at 140s isolate n0 both
at 170s heal
at 240s crash app2
at 280s replica app3
at 281s service app3 failing
# The simulator signs records only if a step has a role.
at 330s join new1 as relay
`;

/** One of two nodes crashes right after it has published a version. */
const SUDDEN_CRASH = `
nodes 2
run 240s
at 200s relabel n1
at 200100ms crash n1
`;

/** A node joins a mesh whose members are mostly outbound, and do not fit one message. */
const SMALL_MESSAGES_CASE: FuzzCase = {
  seed: SEED,
  latency: 'lan',
  nodes: 5,
  outbound: 3,
  bootstraps: 1,
  drift: 0,
  startSpread: 0,
  deadRetention: 604_800_000,
  maxDeltaBytes: 500,
  actions: [
    { at: 3_000, action: { kind: 'join', host: 'x0' } },
    { at: 60_000, action: { kind: 'crash', host: 'x0', withMachine: false } },
  ],
};

/** Four members have two pods each, whose servers work until {@link MIXED_FINDINGS} lets them fail. */
const MIXED_CAUSES = `
nodes 2
network wan
run 240s
at 2s replica app1 app2 web1 web2 shop1 shop2 blog1 blog2
at 5s service app1 app2 web1 web2 shop1 shop2 blog1 blog2 ready
at 30s crash n1
`;

const PUBLIC_503: Finding = { status: 'NOT_READY', message: 'its public URL returned 503' };
const PUBLIC_TIMEOUT: Finding = { status: 'UNREACHABLE', message: 'its public URL did not respond' };
const LOCAL_503: Finding = { status: 'NOT_READY', message: 'its server returned 503' };
const LOCAL_TIMEOUT: Finding = { status: 'UNREACHABLE', message: 'its server did not respond' };

/** The first pod fails, and later the second with another cause. After two minutes they swap their causes. */
function failures(member: string, first: Finding, second: Finding): NonNullable<RecordedScenario['findings']> {
  return [
    { at: 20_000, host: `${member}1`, ...first },
    { at: 25_000, host: `${member}2`, ...second },
    { at: 140_000, host: `${member}1`, ...second },
    { at: 145_000, host: `${member}2`, ...first },
  ];
}

const MIXED_FINDINGS = [
  ...failures('app', PUBLIC_503, LOCAL_503),
  ...failures('web', LOCAL_503, PUBLIC_503),
  ...failures('shop', PUBLIC_TIMEOUT, LOCAL_503),
  ...failures('blog', LOCAL_TIMEOUT, PUBLIC_503),
];

type Actions = FuzzCase['actions'];

function servers(second: number, state: 'ready' | 'failing' | 'unexposed', ...hosts: readonly string[]): Actions {
  return hosts.map((host) => ({ at: second * 1_000, action: { kind: 'server', host, state } }));
}

function pod(second: number, host: string, revision: number, site?: 'copy'): Actions {
  const sidecar = { tolerance: 0, ...(site && { site }) };
  return [
    { at: second * 1_000, action: { kind: 'replica', host, revision, sidecar } },
    ...servers(second + 2, 'ready', host),
  ];
}

/** Pods that call each other. Only a case of the fuzzer can describe them. */
const SIBLINGS_CASE: FuzzCase = {
  seed: SEED,
  latency: 'wan',
  nodes: 3,
  bootstraps: 1,
  drift: 0,
  startSpread: 0,
  deadRetention: 604_800_000,
  maxDeltaBytes: 393_216,
  signed: true,
  actions: [
    ...pod(2, 'app1', 0),
    ...pod(5, 'app2', 0),
    ...servers(50, 'failing', 'app1'),
    ...servers(60, 'failing', 'app2'),
    ...servers(70, 'ready', 'app1', 'app2'),
    // A rollout is undone.
    ...pod(80, 'app3', 1),
    { at: 95_000, action: { kind: 'leave', host: 'app3' } },
    // A copy waits, and then the original is lost.
    ...pod(160, 'app4', 0, 'copy'),
    { at: 170_000, action: { kind: 'crash', host: 'n2', withMachine: false } },
    { at: 240_000, action: { kind: 'crash', host: 'app1', withMachine: true } },
    { at: 240_000, action: { kind: 'crash', host: 'app2', withMachine: true } },
    ...servers(300, 'failing', 'app4'),
  ],
};

/** Both servers of a member fail only their public check. Later one fails locally too, and then both recover. */
const PUBLIC_CHECK_CASE: FuzzCase = {
  ...SIBLINGS_CASE,
  actions: [
    ...pod(2, 'app1', 0),
    ...pod(5, 'app2', 0),
    ...servers(50, 'unexposed', 'app1', 'app2'),
    ...servers(110, 'failing', 'app2'),
    ...servers(160, 'ready', 'app1', 'app2'),
    { at: 170_000, action: { kind: 'crash', host: 'n2', withMachine: false } },
    ...servers(240, 'failing', 'app1'),
    ...servers(240, 'unexposed', 'app2'),
  ],
};

/** A pod gets new labels while it is cut off, and their version replaces the withdrawal of its sibling. */
const LOST_WITHDRAWAL = `
nodes 2
run 240s
at 2s replica app1 app2
at 3s service app1 app2 ready
at 8s service app1 app2 unknown
at 13s isolate app2 both
at 22s relabel app2
at 23s heal
at 60s crash n1
`;

export const RECORDED_SCENARIOS: readonly RecordedScenario[] = [
  { run: FAULTS, recorded: { n0: 'relay', n4: 'outbound', app1: 'replica' } },
  {
    run: REPLICAS,
    recorded: { app1: 'working-pod', app2: 'failing-pod', app3: 'late-pod', app4: 'new-pod', shop2: 'outbound-pod' },
  },
  { run: MESH_OF_TWO, recorded: { n0: 'only-peer', app2: 'only-pod' } },
  { run: `set fixedSchedule${FAULTS}`, recorded: { n0: 'fixed-schedule' } },
  { run: SIBLINGS_CASE, recorded: { app1: 'sibling', app4: 'copy' } },
  { run: SUDDEN_CRASH, recorded: { n0: 'sudden-crash' } },
  { run: SMALL_MESSAGES_CASE, recorded: { n0: 'small-messages' } },
  {
    run: SIBLINGS_CASE,
    recorded: { app1: 'old-key' },
    // The pod learns of a sibling's newer key just before its server fails.
    inputs: [{ at: 49_000, host: 'app1', input: { kind: 'siblingKeyShown', issuedAt: unixMillis(EPOCH) } }],
  },
  {
    run: MIXED_CAUSES,
    findings: MIXED_FINDINGS,
    recorded: {
      app1: 'cause-public-first',
      web1: 'cause-local-first',
      web2: 'cause-public-second',
      shop1: 'status-public-first',
      shop2: 'status-local-second',
    },
  },
  { run: PUBLIC_CHECK_CASE, recorded: { app1: 'public-check' } },
  { run: LOST_WITHDRAWAL, recorded: { app1: 'lost-withdrawal' } },
];

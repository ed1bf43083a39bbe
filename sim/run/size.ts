import { millis } from '../../src/base/brands.ts';
import type { RunData } from '../measure/run-data.ts';
import type { NetworkName, Scenario, Step } from '../scenario/scenario.ts';
import { configOf, type Settings } from '../scenario/settings.ts';
import { runScenario } from './run.ts';

/** The schedule of a run, in cycles from its start: a quiet period, an update, a crash. */
const QUIET_FROM_CYCLE = 20;
const UPDATE_AT_CYCLE = 40;
const CRASH_AT_CYCLE = 55;
/** How long to wait until all nodes know of the crash, in cycles beyond the dead threshold. */
const KNOWN_WITHIN_CYCLES = 20;

/** The mesh to measure. */
export interface SizeRequest {
  readonly nodes: number;
  readonly network: NetworkName;
  readonly lossPercent: number;
  readonly settings: Settings;
}

/** The measurements of a run. Times are ms, or undefined when they exceeded the duration of the run. */
export interface SizeFigures {
  /** The time from a change of a node's labels until all others had received it. */
  readonly spread: number | undefined;
  /** The time from a crash until the first node showed it as DEAD. */
  readonly firstDetection: number | undefined;
  /** The time from a crash until all nodes showed it as DEAD. */
  readonly detection: number | undefined;
  /** Bytes that a node sent per second during the quiet period. */
  readonly quietBytes: number;
}

/** Measures a run. The same seed gives the same result. Invariants are not checked. */
export function measureSize(request: SizeRequest, seed: number, onProgress: (share: number) => void): SizeFigures {
  const scenario = sizeScenario(request);
  const { gossipInterval } = configOf(request.settings).config;
  const { data } = runScenario(scenario, { seed, onProgress, formed: true, checkers: [], settles: false });
  const update = data.updates.find(({ kind }) => kind === 'relabel');
  const dead = data.detections[0]?.dead;
  return {
    spread: update?.missed === 0 ? update.heardMs.at(-1) : undefined,
    firstDetection: dead?.afterMs[0],
    detection: dead?.missed === 0 ? dead.afterMs.at(-1) : undefined,
    quietBytes: meanOf(data.traffic.bytes, QUIET_FROM_CYCLE * gossipInterval, UPDATE_AT_CYCLE * gossipInterval),
  };
}

/** A quiet period, an update, and a crash of the last node. Packet loss starts only when the mesh has come to rest. */
function sizeScenario({ nodes, network, lossPercent, settings }: SizeRequest): Scenario {
  const { gossipInterval, deadThreshold } = configOf(settings).config;
  const at = (cycle: number): Step['when'] => ({ kind: 'at', time: millis(cycle * gossipInterval) });
  const loss: Step = { when: at(QUIET_FROM_CYCLE), deed: { verb: 'loss', percent: lossPercent, hosts: [] } };
  return {
    about: [],
    nodes,
    network,
    join: [{ kind: 'one', place: 'n0' }],
    startOver: millis(0),
    run: millis((CRASH_AT_CYCLE + deadThreshold + KNOWN_WITHIN_CYCLES) * gossipInterval),
    settings,
    steps: [
      ...(lossPercent === 0 ? [] : [loss]),
      { when: at(UPDATE_AT_CYCLE), deed: { verb: 'relabel', hosts: [{ kind: 'one', place: 'half' }] } },
      { when: at(CRASH_AT_CYCLE), deed: { verb: 'crash', hosts: [{ kind: 'one', place: 'last' }], withMachine: true } },
    ],
    expectations: [],
  };
}

/** The mean of a value per second over the whole seconds of a period, or over its first second if it is shorter. */
function meanOf(bySecond: RunData['traffic']['bytes'], from: number, to: number): number {
  const first = Math.ceil(from / 1_000);
  const span = bySecond.slice(first, Math.max(first + 1, Math.floor(to / 1_000)));
  return span.reduce((sum, bytes) => sum + bytes, 0) / Math.max(1, span.length);
}

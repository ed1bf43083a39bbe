// Records nodes of meshes with faults, by the core and the simulator of a release (test/released/README.md).
//
//   node scripts/record-release/write-fault-recordings.ts COMMIT
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import type { CheckerFactory } from '../../sim/checkers/checker.ts';
import type * as Identity from '../../sim/engine/identity.ts';
import type * as Signatures from '../../sim/engine/signatures.ts';
import type { World } from '../../sim/engine/world.ts';
import type * as RunCase from '../../sim/fuzz/run-case.ts';
import type * as Run from '../../sim/run/run.ts';
import type * as Parse from '../../sim/scenario/parse.ts';
import type * as Metadata from '../../src/wire/metadata.ts';
import type * as Recording from '../../src/wire/recording.ts';
import { buildRelease } from '../../test/helpers/released/release.ts';
import { RECORDED_SCENARIOS, type RecordedScenario, SEED } from './recorded-scenarios.ts';

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error('usage: write-fault-recordings.ts COMMIT');
const release = await buildRelease(commit);
const load = async <Module>(path: string): Promise<Module> => import(join(release, path)) as Promise<Module>;
const { identityOf, metadataOf } = await load<typeof Identity>('sim/engine/identity.ts');
const { VALIDITY } = await load<typeof Signatures>('sim/engine/signatures.ts');
const { runCase } = await load<typeof RunCase>('sim/fuzz/run-case.ts');
const { runScenario } = await load<typeof Run>('sim/run/run.ts');
const { parseScenario } = await load<typeof Parse>('sim/scenario/parse.ts');
const { encodeMetadata, validMetadataOf } = await load<typeof Metadata>('src/wire/metadata.ts');
const { headerLine, stepLine } = await load<typeof Recording>('src/wire/recording.ts');
const { version } = JSON.parse(readFileSync(join(release, 'package.json'), 'utf8')) as { version: string };

const recordings = new Map<string, string[]>();

function record(world: World, recorded: RecordedScenario['recorded']): void {
  let lives = 0;
  world.listen(({ at, host, input, effects }) => {
    if (input.kind === 'start') lives += 1;
    const name = recorded[host.name];
    if (name === undefined) return;
    const now = host.clock.read(at);
    const lines = recordings.get(name) ?? [
      headerLine({
        musterVersion: version,
        nodeVersion: process.version,
        startedAt: new Date(now.wall).toISOString(),
        // The setup that `World` gives the first process of a host.
        seed: SEED * 7_919 + lives,
        config: {
          ...world.config,
          ...(host.isReplica && { replicated: true }),
          ...(host.callsSiblings && { startsFollowing: true }),
        },
        identity: { ...identityOf(host), signable: world.config.signed && VALIDITY },
        bootstrap: host.join.map((target) => ({ target, origin: 'configured' })),
        policyKeys: host.policyKeys,
        now,
      }),
    ];
    recordings.set(name, lines);
    lines.push(stepLine({ n: lines.length, now, input }, { effects }));
  });
}

function publish(
  world: World,
  { at, host: name, status, message }: NonNullable<RecordedScenario['findings']>[number],
): void {
  const host = world.host(name);
  const metadata = validMetadataOf(metadataOf(host));
  if (metadata === undefined) throw new Error(`the metadata of ${name} is invalid`);
  const service = { status, message, since: host.clock.read(at).wall };
  world.send(name, { kind: 'metadataChanged', metadata: encodeMetadata({ ...metadata, service }) });
}

/** Only a checker gets the world. */
function recorder({ recorded, inputs = [], findings = [] }: RecordedScenario): CheckerFactory {
  return (world) => {
    record(world, recorded);
    for (const { at, host, input } of inputs) world.at(at, () => world.send(host, input));
    for (const finding of findings) world.at(finding.at, () => publish(world, finding));
    return { invariant: 'bounds', demands: 0 };
  };
}

for (const recordedScenario of RECORDED_SCENARIOS) {
  const { run } = recordedScenario;
  const checkers = [recorder(recordedScenario)];
  if (typeof run === 'string') {
    const scenario = parseScenario(run, 'faults');
    if (!scenario.ok) throw new Error(scenario.error.join('\n'));
    runScenario(scenario.value, { seed: SEED, settles: false, checkers });
  } else {
    const { failure } = runCase(run, { checkers });
    if (failure !== undefined) throw failure;
  }
}
const folder = 'test/released/faults';
mkdirSync(folder, { recursive: true });
for (const [name, lines] of recordings)
  writeFileSync(`${folder}/${commit}-${name}.br`, brotliCompressSync(lines.join('')));

// node scripts/record-release/write-released-files.ts COMMIT: runs the real build of a release, and keeps what it
// wrote and shipped in test/released/COMMIT.
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { HANG_MS } from '../../test/helpers/general/patience.ts';
import { runMuster } from '../../test/helpers/general/program.ts';
import { RELEASED_ANNOTATION_FLAGS } from '../../test/helpers/memberlist/annotations.ts';
import { AgentProcess, allHealthy } from '../../test/helpers/node/agent-process.ts';
import { buildRelease, programIn } from '../../test/helpers/released/release.ts';
import { writeReleasedCauses } from './causes.ts';
import { writeReleasedHistory } from './history.ts';
import { writeReleasedMaintenance } from './maintenance.ts';
import { writeReleasedMesh } from './mesh.ts';
import { writeReleasedReaders } from './readers.ts';
import { writeReleasedReplica } from './replica.ts';
import { writeReleasedSiblingCalls } from './sibling-calls.ts';
import { writeReleasedSidecar } from './sidecar.ts';
import { writeReleasedSites } from './sites.ts';
import { writeReleasedWatch } from './watch.ts';

const [, , commit = ''] = process.argv;
const release = await buildRelease(commit);
const program = programIn(release);
const folder = join('test/released', commit);
const work = mkdtempSync(join(tmpdir(), 'muster-released-'));
const agents: AgentProcess[] = [];

async function start(id: string, ...flags: readonly string[]): Promise<AgentProcess> {
  const agent = new AgentProcess(id, ['--mesh', 'acme', ...RELEASED_ANNOTATION_FLAGS, ...flags], program);
  agents.push(agent);
  return agent.ready();
}

try {
  const peer = await start('peer', '--label', 'env=dev');
  const files = ['--data-dir', work, '--record', join(work, 'recording')];
  const node = await start('node', '--join', peer.gossip, '--label', 'env=prod', ...files);
  await node.waitFor(allHealthy('node', 'peer'), HANG_MS, 'the pair');
  await node.send('PATCH', '/api/v1alpha1/local/metadata', { apiPort: 9443, labels: { live: 'yes' } });
  await node.handshakes(2);
  node.kill('SIGTERM');
  await node.exited;

  mkdirSync(folder, { recursive: true });
  // With the ending .json the formatter would rewrite it.
  copyFileSync(join(work, 'snapshot.json'), join(folder, 'snapshot.txt'));
  copyFileSync(join(work, 'recording'), join(folder, 'recording.txt'));
  copyFileSync(join(release, 'examples/muster.yaml'), join(folder, 'example.yaml'));
  mkdirSync(join(folder, 'chart'), { recursive: true });
  for (const file of ['values.yaml', 'ci/every-option-values.yaml'])
    copyFileSync(join(release, 'deploy/helm/muster', file), join(folder, 'chart', basename(file)));
  const printed = await runMuster(
    ['agent', '--node-id', 'node', ...RELEASED_ANNOTATION_FLAGS, '--print-config'],
    program,
  );
  writeFileSync(join(folder, 'printed-config.yaml'), printed.stdout);
  const scenarios = join(release, 'sim/scenarios');
  const texts = readdirSync(scenarios).map((name) => readFileSync(join(scenarios, name), 'utf8'));
  writeFileSync(join(folder, 'scenarios.txt'), texts.join('---\n'));
} finally {
  for (const agent of agents) agent.kill('SIGKILL');
  rmSync(work, { recursive: true });
}
await writeReleasedReplica(program, folder);
await writeReleasedSiblingCalls(program, folder);
await writeReleasedReaders(program, join(folder, 'throwaway-readers'));
await writeReleasedMesh(release, join(folder, 'throwaway-mesh'));
await writeReleasedSidecar(release, join(folder, 'throwaway-sidecar'));
await writeReleasedHistory(release, join(folder, 'history'));
await writeReleasedSites(release, join(folder, 'sites'));
await writeReleasedCauses(program, join(folder, 'causes'));
await writeReleasedWatch(program, join(folder, 'watch'));
await writeReleasedMaintenance(program, join(folder, 'maintenance'));

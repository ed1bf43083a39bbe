// Keeps the folder that `muster sidecar` of a release writes for a cluster.
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runMuster } from '../../test/helpers/general/program.ts';
import { Agents } from '../../test/helpers/node/agents.ts';
import { programIn } from '../../test/helpers/released/release.ts';

function commandsIn(work: string): readonly string[] {
  return [
    `init acme --dir ${work}/acme`,
    `invite prod-ap --host muster.ap.example.com --output ${work}/prod-ap.yaml --dir ${work}/acme`,
    `sidecar ${work}/prod-ap.yaml --workload ${work}/server.yaml --namespace shop --output ${work}/apps/web/prod-ap ` +
      '--service-url https://shop.ap.example.com --image registry.example.com/muster --label env=prod ' +
      '--prefer role=primary',
  ];
}

/** @param release the folder of its build, which is of 0.13.0 or later */
export async function writeReleasedKustomization(release: string, target: string): Promise<void> {
  const agents = new Agents();
  try {
    const work = await agents.directory();
    cpSync(join(release, 'deploy/sidecar/sample-server.yaml'), join(work, 'server.yaml'));
    for (const line of commandsIn(work)) {
      const { code, stderr } = await runMuster(line.split(' '), programIn(release));
      if (code !== 0) throw new Error(`muster ${line}: ${stderr}`);
    }
    // The release's component is already kept in `throwaway-sidecar`.
    rmSync(join(work, 'apps/web/muster'), { recursive: true });
    cpSync(join(work, 'apps/web'), target, { recursive: true });
  } finally {
    await agents.dispose();
  }
}

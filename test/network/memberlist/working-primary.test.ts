import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { AFTERMATH_MS, keepUp, times } from '../lab/lengths.ts';
import { PUBLIC_PATH } from '../lab/nginx-ingress.ts';
import { type NginxSites, nginxSites, PUBLIC_CHECK } from '../lab/nginx-sites.ts';
import { BOTH_HEALTHY, listsDuring, untilListed, WATCH_MS } from '../lab/site-reader.ts';

const PAUSE_MS = 2_000;

async function setPathInRunningPod({ lab, primary, nginx, replace }: NginxSites): Promise<void> {
  const file = join(await lab.agents.directory(), 'overrides.yaml');
  writeFileSync(file, 'cluster: {}\n');
  await replace(0, `--overrides-file=${file}`);
  await untilListed(primary.pods, BOTH_HEALTHY);
  await primary.site.untilSettled(primary.key);
  writeFileSync(file, `cluster: { servicePublicCheck: ${PUBLIC_PATH} }\n`);
  await eventually({
    what: 'the pod checks the public URL',
    deadlineMs: START_MS,
    read: () => nginx.passesOf(primary.hosts[0]),
    until: (count) => count >= 2,
  });
}

/** Every second pause stops the agents and nginx too. The odd interval meets the checks in another phase each time. */
async function pause({ primary: { pods }, nginx }: NginxSites): Promise<void> {
  const processes = [nginx, ...pods.map(({ agent }) => agent)];
  for (let count = 0; count < times({ ci: 4, full: 16 }); count += 1) {
    for (const pod of pods) pod.pausedUntil = performance.now() + PAUSE_MS;
    if (count % 2 === 1) for (const each of processes) each.kill('SIGSTOP');
    await keepUp(PAUSE_MS);
    for (const each of processes) each.kill('SIGCONT');
    await keepUp(5_300);
  }
}

async function rollOut({ primary, replace }: NginxSites): Promise<void> {
  for (const index of [0, 1] as const) {
    await replace(index, PUBLIC_CHECK, '--label=release=new');
    await untilListed(primary.pods, BOTH_HEALTHY);
  }
  await keepUp(WATCH_MS);
}

/** The first case turns the public check on. */
const CASES = {
  'setting the path in running pods': setPathInRunningPod,
  'pauses of 2 s': pause,
  'a rollout': rollOut,
};

test('working primary: it stays first with the public check', async (context) => {
  const sites = await nginxSites(context, []);
  const { standby } = sites;
  // A pod that has only just heard of the primary does not yet trust a READY that is in question.
  await Promise.all(standby.pods.map(async ({ agent }) => agent.handshakes(8)));

  const moves: string[] = [];
  for (const [name, play] of Object.entries(CASES)) {
    const played = play(sites).then(async () => keepUp(AFTERMATH_MS));
    const seen = await Promise.all(standby.pods.map(async (pod) => listsDuring(pod, played)));
    for (const [reader, lists] of seen.entries())
      if (!lists.every((list) => list.startsWith('primary')))
        moves.push(`${name}, reader ${reader}: ${lists.join(' → ')}`);
  }
  expect(moves).toEqual([]);
});

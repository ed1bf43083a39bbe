import { setTimeout as delay } from 'node:timers/promises';
import { serveApart } from './apart.ts';
import { REPLACEMENTS, timeFailures } from './failures.ts';
import { type LifePlan, life } from './life.ts';
import { issue, musterProgram } from './muster.ts';
import { RunningMesh } from './running-mesh.ts';
import { serfProgram } from './serf.ts';

/** What the process outside asks for, one mesh at a time. */
export interface MeshRequest extends LifePlan {
  /** `serf`, or the file of the command `muster`. */
  readonly program: string;
  /** Muster's gossip interval, ms; undefined for its default. */
  readonly interval: number | undefined;
  /** Whether Muster's agents have certificates. */
  readonly certificates: boolean;
  /** Whether the mesh only settles and then loses agents. */
  readonly isOnlyFailures: boolean;
}

serveApart(async ({ program, interval, certificates, isOnlyFailures, ...plan }: MeshRequest) => {
  // The newcomer needs one too.
  const issued = certificates ? await issue(plan.nodes + 1 + REPLACEMENTS) : undefined;
  const mesh = new RunningMesh(program === 'serf' ? serfProgram : musterProgram(program, interval, issued));
  try {
    if (!isOnlyFailures) return await life(mesh, plan);
    await mesh.form(plan.nodes, plan.crowd);
    await delay(plan.settleMs);
    return await timeFailures(mesh, plan.nodes);
  } finally {
    await mesh.end();
  }
});

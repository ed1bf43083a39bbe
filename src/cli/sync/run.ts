import { err, ok } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { firstOf } from '../../fleet/relays.ts';
import { KubernetesClient } from '../../kubernetes/client.ts';
import type { Pass } from '../../kubernetes/cluster-profiles/pass.ts';
import { ProfileStore } from '../../kubernetes/cluster-profiles/profile-store.ts';
import { type MeshSource, ProfileSync } from '../../kubernetes/cluster-profiles/profile-sync.ts';
import { findAccess, type KubernetesFlags } from '../../kubernetes/find-access.ts';
import { isPermanent } from '../../net/json-client.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { fetchMesh, fetchRemoved, isConclusive } from '../../remote/agent/agent-api.ts';
import { type NodeAccess, type NodeFlags, nodeAccess, nodeName } from '../../remote/agent/node-access.ts';
import { failed, misused, warn } from '../../terminal/complain.ts';
import { endSignal, note, pause } from '../../terminal/poll.ts';

const COMMAND = 'muster sync cluster-profiles';
/** Time between two passes. It doubles with each failure. */
const POLL_MS = 2_000;
const MOST_MS = 30_000;
/** The longest `Retry-After` that is honoured. */
const MOST_ASKED_MS = 300_000;
const NAMED = 5;

/** The unparsed flags of `muster sync cluster-profiles`. */
export interface SyncFlags extends NodeFlags, KubernetesFlags {
  readonly namespace?: string;
}

/**
 * `muster sync cluster-profiles`: keeps ClusterProfiles equal to the memberlist until a signal. After a failure it retries, unless nothing
 * has worked yet and the agent or the API server refuses the requests: then it ends.
 */
export async function runSync(flags: SyncFlags): Promise<ExitCode> {
  const node = nodeAccess(flags, process.env);
  if (!node.ok) return misused(node.error);
  const access = await findAccess(flags, process.env).catch((error: Error) => error);
  if (access instanceof Error) return misused([`${COMMAND}: ${printable(access.message)}`]);
  for (const warning of access.warnings ?? []) warn(COMMAND, warning);

  const stop = new AbortController();
  const ended = endSignal(stop.signal);
  const store = new ProfileStore(new KubernetesClient(access, ended), flags.namespace ?? access.namespace);
  const sync = new ProfileSync(meshSource(node.value, ended), store);
  let hasWorked = false;
  let failures = 0;
  let reported = '';
  while (!ended.aborted) {
    const pass = await sync.pass();
    if (ended.aborted) break;
    const { problem } = pass;
    if (pass.isRefused && !hasWorked) {
      stop.abort();
      return failed(COMMAND, problem);
    }
    for (const line of changesOf(pass)) note(line);
    if (problem !== reported) note(problem || 'all ClusterProfiles are up to date again');
    reported = problem;
    hasWorked ||= pass.hasWorked || problem === '';
    failures = problem === '' ? 0 : failures + 1;
    const backoffMs = Math.min(MOST_MS, POLL_MS * 2 ** failures);
    await pause(Math.max(backoffMs, Math.min(MOST_ASKED_MS, pass.retryAfterMs)), ended);
  }
  return ExitCode.ok;
}

/** @param signal cancels all requests to the agent */
export function meshSource(node: NodeAccess, signal: AbortSignal): MeshSource {
  return {
    async fetchMesh() {
      const mesh = await fetchMesh(node, { signal });
      if (!mesh.ok) return err({ message: mesh.error.message, isTemporary: !isPermanent(mesh.error) });
      const { warning } = mesh.value;
      if (warning !== undefined) return err({ message: `${nodeName(node)}: ${warning}`, isTemporary: true });
      return ok({ ...mesh.value, isConclusive: isConclusive(mesh.value) });
    },
    fetchRemoved: async () => fetchRemoved(node, { signal }),
  };
}

/** One line for each kind of change: `created a, b and 3 more`. */
function changesOf({ created, changed, deleted }: Pass): readonly string[] {
  return Object.entries({ created, changed, deleted })
    .filter(([, names]) => names.length > 0)
    .map(([what, names]) => `${what} ${firstOf(names, NAMED)}`);
}

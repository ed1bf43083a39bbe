/** Waits for the server's rollout, and checks the agent. A broken agent does not stall a rollout. */
import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { type AdminInvocation, ErrorWithCommand, withCommand } from '../../admin/invocation.ts';
import { parseJson } from '../../base/json.ts';
import { ExplainedError } from '../../base/text.ts';
import { LiveNamespace } from '../../manifests/namespace.ts';
import { AGENT_CONTAINER } from '../../manifests/objects.ts';
import { AGENT_LABEL } from '../../preflight/selectors.ts';
import { type Cluster, required } from './survey.ts';
import { kubectlCommand, type Target } from './target.ts';

/** How long the kubelet and the agent get to deliver and read changed files, once the pod is annotated. */
const DELIVERY_MS = 10_000;

const POD = z.object({
  metadata: z.object({ name: z.string(), creationTimestamp: z.string(), deletionTimestamp: z.string().optional() }),
  status: z.object({ phase: z.string().optional() }),
});
const DESCRIPTION = z.object({ member: z.object({ serviceMaintenance: z.string() }) });

/** Whether the folder declares a maintenance, ends one, or has none. A signed one may stand in any case. */
export type Maintenance = 'declared' | 'ended' | 'none';

/** @param workload as kubectl names it */
export async function awaitRollout(
  target: Target,
  workload: string,
  canUndo: boolean,
  { kubectl }: Cluster,
  { say }: AdminInvocation,
): Promise<void> {
  const named = [workload, '--namespace', target.namespace];
  say(`Waiting up to 10 minutes for the rollout of ${workload}.`);
  const status = await kubectl.attempt(['rollout', 'status', ...named, '--timeout', '10m']);
  if (status.ok) return;
  const advice = canUndo
    ? withCommand('To return to the previous pods, run', kubectlCommand(target, 'rollout', 'undo', ...named))
    : withCommand(
        'To see why, run',
        kubectlCommand(target, 'describe', 'pods', ...named.slice(1), '--selector', AGENT_LABEL),
      );
  throw new ErrorWithCommand(`the rollout of ${workload} has not finished:\n${status.error}\n${advice}`);
}

/** Makes the kubelet update the files of the running pods now, instead of in a minute or two. */
export async function refreshPods(target: Target, cluster: Cluster, invocation: AdminInvocation): Promise<void> {
  const pods = ['pods', '--namespace', target.namespace, '--selector', AGENT_LABEL];
  const annotation = `checked-at=${invocation.localTime()}`;
  const output = await cluster.kubectl.run('the pods cannot be annotated', [
    'annotate',
    ...pods,
    '--overwrite',
    annotation,
  ]);
  if (output.trim() === '') return;
  invocation.say('Annotated the pods, so that they get the changed files now. No pod restarts.');
  await delay(DELIVERY_MS);
}

/** Checks that the agent and the server of the newest pod work. In a maintenance, it checks only the agent. */
export async function checkAgent(
  target: Target,
  maintenance: Maintenance,
  cluster: Cluster,
  { say, withProgress }: AdminInvocation,
): Promise<void> {
  const { id, namespace } = target;
  const pod = await newestPod(target, cluster);
  const exec = ['exec', pod, '--namespace', namespace, '--container', AGENT_CONTAINER, '--', 'muster'];
  const wait = async (condition: string) =>
    withProgress(
      () => `Checking the agent in ${pod}`,
      async () => cluster.kubectl.attempt([...exec, 'wait', '--for', `${condition}=${id}`, '--timeout', '2m']),
    );
  const showsMaintenance = async (): Promise<boolean> => {
    const output = await cluster.kubectl.attempt([...exec, 'describe', id, '--output', 'json']);
    return output.ok && DESCRIPTION.safeParse(parseJson(output.value)).success;
  };
  // The agent may still show a maintenance that this run has ended, and may not yet have heard of a signed one.
  let isInMaintenance = maintenance === 'declared' || (maintenance === 'none' && (await showsMaintenance()));
  let checked = await wait(isInMaintenance ? 'member' : 'service');
  if (!checked.ok && !isInMaintenance && (await showsMaintenance())) {
    isInMaintenance = true;
    checked = await wait('member');
  }
  if (!checked.ok) {
    const advice = withCommand('To see why, run', kubectlCommand(target, ...exec, 'doctor'));
    throw new ErrorWithCommand(`${id} is applied, but has failed its check:\n${checked.error}\n${advice}`);
  }
  say(
    isInMaintenance
      ? `The agent of ${id} works. Your server is in maintenance, so it was not checked.`
      : `The agent of ${id} works, and lists your server.`,
  );
}

async function newestPod({ id, namespace }: Target, { api }: Cluster): Promise<string> {
  const pods = await required('the pods', new LiveNamespace(api, namespace).list(POD, 'Pod', AGENT_LABEL));
  const newest = pods
    .filter(
      ({ metadata, status }) =>
        metadata.deletionTimestamp === undefined && !/Failed|Succeeded/.test(status.phase ?? ''),
    )
    .toSorted((one, other) => one.metadata.creationTimestamp.localeCompare(other.metadata.creationTimestamp))
    .at(-1);
  if (newest !== undefined) return newest.metadata.name;
  throw new ExplainedError(`${id} is applied, but no pod in the namespace ${namespace} has the agent`);
}

/** Computes whether the ResourceQuotas have room for the whole rollout. */
import { isDeepStrictEqual } from 'node:util';
import { ok } from '../../base/result.ts';
import { counted } from '../../base/text.ts';
import type { Answered } from '../../kubernetes/client.ts';
import { type Finding, notChecked, problem } from '../doctor/finding.ts';
import { type LiveNamespace, refusalText } from './namespace.ts';
import {
  type Container,
  containersOf,
  POD,
  type PodManifest,
  QUOTA,
  type Quota,
  WORKLOAD,
  type Workload,
} from './objects.ts';
import { amountOf, COMPUTE, podAmount, quantityOf } from './resources.ts';

const WHAT = 'quota';

interface NextPod {
  readonly pod: PodManifest;
  /** Whether it has what webhooks add. */
  readonly isAdmitted: boolean;
}

interface Rollout {
  /** The pods that run now, and whose room becomes free. */
  readonly current: readonly PodManifest[];
  readonly next: PodManifest;
  readonly replicas: number;
  readonly surge: number;
}

export async function checkQuotas(workload: Workload, next: NextPod, live: LiveNamespace): Promise<readonly Finding[]> {
  const quotas = await live.list(QUOTA, 'ResourceQuota');
  if (!quotas.ok) return [notChecked(WHAT, refusalText(quotas.error))];
  if (quotas.value.length === 0) return [];
  const rollout = await planRollout(workload, next, live);
  if (!rollout.ok) return [notChecked(WHAT, refusalText(rollout.error))];
  if (workload.kind === 'DaemonSet' && rollout.value.replicas === 0) {
    return [notChecked(WHAT, 'the number of pods of a new DaemonSet is unknown')];
  }
  return quotas.value.flatMap((quota) => checkQuota(quota, rollout.value));
}

async function planRollout(workload: Workload, { pod, isAdmitted }: NextPod, live: LiveNamespace): Answered<Rollout> {
  const { kind, metadata, spec } = workload;
  const found = await live.get(WORKLOAD, kind, metadata.name);
  if (!found.ok) return found;
  const stored = found.value;
  const pods = stored === undefined ? ok([]) : await live.list(POD, 'Pod', selectorOf(stored));
  if (!pods.ok) return pods;
  const current = pods.value.filter((each) => isActivePodOf(workload, each));
  const replicas = kind === 'DaemonSet' ? current.length : (spec.replicas ?? stored?.spec.replicas ?? 1);
  const [running] = current;
  if (stored === undefined || running === undefined) return ok({ current, next: pod, replicas, surge: 0 });
  // The API server fills in defaults and rewrites quantities, so only its own result can be compared.
  const applied = await live.tryTemplate(workload);
  const isUnchanged = applied.ok && isDeepStrictEqual(applied.value.spec.template, stored.spec.template);
  // A rollout that has stalled still needs its surge.
  const names = containersOf(pod).map(({ name }) => name);
  const isFinished = current.every((each) => names.every((name) => containersOf(each).some((c) => c.name === name)));
  const next = isAdmitted ? pod : withInjected(pod, running, stored.spec.template);
  return ok({ current, next, replicas, surge: isUnchanged && isFinished ? 0 : surgeOf(workload, replicas) });
}

/** The selector of a chart often matches the pods of its Jobs and other workloads too. */
function isActivePodOf({ kind, metadata: { name } }: Workload, { metadata, status }: PodManifest): boolean {
  const owner = kind === 'Deployment' ? `${name}-${metadata.labels?.['pod-template-hash']}` : name;
  return metadata['generateName'] === `${owner}-` && status?.phase !== 'Succeeded' && status?.phase !== 'Failed';
}

function selectorOf({ spec }: Workload): string {
  return Object.entries(spec.selector?.matchLabels ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .join();
}

/** Assumes that webhooks add the same containers as they did to a running pod. */
function withInjected(pod: PodManifest, running: PodManifest, template: PodManifest): PodManifest {
  const declared = new Set([...containersOf(template), ...containersOf(pod)].map(({ name }) => name));
  const isInjected = ({ name }: Container): boolean => !declared.has(name);
  const containers = [...pod.spec.containers, ...running.spec.containers.filter(isInjected)];
  const initContainers = [...running.spec.initContainers.filter(isInjected), ...pod.spec.initContainers];
  const { overhead, priorityClassName } = running.spec;
  return { ...pod, spec: { overhead, priorityClassName, ...pod.spec, containers, initContainers } };
}

function surgeOf({ kind, spec }: Workload, replicas: number): number {
  const { type = 'RollingUpdate', rollingUpdate } = spec.strategy ?? spec.updateStrategy ?? {};
  if (type !== 'RollingUpdate') return 0;
  const surge = rollingUpdate?.maxSurge ?? (kind === 'Deployment' ? '25%' : 0);
  const count = typeof surge === 'number' ? surge : Math.ceil((replicas * (Number.parseInt(surge, 10) || 0)) / 100);
  return Math.min(replicas, count);
}

function checkQuota(quota: Quota, { current, next, replicas, surge }: Rollout): readonly Finding[] {
  const { metadata, spec, status } = quota;
  const applies = isInScope(quota, next);
  if (applies === false) return [];
  if (applies === undefined) return [notChecked(WHAT, `${metadata.name} has a scope that this command does not know`)];
  if (status?.used === undefined) return [notChecked(WHAT, `${metadata.name} has no status yet`)];
  const counting = current.filter((pod) => isInScope(quota, pod));
  const shortages = Object.entries(spec.hard).flatMap(([key, hard]) => {
    const resource = key.replace(/^(?:requests\.|limits\.|count\/)/, '');
    const usage = (pod: PodManifest): number =>
      resource === 'pods' ? 1 : podAmount(pod, key.startsWith('limits.') ? 'limits' : 'requests', resource);
    const growth = counting.reduce((rest, pod) => rest - usage(pod), (replicas + surge) * usage(next));
    const needed = (amountOf(resource, status.used?.[key]) ?? 0) + growth;
    const fits = growth <= 0 || needed <= (amountOf(resource, hard) ?? 0);
    return fits ? [] : [`${key} from ${hard} to ${quantityOf(resource, needed)}`];
  });
  const pods = `${counted(replicas, 'pod')} with the agent${surge > 0 ? `, and ${surge} more during a rollout` : ''}`;
  if (shortages.length === 0) return [{ what: WHAT, text: `${metadata.name} has room for ${pods}` }];
  return [problem(WHAT, `${metadata.name} has no room for ${pods}: raise ${shortages.join(' and ')}`)];
}

/** Undefined if that depends on a scope which is unknown here. */
function isInScope({ spec }: Quota, pod: PodManifest): boolean | undefined {
  const isBestEffort = COMPUTE.every((name) => podAmount(pod, 'requests', name) + podAmount(pod, 'limits', name) === 0);
  const { priorityClassName: priority = '' } = pod.spec;
  // The pods of these workloads cannot have the deadline that `Terminating` means.
  const scopes: Readonly<Record<string, boolean>> = {
    BestEffort: isBestEffort,
    NotBestEffort: !isBestEffort,
    Terminating: false,
    NotTerminating: true,
    PriorityClass: priority !== '',
  };
  const matches = spec.scopes.map((scope) => scopes[scope]);
  for (const { scopeName, operator, values } of spec.scopeSelector?.matchExpressions ?? []) {
    if (scopeName !== 'PriorityClass' || operator === 'Exists') matches.push(scopes[scopeName]);
    else
      matches.push(operator === 'DoesNotExist' ? priority === '' : values.includes(priority) === (operator === 'In'));
  }
  if (matches.includes(false)) return false;
  return matches.includes(undefined) ? undefined : true;
}

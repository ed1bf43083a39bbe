/** What a stored workload says about its owner and its rollout. */
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { WORKLOAD } from '../../manifests/objects.ts';
import type { KubernetesObject } from './objects.ts';
import type { ClusterFacts } from './plan.ts';

const COUNT = z.number().default(0);
const STATUS = z
  .object({
    observedGeneration: COUNT,
    updatedReplicas: COUNT,
    updatedNumberScheduled: COUNT,
    desiredNumberScheduled: COUNT,
    conditions: z.array(z.object({ type: z.string(), reason: z.string().optional() })).default([]),
  })
  .prefault({});

export interface Rollout {
  /** Whether the pods' template changes. */
  readonly replacesPods: boolean;
  /** Whether all pods stop before the first new one starts. */
  readonly stopsServer: boolean;
  /** Whether there is a rollout to wait for. That includes one which an interrupted run has begun. */
  readonly isAwaited: boolean;
  /** Whether an earlier revision exists to which a stalled rollout can return. */
  readonly canUndo: boolean;
  /** Why the agent cannot be checked: no pod will have it. The text follows the name of the workload. */
  readonly uncheckable: string | undefined;
}

export function ownerOf({ metadata }: KubernetesObject): ClusterFacts['owner'] {
  const marks = [...Object.keys(metadata.labels ?? {}), ...Object.keys(metadata.annotations ?? {})];
  if (marks.some((key) => /^(?:kustomize|helm)\.toolkit\.fluxcd\.io\/name$/.test(key))) return 'Flux';
  // Before version 3, Argo CD marks its objects with a label that every chart sets too. Only the manager tells.
  const isManaged = metadata.managedFields?.some(({ manager }) =>
    /^argocd-(?:application-)?controller$/.test(manager ?? ''),
  );
  const isTracked = marks.some((key) => /^argocd\.argoproj\.io\/(?:tracking-id|instance)$/.test(key));
  return isManaged === true || isTracked ? 'Argo CD' : undefined;
}

/**
 * @param before the stored workload, or undefined if it is new
 * @param after the workload once the folder is applied
 * @param changesOverrides whether the overrides change too. They must take effect at once, even while pods are broken.
 */
export function rolloutOf(
  before: KubernetesObject | undefined,
  after: KubernetesObject,
  changesOverrides: boolean,
): Rollout {
  const { spec } = WORKLOAD.parse(after);
  const previous = before && WORKLOAD.parse(before).spec;
  const replacesPods = !isDeepStrictEqual(previous?.template, spec.template);
  const isUnfinished = before !== undefined && !isRolledOut(before);
  const isHeld = spec['paused'] === true || spec.updateStrategy?.type === 'OnDelete';
  const hold = spec['paused'] === true ? 'is paused' : 'replaces its pods only when you delete them';
  const heldBack = isHeld && (replacesPods || isUnfinished) ? hold : undefined;
  return {
    replacesPods,
    stopsServer: replacesPods && previous !== undefined && spec.strategy?.type === 'Recreate',
    isAwaited: !isHeld && (replacesPods || previous?.replicas !== spec.replicas || (isUnfinished && !changesOverrides)),
    canUndo: previous !== undefined && (replacesPods || isUnfinished),
    uncheckable: spec.replicas === 0 ? 'is scaled to zero' : heldBack,
  };
}

/** Unlike `kubectl rollout status`, this stays true if the pods of a finished rollout fail later. */
function isRolledOut(workload: KubernetesObject): boolean {
  const status = STATUS.parse(workload['status']);
  if (status.observedGeneration < (workload.metadata.generation ?? 0)) return false;
  if (workload.kind === 'DaemonSet') return status.updatedNumberScheduled >= status.desiredNumberScheduled;
  if (workload.kind === 'StatefulSet') return status.updatedReplicas >= (WORKLOAD.parse(workload).spec.replicas ?? 1);
  return status.conditions.some(({ type, reason }) => type === 'Progressing' && reason === 'NewReplicaSetAvailable');
}

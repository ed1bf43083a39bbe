/** Checks that the agent lowers neither the pod's requests nor its QoS class. */

import { type Finding, problem, warning } from '../base/finding.ts';
import {
  AGENT_CONTAINER,
  agentIn,
  type Container,
  type ContainerLimit,
  containersOf,
  mapContainers,
  type PodManifest,
  type Workload,
  withoutAgent,
} from '../manifests/objects.ts';
import { ownMemoryLimit } from '../manifests/own-component.ts';
import { type Operation, POD_SPEC } from '../manifests/patch.ts';
import { withPatch, withResourcesPatch } from './findings.ts';
import {
  COMPUTE,
  isGuaranteed,
  podAmount,
  quantityOf,
  SUGGESTED_CPU_LIMIT,
  withDefaultResources,
} from './resources.ts';

export interface Comparison {
  /** The pod without the agent, with the defaults that the API server fills in. */
  readonly before: PodManifest;
  /** The same with the agent. */
  readonly after: PodManifest;
  /** Whether a dry run has shown how the cluster treats the pod's own `resources`. Before 1.34, it may drop them. */
  readonly isConfirmed: boolean;
}

/**
 * Returns the operations that keep the requests of a pod with pod-level limits. Kubernetes takes such a limit as the
 * request only while no container requests that resource, and otherwise the containers' sum. The operations copy the
 * limit, so that they follow its changes. Their tests keep them from erasing requests that the user adds later.
 */
export function keepingRequests(pod: PodManifest): readonly Operation[] {
  const path = `${POD_SPEC}/resources`;
  const copies = takenFromLimits(withoutAgent(pod)).flatMap((resource): Operation[] => [
    ['test', `${path}/requests/${resource}`, null],
    ['copy', `${path}/requests/${resource}`, `${path}/limits/${resource}`],
  ]);
  if (copies.length === 0 || pod.spec.resources?.requests !== undefined) return copies;
  return [
    ['test', `${path}/requests`, null],
    ['add', `${path}/requests`, {}],
    ...copies.filter(([op]) => op === 'copy'),
  ];
}

/** The resources whose pod-level limit becomes the pod's request. */
function takenFromLimits(pod: PodManifest): readonly string[] {
  const { requests, limits } = pod.spec.resources ?? {};
  return COMPUTE.filter((resource) => {
    const sets = ({ resources }: Container): boolean =>
      (resources?.requests?.[resource] ?? resources?.limits?.[resource]) !== undefined;
    return limits?.[resource] !== undefined && requests?.[resource] === undefined && !containersOf(pod).some(sets);
  });
}

/** Computes what dry runs would return, for when they are not possible. */
export function estimated(pod: PodManifest, ranges: readonly ContainerLimit[]): Comparison {
  return { before: withDefaults(withoutAgent(pod), ranges), after: withDefaults(pod, ranges), isConfirmed: false };
}

function withDefaults(pod: PodManifest, ranges: readonly ContainerLimit[]): PodManifest {
  const { spec } = mapContainers(pod, (each) => [withDefaultResources(each, ranges)]);
  const own = spec.resources;
  if (own?.limits === undefined) return { ...pod, spec };
  // The API server fills in the pod's requests before a LimitRange changes the containers.
  const declared = mapContainers(pod, (each) => [withDefaultResources(each, [])]);
  const requests = COMPUTE.map((resource) => {
    const side = takenFromLimits(pod).includes(resource) ? 'limits' : 'requests';
    return [resource, quantityOf(resource, podAmount(declared, side, resource))] as const;
  });
  return { ...pod, spec: { ...spec, resources: { ...own, requests: Object.fromEntries(requests) } } };
}

export async function checkReservation(
  workload: Workload,
  { before, after, isConfirmed }: Comparison,
): Promise<readonly Finding[]> {
  const falls = COMPUTE.flatMap((resource) => {
    const [from, to] = [podAmount(before, 'requests', resource), podAmount(after, 'requests', resource)];
    return to < from ? [`${resource} from ${quantityOf(resource, from)} to ${quantityOf(resource, to)}`] : [];
  });
  if (falls.length > 0) {
    const text = `the agent lowers the pod's requests: ${falls.join(', and ')}. To keep them`;
    const finding = (isConfirmed ? problem : warning)('requests', text);
    const operations = keepingRequests(workload.spec.template);
    if (operations.length > 0) return [withPatch(finding, workload, operations)];
    return [{ ...finding, text: `${text}, state the requests of every container but ${AGENT_CONTAINER} yourself` }];
  }
  if (!isPodGuaranteed(before) || isPodGuaranteed(after)) return [];
  const limits = { cpu: SUGGESTED_CPU_LIMIT, memory: await ownMemoryLimit(), ...agentIn(after)?.resources?.limits };
  const text = 'falls from Guaranteed to Burstable, so a full node may evict the pod earlier. To keep it';
  return [withResourcesPatch(warning('QoS class', text), workload, { requests: limits, limits })];
}

/** Whether a pod has the QoS class Guaranteed. If it has its own requests or limits, only those count. */
function isPodGuaranteed(pod: PodManifest): boolean {
  const { requests, limits } = pod.spec.resources ?? {};
  const hasOwn = Object.keys({ ...requests, ...limits }).length > 0;
  return hasOwn ? isGuaranteed(pod.spec) : containersOf(pod).every(isGuaranteed);
}

/** Without these patches, the agent would change the pod's requests, or take a slow shutdown for a failure. */
import { agentIn, type PodManifest, SIDECAR_LABEL, type Workload } from '../../manifests/objects.ts';
import { type Operation, onAgent } from '../../manifests/patch.ts';
import { DRAIN_VARIABLE, neededDrainSeconds } from '../../preflight/grace-period.ts';
import { keepingRequests } from '../../preflight/reservation.ts';
import { patch } from './snippets.ts';

/** Returns the items of `patches` that fit the agent to the pod. */
export function podPatchesOf({ spec: { template } }: Workload): readonly string[] {
  return [settingDrainTimeout(template), keepingRequests(template)]
    .filter((operations) => operations.length > 0)
    .map((operations) => patch(`group: apps, labelSelector: ${SIDECAR_LABEL}`, ...operations));
}

function settingDrainTimeout(pod: PodManifest): readonly Operation[] {
  const seconds = neededDrainSeconds(pod);
  const isSet = agentIn(pod)?.env.some(({ name }) => name === DRAIN_VARIABLE) === true;
  if (seconds === undefined || isSet) return [];
  return onAgent(0, ['add', 'env/-', { name: DRAIN_VARIABLE, value: `${seconds}s` }]);
}

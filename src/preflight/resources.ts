/**
 * Computes with Kubernetes requests and limits. An "amount" is a whole number: millicores for CPU, and otherwise bytes
 * or a count.
 */
import type { Container, ContainerLimit, PodManifest, Resources } from '../manifests/objects.ts';

/** The CPU limit that is suggested for the agent if something demands a limit. */
export const SUGGESTED_CPU_LIMIT = '500m';
/**
 * The lowest memory limit with which the agent is tested. A container that reaches its limit is killed, which takes the
 * pod out of its Services.
 */
export const LEAST_MEMORY = '128Mi';
export const COMPUTE = ['cpu', 'memory'] as const;

const MIB = 2 ** 20;
/** The decimal prefixes of quantities. Each is 1,000 times the one before. */
const PREFIXES = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'];

type Quantity = string | number | undefined;

function numberOf(quantity: Quantity): number | undefined {
  const match = /^(\+?[\d.]+(?:[eE][-+]?\d+)?)(?:([KMGTPE])i|([numkMGTPE]?))$/.exec(String(quantity));
  if (match === null) return undefined;
  const [, digits, binary, decimal = ''] = match;
  const unit = binary === undefined ? 1000 ** (PREFIXES.indexOf(decimal) - 3) : 1024 ** ('KMGTPE'.indexOf(binary) + 1);
  return Number(digits) * unit;
}

export function amountOf(resource: string, quantity: Quantity): number | undefined {
  const number = numberOf(quantity);
  return number === undefined ? undefined : Math.round(number * (resource === 'cpu' ? 1000 : 1));
}

export function quantityOf(resource: string, amount: number): string {
  if (resource === 'cpu') return `${amount}m`;
  return amount > 0 && amount % MIB === 0 ? `${amount / MIB}Mi` : String(amount);
}

export function hasTooLittleMemory(resources: Resources | undefined): boolean {
  const limit = numberOf(resources?.limits?.['memory']) ?? 0;
  return limit > 0 && limit < Number(numberOf(LEAST_MEMORY));
}

/** Whether the requests and limits of a container or a pod allow the QoS class Guaranteed. */
export function isGuaranteed({ resources }: Pick<Container, 'resources'>): boolean {
  return COMPUTE.every((resource) => {
    const limit = amountOf(resource, resources?.limits?.[resource]) ?? 0;
    return limit > 0 && (amountOf(resource, resources?.requests?.[resource]) ?? limit) === limit;
  });
}

/**
 * Returns the amount of a resource that a quota counts for a pod. That is the peak over the pod's life, in which an
 * ordinary init container runs only beside the sidecars that precede it.
 */
export function podAmount({ spec }: PodManifest, side: 'requests' | 'limits', resource: string): number {
  const of = ({ resources }: Container): number => amountOf(resource, resources?.[side]?.[resource]) ?? 0;
  let sidecars = 0;
  let peak = 0;
  for (const container of spec.initContainers) {
    peak = Math.max(peak, sidecars + of(container));
    if (container.restartPolicy === 'Always') sidecars += of(container);
  }
  const running = spec.containers.reduce((sum, container) => sum + of(container), sidecars);
  const total = amountOf(resource, spec.resources?.[side]?.[resource]) ?? Math.max(peak, running);
  return side === 'limits' && total === 0 ? 0 : total + (amountOf(resource, spec.overhead?.[resource]) ?? 0);
}

/** A container with the requests and limits that the API server and the LimitRanges fill in. */
export function withDefaultResources(container: Container, ranges: readonly ContainerLimit[]): Container {
  const limits = { ...container.resources?.limits };
  const requests = { ...limits, ...container.resources?.requests };
  for (const range of ranges) {
    for (const [name, value] of Object.entries(range.default ?? {})) limits[name] ??= value;
    for (const [name, value] of Object.entries(range.defaultRequest ?? {})) requests[name] ??= value;
  }
  return { ...container, resources: { requests, limits } };
}

/** The requests and limits nearest to the agent's that the LimitRanges allow. */
export function fittedResources(agent: Container, ranges: readonly ContainerLimit[], cpuLimit?: string): Resources {
  const own = withDefaultResources(agent, ranges).resources;
  const requests: Record<string, string> = {};
  const limits: Record<string, string> = {};
  for (const resource of COMPUTE) {
    const min = Math.max(0, ...ranges.map((range) => amountOf(resource, range.min?.[resource]) ?? 0));
    const max = Math.min(...ranges.flatMap((range) => amountOf(resource, range.max?.[resource]) ?? []));
    const ratio = Math.min(...ranges.flatMap((range) => numberOf(range.maxLimitRequestRatio?.[resource]) ?? []));
    let request = Math.min(max, Math.max(min, amountOf(resource, own?.requests?.[resource]) ?? 0));
    const wanted = amountOf(resource, own?.limits?.[resource] ?? (resource === 'cpu' ? cpuLimit : undefined));
    if (wanted !== undefined) {
      // If the CPU limit (a LimitRange's default) is below the request, use the suggested limit. Raising it only to the
      // request would slow the agent's start too much.
      const least = resource === 'cpu' && wanted < request ? Number(amountOf(resource, SUGGESTED_CPU_LIMIT)) : wanted;
      const limit = Math.min(max, Math.max(request, least));
      const step = resource === 'cpu' ? 1 : MIB;
      request = Math.min(limit, Math.max(request, Math.ceil(limit / ratio / step) * step));
      limits[resource] = quantityOf(resource, limit);
    }
    requests[resource] = quantityOf(resource, request);
  }
  return { requests, limits };
}

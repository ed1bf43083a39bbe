/** Finds the user's server in manifests, and the check that its readiness probe suggests. */
import * as z from 'zod';
import { firstOf, quote, short } from '../../base/text.ts';
import { fieldsOf, InvalidManifests, type Manifest } from '../../manifests/manifests.ts';
import { type Container, containersOf, SIDECAR_LABEL, WORKLOAD, type Workload } from '../../manifests/objects.ts';
import { checkedAddress } from '../../platform/config/self-check.ts';
import { formatHostPort, isLoopback } from '../../platform/net/address.ts';
import type { Remedies } from './remedies.ts';
import { unsupportedWorkloads } from './unsupported.ts';

/** The fields of a probe other than its port and path. */
const PROBED = z.object({
  host: z.string().catch(''),
  scheme: z.string().catch(''),
  service: z.string().catch(''),
  httpHeaders: z.array(z.object({ name: z.string(), value: z.coerce.string() })).catch([]),
});

export interface Check {
  readonly url: string;
  readonly host?: string | undefined;
  /** The container from whose readiness probe the check is derived. It is absent if the user has given the URL. */
  readonly container?: string;
  /** The names of the probe's headers other than `Host`. Their values may be secret, so they are not copied. */
  readonly otherHeaders?: readonly string[];
  /** How long the kubelet waits for the probe. */
  readonly timeoutSeconds?: number;
}

export interface Choice {
  readonly workload: Workload;
  /** The other workloads in the input, if the choice is a guess based on which workload has a readiness probe. */
  readonly passedOver: readonly Workload[];
  /** The titles of the workloads that cannot get the agent, if the choice is a guess. */
  readonly unsupported: readonly string[];
  readonly remedies: Remedies;
}

/**
 * Chooses the workload that gets the agent: the one that the user has named, or else the one with the sidecar label,
 * with a readiness probe, or the only one.
 *
 * @param name the value of `--name`, such as `web` or `deployment/web`
 * @throws {InvalidManifests} unless exactly one workload fits
 */
export function chooseWorkload(manifests: readonly Manifest[], name: string | undefined, remedies: Remedies): Choice {
  const kinds: readonly string[] = WORKLOAD.shape.kind.options;
  const all = manifests.filter(({ kind }) => kinds.includes(kind)).map((each) => fieldsOf(WORKLOAD, each));
  if (all.length === 0) {
    const isFlux = manifests.some(({ kind }) => kind === 'HelmRelease');
    const hint = isFlux ? '; for a HelmRelease, see docs/install/helm-flux-argo.md' : '';
    throw new InvalidManifests(`it has no Deployment, StatefulSet or DaemonSet${hint}`);
  }
  const labelled = all.filter(({ metadata }) => ['true', 'root-pod'].includes(metadata.labels?.[SIDECAR_LABEL] ?? ''));
  const probed = all.filter(({ spec }) => spec.template.spec.containers.some(isProbed));
  const named = all.filter((each) => each.metadata.name === name || titleOf(each) === name?.toLowerCase());
  const fitting = name === undefined ? ([labelled, probed].find(({ length }) => length > 0) ?? all) : named;
  const [chosen, second] = fitting;
  if (chosen === undefined || second !== undefined) {
    const fact = chosen === undefined ? `it has no workload ${quote(name ?? '')}` : 'several workloads fit';
    const remedy = remedies.nameWorkloadAmong(listed((second ? fitting : all).map(titleOf)));
    throw new InvalidManifests(`${fact}: ${remedy}${unsupportedHint(unsupportedWorkloads(manifests))}`);
  }
  const other = labelled.find((each) => each !== chosen);
  if (other !== undefined)
    throw new InvalidManifests(`${titleOf(other)} would get the agent too: remove its label ${SIDECAR_LABEL}`);
  const isGuess = name === undefined && labelled.length === 0;
  if (!isGuess) return { workload: chosen, passedOver: [], unsupported: [], remedies };
  const passedOver = all.filter((each) => each !== chosen);
  return { workload: chosen, passedOver, unsupported: unsupportedWorkloads(manifests), remedies };
}

/**
 * Returns the end of an error whose remedy would put the agent into the wrong workload if the server is one of these.
 */
function unsupportedHint(unsupported: readonly string[]): string {
  if (unsupported.length === 0) return '';
  return `. The agent cannot go into ${listed(unsupported)}, so if your server is there, see docs/install/chart.md instead`;
}

/**
 * Refuses a guessed workload if the port of `--service-check-url` belongs only to other workloads.
 *
 * @throws {InvalidManifests} in that case
 */
export function refuseWrongGuess({ workload, passedOver, remedies }: Choice, checkUrl: string): void {
  const address = checkedAddress(checkUrl);
  // The port of another host says nothing about the pod.
  if (address === undefined || !isLoopback(address.host)) return;
  const hasPort = ({ spec }: Workload): boolean => containersOf(spec.template).flatMap(portsOf).includes(address.port);
  const owners = passedOver.filter(hasPort).map(titleOf);
  if (owners.length === 0 || hasPort(workload)) return;
  const fact = `the port ${address.port} of ${remedies.checkUrlName} belongs to ${listed(owners)}`;
  throw new InvalidManifests(
    `${fact}, but only ${titleOf(workload)} has a usable readiness probe: ${remedies.nameWorkload}`,
  );
}

/** The ports that a container declares, or that its probes name by number. */
export function portsOf({ ports, startupProbe, readinessProbe, livenessProbe }: Container): readonly number[] {
  const probed = [startupProbe, readinessProbe, livenessProbe].map((probe) =>
    Number((probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port),
  );
  return [...ports.map(({ containerPort }) => containerPort), ...probed.filter(Number.isInteger)];
}

/** Names a workload as kubectl takes it: `deployment/web`. */
export function titleOf({ kind, metadata }: Workload): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}

/**
 * Derives the agent's health check from a container's readiness probe.
 *
 * @param name the container that the user has named
 * @throws {InvalidManifests} unless exactly one container has a usable probe
 */
export function checkOfProbe({ workload, unsupported, remedies }: Choice, name: string | undefined): Check {
  const { template } = workload.spec;
  const all = name === undefined ? template.spec.containers : containersOf(template);
  const fitting = all.filter((each) => (name ?? each.name) === each.name && isProbed(each));
  const [container, second] = fitting;
  if (second !== undefined) {
    const names = listed(fitting.map((each) => short(each.name)));
    throw new InvalidManifests(`several containers have a readiness probe: ${remedies.nameContainerAmong(names)}`);
  }
  const { httpGet, tcpSocket, grpc } = container?.readinessProbe ?? {};
  const probe = httpGet ?? tcpSocket ?? grpc;
  const remedy = `${remedies.giveCheckUrl}, such as http://127.0.0.1:8080/healthz${unsupportedHint(unsupported)}`;
  if (container === undefined || probe === undefined) {
    const which = name === undefined ? 'container' : `container ${quote(name)}`;
    throw new InvalidManifests(
      `${titleOf(workload)} has no ${which} with an HTTP, TCP or gRPC readiness probe: ${remedy}`,
    );
  }
  const port = container.ports.find((each) => each.name === probe.port)?.containerPort ?? Number(probe.port);
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    const fact = `the container ${short(container.name)} has no port ${quote(String(probe.port))} for its probe`;
    throw new InvalidManifests(`${fact}: ${remedy}`);
  }
  const { host, scheme, service, httpHeaders } = PROBED.parse(probe);
  const address = formatHostPort({ host: host || '127.0.0.1', port });
  const path = `/${(probe.path ?? '').replace(/^\/|#.*/gs, '')}`.replaceAll(/[^\x21-\x7e]+/g, (text) =>
    Buffer.from(text).toString('hex').toUpperCase().replaceAll(/../g, '%$&'),
  );
  const other = tcpSocket === undefined ? `grpc://${address}${service && `/${service}`}` : `tcp://${address}`;
  return {
    url: httpGet === undefined ? other : `${scheme.toLowerCase() || 'http'}://${address}${path}`,
    host: httpHeaders.find(isHost)?.value || undefined,
    container: container.name,
    otherHeaders: httpHeaders.filter((header) => !isHost(header)).map((header) => header.name),
    timeoutSeconds: Number(container.readinessProbe?.['timeoutSeconds']) || 1,
  };
}

function isHost({ name }: { readonly name: string }): boolean {
  return name.toLowerCase() === 'host';
}

function isProbed({ readinessProbe: probe }: Container): boolean {
  return (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc) !== undefined;
}

export function listed(names: readonly string[]): string {
  return firstOf(names, 10);
}

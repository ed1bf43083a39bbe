/** Generates the files of a cluster's Kustomize folder. */

import { agentIn, type Labels, SIDECAR_LABEL, type Workload } from '../../manifests/objects.ts';
import { formatOperation, type Operation, onAgent } from '../../manifests/patch.ts';
import type { HostPort } from '../../platform/net/address.ts';
import { DRAIN_VARIABLE, neededDrainSeconds } from '../../preflight/grace-period.ts';
import { MEMBER_ANNOTATION } from '../../preflight/member.ts';
import { keepingRequests } from '../../preflight/reservation.ts';
import type { Check } from '../server/choice.ts';
import { labelComponent } from './label.ts';
import { commented, entry, indented, patch, patchesEntry } from './snippets.ts';

/** The port of the Service in the Kustomize component. */
const DEFAULT_GOSSIP_PORT = 7_946;

/** An entry of Kustomize's `images`. */
export interface Image {
  readonly name: string;
  readonly newName?: string | undefined;
  readonly newTag?: string | undefined;
  readonly digest?: string | undefined;
}

export interface Plan {
  readonly workload: Workload;
  /** Whose folder it is, as `MESH/ID`. No release up to 0.13.0 recorded that. */
  readonly member: string | undefined;
  /** The user's manifest, and its name in the folder. A folder for Helm has none. */
  readonly manifest: { readonly name: string; readonly text: string } | undefined;
  readonly namespace: string | undefined;
  /** Where other clusters reach the agent. An outbound cluster has no address. */
  readonly address: HostPort | undefined;
  readonly gateway: { readonly namespace: string; readonly name: string } | undefined;
  readonly image: Image;
  readonly labels: Labels | undefined;
  readonly prefer?: string | undefined;
  readonly serviceUrl: string;
  readonly check: Check;
  /** The items of `patches` that fit the agent to the pod. */
  readonly podPatches: readonly string[];
}

interface Options extends Pick<Plan, 'address' | 'gateway'> {
  readonly isFlux?: boolean;
  readonly readers?: boolean;
}

/** The folders of Muster's component that a cluster needs, in the order that Kustomize must run them. */
export function optionsOf({ address, gateway, isFlux, readers }: Options): readonly string[] {
  const needs = { outbound: !address, gateway: gateway !== undefined, flux: isFlux, siblings: true, readers };
  return Object.entries(needs).flatMap(([name, isNeeded]) => (isNeeded === true ? [name] : []));
}

/**
 * Leaves out a tag that equals the component's version, because `newTag` would pin the image across upgrades. It stays
 * with a digest, which is meant to pin.
 */
export function unpinned(image: Image, release: string): Image {
  return image.newTag === release && image.digest === undefined ? { ...image, newTag: undefined } : image;
}

/** Returns the content of each file of a cluster's folder, by its path in that folder. */
export function filesOf(plan: Plan): ReadonlyMap<string, string> {
  const { workload, manifest, namespace } = plan;
  const label = labelComponent(workload, manifest?.text ?? '');
  const route = tlsRoute(plan);
  const resources = [...(manifest ? [manifest.name] : []), ...(route ? ['route.yaml'] : [])];
  const components = [...(label ? ['label'] : []), '../muster', ...optionsOf(plan).map((name) => `../muster/${name}`)];
  const kustomization = [
    manifest ? namespaceEntry(namespace, manifest.text) : entry({ kind: 'Component' }, "For Helm's post-renderer."),
    manifest ? '' : ownNamespaceEntry(namespace),
    agentEntries(plan, resources, components),
  ];
  const files = new Map([
    ['kustomization.yaml', kustomization.join('')],
    ['overrides.yaml', overrides(plan)],
  ]);
  if (manifest) files.set(manifest.name, manifest.text);
  if (label) files.set('label/kustomization.yaml', label);
  return route ? files.set('route.yaml', route) : files;
}

/** Returns the part of kustomization.yaml that adds the agent to the resources. */
export function agentEntries(
  {
    address,
    gateway,
    image,
    member,
    podPatches,
  }: Pick<Plan, 'address' | 'gateway' | 'image' | 'member' | 'podPatches'>,
  resources: readonly string[],
  components: readonly string[],
): string {
  // The member is an annotation here, because older agents refuse a new key, and one of the pod would roll the server.
  const annotations = { 'reloader.stakater.com/ignore': 'true', ...(member && { [MEMBER_ANNOTATION]: member }) };
  const options = { disableNameSuffixHash: true, annotations };
  const port = gateway === undefined && address?.port !== DEFAULT_GOSSIP_PORT ? address?.port : undefined;
  return [
    resources.length > 0 ? entry({ resources }) : '',
    entry({ components }, 'The agent and its options. Their order matters.'),
    entry({ images: [image] }, 'Without newTag or digest, the tag is the version of the component.'),
    entry(
      { configMapGenerator: [{ name: 'muster-agent-overrides', files: ['overrides.yaml'], options }] },
      'With these options, a change of overrides.yaml restarts no pod.',
    ),
    port === undefined ? '' : '# The load balancer listens on the port of the invitation.\n',
    patchesEntry([...(port === undefined ? [] : [portPatch(port)]), ...podPatches]),
  ].join('');
}

/**
 * Returns the part of kustomization.yaml that sets the namespace. If the manifest names other namespaces, it is a
 * transformer that fills in only missing ones, because Kustomize's `namespace` would move every object.
 */
function namespaceEntry(namespace: string | undefined, manifest: string): string {
  if (namespace === undefined) return '';
  const named = manifest.matchAll(/\bnamespace"?: *["']?([\w-]+)/g);
  return [...named].every(([, name]) => name === namespace) ? entry({ namespace }) : unsetNamespaceEntry(namespace);
}

/** Returns the part of kustomization.yaml that sets the namespace of the objects that name none. */
export function unsetNamespaceEntry(namespace: string): string {
  const metadata = { name: 'namespace', namespace };
  const transformer = entry({ apiVersion: 'builtin', kind: 'NamespaceTransformer', metadata, unsetOnly: true });
  return `# Objects that name another namespace keep it.\ntransformers:\n  - |\n${indented(transformer, 4)}`;
}

/**
 * Returns the part of a Helm folder's kustomization.yaml that sets the namespace of Muster's objects. The post-renderer
 * applies the folder to the chart's objects too, and one without a namespace belongs to that of the release, which may
 * not be the workload's. So it selects by name.
 */
export function ownNamespaceEntry(namespace: string | undefined): string {
  if (namespace === undefined) return '';
  const transformer = entry({
    apiVersion: 'builtin',
    kind: 'PatchTransformer',
    metadata: { name: 'namespace' },
    target: { name: 'muster-(agent|readers).*' },
    patch: `${formatOperation(['add', '/metadata/namespace', namespace])}\n`,
  });
  return `# The namespace of Muster's objects. Give any object that you add its own.\ntransformers:\n  - |\n${indented(transformer, 4)}`;
}

function portPatch(port: number): string {
  return patch('kind: Service, name: muster-agent', ['replace', '/spec/ports/0/port', port]);
}

/**
 * Returns the patches without which the agent would change the pod's requests, or take its shutdown for a failure.
 *
 * @param hasDrainTimeout whether the invitation sets a drain timeout, which a variable would override
 */
export function podPatchesOf({ spec: { template } }: Workload, hasDrainTimeout: boolean): readonly string[] {
  const patches: string[] = [];
  const seconds = neededDrainSeconds(template);
  const isSet = hasDrainTimeout || agentIn(template)?.env.some(({ name }) => name === DRAIN_VARIABLE) === true;
  if (seconds !== undefined && !isSet) {
    const variable = { name: DRAIN_VARIABLE, value: `${seconds}s` };
    const comment =
      'A slow shutdown is no failure. Keep this 5 s below terminationGracePeriodSeconds, and at most 600s.';
    patches.push(workloadPatch(onAgent(0, ['add', 'env/-', variable]), comment));
  }
  const requests = keepingRequests(template);
  if (requests.length > 0) {
    const purpose = "Keeps the pod's requests at its limits. Otherwise they would fall to the agent's.";
    patches.push(
      workloadPatch(requests, purpose, 'If you give the pod or its containers requests, delete this patch.'),
    );
  }
  return patches;
}

function workloadPatch(operations: readonly Operation[], ...comments: readonly string[]): string {
  return indented(commented(comments), 2) + patch(`group: apps, labelSelector: ${SIDECAR_LABEL}`, ...operations);
}

export const PREFER_COMMENT = 'The order of /services here.';

function overrides({ labels, prefer, serviceUrl, check }: Plan): string {
  const settings = [
    labels ? entry({ labels }) : '# labels: { env: prod }\n',
    prefer === undefined ? '' : entry({ prefer }, PREFER_COMMENT),
    entry({ serviceUrl }, 'Where other clusters reach your server, such as your ingress.'),
    entry({ serviceCheckUrl: check.url }, 'Where the agent checks it inside the pod. Over HTTP, only 2xx passes.'),
    check.host === undefined ? '' : entry({ serviceCheckHost: check.host }, 'The Host header of that check.'),
  ];
  return `cluster:\n${indented(settings.join(''), 2)}`;
}

/**
 * Returns the TLSRoute that leads from the gateway, if there is one, to the agent. It names no port of the gateway,
 * because a listener's port may differ from the public one. It spells out the API server's defaults, which Argo CD
 * would otherwise show as a difference.
 */
export function tlsRoute({ address, gateway }: Pick<Plan, 'address' | 'gateway'>): string | undefined {
  if (address === undefined || gateway === undefined) return undefined;
  const parent = { ...gateway, group: 'gateway.networking.k8s.io', kind: 'Gateway' };
  const backend = { name: 'muster-agent', port: DEFAULT_GOSSIP_PORT, group: '', kind: 'Service', weight: 1 };
  const spec = { parentRefs: [parent], hostnames: [address.host.toLowerCase()], rules: [{ backendRefs: [backend] }] };
  const route = {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'TLSRoute',
    metadata: { name: 'muster-agent' },
    spec,
  };
  return entry(route, "Passes gossip from your gateway's TLS passthrough listener to the agent.");
}

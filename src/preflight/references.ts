/**
 * Checks the Secrets, ConfigMaps and keys that the agent's container requires. While one of them is missing, the pod's
 * server does not start either.
 */

import { type Finding, problem, warning } from '../base/finding.ts';
import { short } from '../base/text.ts';
import { type Manifest, parsedOnDemand } from '../manifests/manifests.ts';
import { containersOf, INGRESS_TLS, OBJECT, type Reference, type Sidecar, WORKLOAD } from '../manifests/objects.ts';
import { findHolder, type Surroundings } from './agent-input.ts';

/**
 * Common kinds of objects that never create a Secret. Any other kind but Ingress and Namespace is assumed to, because
 * no list of the kinds that do could be complete.
 */
const PASSIVE_KINDS = new Set<string>([
  ...WORKLOAD.shape.kind.options,
  'ClusterRole',
  'ClusterRoleBinding',
  'ConfigMap',
  'HorizontalPodAutoscaler',
  'HTTPRoute',
  'NetworkPolicy',
  'PersistentVolumeClaim',
  'PodDisruptionBudget',
  'PodMonitor',
  'Role',
  'RoleBinding',
  'Secret',
  'Service',
  'ServiceAccount',
  'ServiceMonitor',
  'TLSRoute',
]);

/**
 * Reports each Secret or ConfigMap that the agent refers to without `optional: true`.
 *
 * @param input all objects of the input, because an object in another namespace may create a Secret too
 */
export async function checkReferences(
  sidecar: Sidecar,
  around: Surroundings,
  input: readonly Manifest[],
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [place, secret, configMap] of referencesOf(sidecar)) {
    const { secretName, name = secretName, key, items = [], optional } = secret ?? configMap ?? {};
    if (!name || optional === true) continue;
    const kind = secret === undefined ? 'ConfigMap' : 'Secret';
    const need = `${place} of the agent needs the ${kind} ${short(name)}`;
    const found = around.live && (await findHolder(kind, name, around));
    const held = found?.status === 'found' ? { ...found.data, ...found.stringData, ...found.binaryData } : undefined;
    const lacking = held && [key, ...items.map((item) => item.key)].find((each) => each && !Object.hasOwn(held, each));
    const cause = found?.status === 'missing' ? 'does not exist' : lacking && `has no key ${short(lacking)}`;
    const creator = cause ? input.find((each) => mayCreate(each, kind, name)) : undefined;
    if (!cause) {
      findings.push(
        warning('reference', `${need}, and your server cannot start while that is missing: add optional: true`),
      );
    } else if (creator === undefined) {
      const remedy = 'create it, or add optional: true';
      findings.push(problem('reference', `${need}, which ${cause}, so your server would never start: ${remedy}`));
    } else {
      const condition = `Unless an object such as the ${short(creator.kind)} at line ${creator.line} provides it`;
      const effect = 'your server would never start: add optional: true';
      findings.push(warning('reference', `${need}, which ${cause}. ${condition}, ${effect}`));
    }
  }
  return findings;
}

/** Says whether applying an object may create or fill a Secret or a ConfigMap, as an ExternalSecret or a Job does. */
function mayCreate(object: Manifest, kind: string, name: string): boolean {
  if (object.kind === 'Ingress' || object.kind === 'Namespace') {
    const parsed = parsedOnDemand(object);
    if (parsed === undefined) return true;
    // Controllers copy Secrets and ConfigMaps into the namespaces whose metadata asks for them.
    if (object.kind === 'Namespace') return hasLabelsOrAnnotations(parsed);
    // cert-manager creates the Secrets that an Ingress names for TLS.
    const { tls = [] } = INGRESS_TLS.safeParse(parsed.content['spec']).data ?? {};
    return (kind === 'Secret' && tls.some(({ secretName }) => secretName === name)) || isAnnotatedWith(parsed, name);
  }
  if (!PASSIVE_KINDS.has(object.kind)) return true;
  // Controllers fill in a token, a generated password or a CA bundle if the object's metadata asks for it.
  if (object.kind === kind && object.name === name) return hasLabelsOrAnnotations(object);
  // An annotation can ask for an object by its name, as for OpenShift's serving certificates.
  return isAnnotatedWith(object, name);
}

function hasLabelsOrAnnotations({ content }: Manifest): boolean {
  const { labels, annotations } = OBJECT.safeParse(content).data?.metadata ?? {};
  return Object.keys({ ...labels, ...annotations }).length > 0;
}

function isAnnotatedWith({ content }: Manifest, value: string): boolean {
  return Object.values(OBJECT.safeParse(content).data?.metadata.annotations ?? {}).includes(value);
}

type Use = readonly [place: string, secret: Reference | undefined, configMap: Reference | undefined];

/**
 * Lists the agent's references to Secrets and ConfigMaps. Only volumes that no other container mounts count, because
 * the pod would need the others without the agent too.
 */
function referencesOf({ workload: { spec }, agent }: Sidecar): readonly Use[] {
  const volumes = spec.template.spec.volumes.filter(({ name }) =>
    containersOf(spec.template).every(
      (each) => each.volumeMounts.some((mount) => mount.name === name) === (each === agent),
    ),
  );
  return [
    ...agent.env.map(({ name, valueFrom: from }): Use => [short(name), from?.secretKeyRef, from?.configMapKeyRef]),
    ...agent.envFrom.map(({ secretRef, configMapRef }): Use => ['envFrom', secretRef, configMapRef]),
    ...volumes.flatMap((volume) =>
      (volume.projected?.sources ?? [volume]).map(
        (each): Use => [`the volume ${short(volume.name)}`, each.secret, each.configMap],
      ),
    ),
  ];
}

/** Makes the Kustomize components of the sidecar from its patch. Kustomize demands a kind and a name in a patch, which `kubectl patch` would apply. */
import { readFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';

const FOLDER = 'deploy/sidecar';
const LABEL = 'muster.internal/sidecar';
/** The variables that name an object. name-references.yaml lists the same annotations. */
const REFERENCES = [
  { name: 'MUSTER_STATE_SECRET', source: 'STATE_SECRET', annotation: 'muster.internal/state-secret' },
  { name: 'MUSTER_SIBLINGS', source: 'SIBLINGS_SERVICE', annotation: 'muster.internal/siblings-service' },
];
/** The user of the image. */
const USER = 65_532;

interface PodTemplate {
  readonly metadata: object;
  readonly spec: {
    readonly initContainers: readonly [{ readonly env: readonly { readonly name: string; readonly value: string }[] }];
  };
}

/** Kubernetes reads YAML 1.1, and a folded line would make a nested patch hard to read. */
const toYaml = (value: object): string => stringify(value, { version: '1.1', lineWidth: 0 });

/** Moves the names of objects into annotations, because Kustomize cannot be told to rename just one variable's value. */
function withRenamableObjects({ metadata, spec }: PodTemplate): object {
  const [agent] = spec.initContainers;
  const annotations: Record<string, string> = {};
  const env = agent.env.flatMap((variable): readonly object[] => {
    const { name, value } = variable;
    const reference = REFERENCES.find((each) => each.name === name);
    if (reference === undefined) return [variable];
    const { source, annotation } = reference;
    annotations[annotation] = value;
    // A second variable, because a workload that has had patch.yaml would get both `value` and `valueFrom`.
    return [
      { name: source, valueFrom: { fieldRef: { fieldPath: `metadata.annotations['${annotation}']` } } },
      { name, value: `$(${source})` },
    ];
  });
  return { metadata: { ...metadata, annotations }, spec: { ...spec, initContainers: [{ ...agent, env }] } };
}

/** With a target, Kustomize ignores the kind and the name in the patch. */
function workloadPatch(labelSelector: string, template: object): object {
  return {
    target: { group: 'apps', kind: 'Deployment|StatefulSet|DaemonSet', labelSelector },
    patch: toYaml({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'any' }, spec: { template } }),
  };
}

function workloadPatches(template: object): readonly object[] {
  const asUser = { name: 'muster', securityContext: { runAsUser: USER, runAsGroup: USER } };
  return [
    workloadPatch(`${LABEL} in (true,root-pod)`, template),
    workloadPatch(`${LABEL}=root-pod`, { spec: { initContainers: [asUser] } }),
  ];
}

function component(purpose: string, fields: object): string {
  const body = toYaml({ apiVersion: 'kustomize.config.k8s.io/v1alpha1', kind: 'Component', ...fields });
  return `# ${purpose} (docs/guides/sidecar.md).\n# \`npm run docs\` writes this file from patch.yaml, which has the comments.\n${body}`;
}

/** @returns the text of each file, by its path */
export function sidecarComponents(): Readonly<Record<string, string>> {
  const { template } = (parse(readFileSync(`${FOLDER}/patch.yaml`, 'utf8')) as { spec: { template: PodTemplate } })
    .spec;
  // A merge would replace the lists of a custom resource, and so drop the release's own patches.
  const additions = workloadPatches(template).map((value) => ({
    op: 'add',
    path: '/spec/postRenderers/0/kustomize/patches/-',
    value,
  }));
  return {
    [`${FOLDER}/kustomization.yaml`]: component(`Adds the agent to the workload with the label ${LABEL}`, {
      resources: ['objects.yaml', 'state.yaml'],
      configurations: ['name-references.yaml'],
      patches: workloadPatches(withRenamableObjects(template)),
    }),
    [`${FOLDER}/flux/kustomization.yaml`]: component(
      `Adds the agent's patch to the HelmRelease with the label ${LABEL}`,
      {
        patches: [{ target: { kind: 'HelmRelease', labelSelector: `${LABEL}=true` }, patch: toYaml(additions) }],
      },
    ),
  };
}

/** A folder for Helm's post-renderer has Muster's objects, but the workload comes from the chart. */
import { type Finding, problem } from '../base/finding.ts';
import type { Manifest } from '../manifests/manifests.ts';
import { WORKLOAD } from '../manifests/objects.ts';

interface HelmPlaces {
  /** The cluster's folder and the post-renderer's script, as words for the shell. */
  readonly folder: string;
  readonly renderer: string;
  readonly namespace: string;
}

/** Returns the lines of the command that runs the preflight on a chart. */
export function helmPreflight({ folder, renderer, namespace }: HelmPlaces, flags = ''): readonly string[] {
  return [
    '{',
    `  kubectl kustomize ${folder} && echo ---`,
    `  helm template RELEASE CHART --namespace ${namespace} --values VALUES | ${renderer} ${folder}`,
    `} | muster preflight - --cluster --namespace ${namespace}${flags}`,
  ];
}

/** Returns a problem if the input is only the folder, without the chart's output. */
export function checkHelmFolder(manifests: readonly Manifest[]): Finding | undefined {
  const overrides = manifests.find(({ kind, name }) => kind === 'ConfigMap' && name === 'muster-agent-overrides');
  const hasWorkload = manifests.some(
    ({ kind }) => kind === 'HelmRelease' || WORKLOAD.shape.kind.safeParse(kind).success,
  );
  if (overrides === undefined || hasWorkload) return undefined;
  const text =
    "the input has none. If the folder is for Helm, add the chart's output. RENDERER is the folder's generated/muster/helm/run, or ../muster/helm/run:";
  const places = { folder: 'FOLDER', renderer: 'RENDERER', namespace: overrides.namespace ?? 'NAMESPACE' };
  return { ...problem('workload', text), snippet: helmPreflight(places) };
}

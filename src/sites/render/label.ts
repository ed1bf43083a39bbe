/** Generates the Kustomize component that marks the workload which gets the agent. */
import { type Labels, SIDECAR_LABEL, type Workload } from '../../manifests/objects.ts';
import type { Operation } from '../../manifests/patch.ts';
import { entry, patch, patchesEntry } from './snippets.ts';

/**
 * Returns a Kustomize component that labels the workload and removes fields that `kubectl get` has added, or undefined
 * if neither is needed. Ordinary patches would not do, because Kustomize applies them after Muster's component, which
 * needs the label.
 */
export function labelComponent(workload: Workload, manifest: string): string | undefined {
  const { metadata, spec } = workload;
  const isRoot = spec.template.spec.securityContext?.runAsUser === 0 || metadata.labels?.[SIDECAR_LABEL] === 'root-pod';
  return labellingComponent(workload, isRoot, manifest);
}

/** An object to label. */
interface Labelled {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels?: Labels | undefined };
}

/** The operation that adds the label to an object that has other labels. */
export function labelOperation(isRoot: boolean): Operation {
  return ['add', `/metadata/labels/${SIDECAR_LABEL.replace('/', '~1')}`, isRoot ? 'root-pod' : 'true'];
}

/** Works like {@link labelComponent} for an object of any kind, which also gets `further` operations. */
export function labellingComponent(
  { kind, metadata }: Labelled,
  isRoot: boolean,
  manifest: string,
  further: readonly Operation[] = [],
): string | undefined {
  const own = metadata.labels ?? {};
  const add = labelOperation(isRoot);
  const [, , value] = add;
  // These are JSON patches, because a strategic merge would drop ports that the server declares twice. The `test`
  // operation keeps the empty map from erasing labels that the user adds later.
  const create: Operation[] = Object.keys(own).length > 0 ? [] : [['add', '/metadata/labels', {}]];
  if (metadata.labels === undefined) create.unshift(['test', '/metadata/labels', null]);
  const operations = [...(own[SIDECAR_LABEL] === value ? [] : [...create, add]), ...further];
  const patches = operations.length === 0 ? [] : [patch(`kind: ${kind}, name: "${metadata.name}"`, ...operations)];
  // With these two fields of an object that `kubectl get` has printed, a later `kubectl apply` would fail.
  if (/\bresourceVersion"?:/.test(manifest)) {
    const paths = ['/metadata/resourceVersion', '/metadata/uid'];
    const removals = paths.flatMap((path): Operation[] => [
      ['add', path, ''],
      ['remove', path],
    ]);
    patches.push(patch('name: ".*"', ...removals));
  }
  return patches.length === 0 ? undefined : entry({ kind: 'Component' }) + patchesEntry(patches);
}

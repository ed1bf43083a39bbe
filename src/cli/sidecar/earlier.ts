/**
 * Recognises the files that `muster sidecar` of 0.9.0 to 0.13.0 wrote. Users keep such folders in Git, so they are
 * stored data, and repeating the command line over one must succeed.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { filesOf, type Plan, PREFER_COMMENT } from '../../sites/render/entries.ts';

/** Matches the fields with default values in route.yaml, which 0.9.0 did not write. */
const ROUTE_DEFAULTS = /^ +(?:group|kind|weight): .*\n/gm;
const ENTRY = 'kustomization.yaml';
const OVERRIDES = 'overrides.yaml';
const UNREADABLE = 'has a form that Kustomize refuses, or reads only in part';

/**
 * Finds the files that are exactly as an earlier release wrote them, but would be written differently now. They are
 * kept, because the command overwrites nothing.
 *
 * @param given the image and the manifest as the user gave them, which 0.9.0 wrote unchanged
 * @returns the paths of these files in the folder, each with a warning unless the difference is harmless
 * @throws {ExplainedError} if the manifest is such a file and the folder has no kustomization.yaml yet
 */
export async function outdatedFiles(
  folder: string,
  plan: Plan,
  given: Pick<Plan, 'image' | 'manifest'>,
): Promise<ReadonlyMap<string, string | undefined>> {
  const current = filesOf(plan);
  const warnings = new Map<string, string | undefined>();
  // No release up to 0.13.0 recorded the member. Such a folder works as well as it did, so it gets no warning.
  const unrecorded = { ...plan, member: undefined };
  const harmless = filesOf(unrecorded).get(ENTRY);
  // No release up to 0.12.0 wrote the namespace of a folder for Helm, and none up to 0.11.0 patches for the pod.
  const unplaced = plan.manifest ? unrecorded : { ...unrecorded, namespace: undefined };
  const unpatched = { ...unplaced, podPatches: [] };
  const entries = [unpatched, unplaced, unrecorded].map((each) => [ENTRY, filesOf(each).get(ENTRY) ?? ''] as const);
  const candidates = [...filesOf({ ...unpatched, ...given }), ...entries];
  for (const [name, text] of candidates) {
    const isManifest = name === plan.manifest?.name;
    const previous = isManifest ? text : earlierText(name, text);
    if (previous === current.get(name)) continue;
    const path = join(folder, name);
    const found = await readIfExists(path, MAX_BYTES.manifests);
    if (!found.ok || found.value !== previous) continue;
    if (name === OVERRIDES || previous === harmless) {
      warnings.set(name, undefined);
      continue;
    }
    const advice = isManifest
      ? `${UNREADABLE}: move it out of the folder, and repeat this command with it`
      : adviceOn(name, plan);
    if (isManifest && !existsSync(join(folder, ENTRY))) throw new ExplainedError(printable(`${path} ${advice}`));
    warnings.set(name, `${path} ${advice}`);
  }
  return warnings;
}

function earlierText(name: string, text: string): string {
  if (name === 'route.yaml') return text.replaceAll(ROUTE_DEFAULTS, '');
  if (name === OVERRIDES) return text.replace(PREFER_COMMENT, `${PREFER_COMMENT} It needs Muster 0.13.0 in all pods.`);
  return text;
}

function adviceOn(name: string, { podPatches, manifest, namespace }: Plan): string {
  const remedy = 'delete it, and repeat this command';
  if (name === 'route.yaml')
    return `lacks the defaults of the API server, so Argo CD may show it as out of sync: ${remedy}`;
  if (manifest === undefined && namespace !== undefined)
    return `lacks the namespace, so "kubectl apply --kustomize" needs --namespace ${namespace}: ${remedy}`;
  return podPatches.length > 0
    ? `lacks the patch for your pod's grace period or requests: ${remedy}`
    : 'has a newTag, which keeps the old image when you upgrade the component: delete that line';
}

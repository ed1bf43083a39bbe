import { dirname, join } from 'node:path';
import { formatProblem } from '../platform/config/problem.ts';
import { InvalidManifests } from '../preflight/manifests.ts';
import { overridesIn } from '../preflight/settings.ts';
import { outdatedFiles } from './earlier.ts';
import { filesOf, type Image, optionsOf, type Plan } from './files.ts';
import { componentAt, writeNew } from './folder.ts';
import { checkOtherManifests } from './other-manifests.ts';
import { gossipAddressOf, planSidecar, type SidecarRequest } from './plan.ts';

export interface WrittenSidecar {
  readonly plan: Plan;
  /** The folder of the Kustomize component, and the release that it is from. */
  readonly component: { readonly place: string; readonly release: string };
  /** The image as the user has given it. */
  readonly image: Image;
  /** Whether the image's tag was left out, because it equals the component's version. */
  readonly omitsTag: boolean;
  /** Whether the folder had the `kustomization.yaml` of an earlier release, which was left as it is. */
  readonly isKustomizationOutdated: boolean;
}

/**
 * Writes the Kustomize folder that adds the agent to a workload, and the component beside it if there is none.
 *
 * @param warn gets each warning, which may contain text from the user's files
 * @throws {InvalidManifests} if the manifests cannot be used
 */
export async function writeSidecar(request: SidecarRequest, warn: (warning: string) => void): Promise<WrittenSidecar> {
  const { invitation, output, gateway } = request;
  const place = join(dirname(output), 'muster');
  const component = await componentAt(place, optionsOf({ address: gossipAddressOf(invitation), gateway }));
  const image: Image = { name: component.image, ...request.image };
  // Leave out a tag that equals the component's version, because `newTag` would pin the image across upgrades. Keep it
  // with a digest, which is meant to pin.
  const omitsTag = image.newTag === component.release && image.digest === undefined;
  const { plan, doubts } = planSidecar(request, omitsTag ? { ...image, newTag: undefined } : image, warn);
  const files = filesOf(plan);
  const [problem] = overridesIn(files.get('overrides.yaml') ?? '', invitation).problems;
  if (problem) throw new InvalidManifests(`it would give ${formatProblem(problem)}. Add --service-check-url`);
  const aboutOthers = await checkOtherManifests(output, new Set(files.keys()));
  const manifest = plan.manifest && { ...plan.manifest, text: request.manifests.text };
  const outdated = await outdatedFiles(output, plan, { image, manifest });
  const own = [...files].filter(([path]) => !outdated.has(path));
  await writeNew(new Map([...component.files, ...own.map(([path, each]) => [join(output, path), each] as const)]));
  for (const warning of [...doubts, ...aboutOthers, ...outdated.values()]) if (warning !== undefined) warn(warning);
  const isKustomizationOutdated = outdated.has('kustomization.yaml');
  return { plan, component: { place, release: component.release }, image, omitsTag, isKustomizationOutdated };
}

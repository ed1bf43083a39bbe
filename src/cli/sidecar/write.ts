import { dirname, join } from 'node:path';
import { InvalidManifests } from '../../manifests/manifests.ts';
import { formatProblem } from '../../platform/config/problem.ts';
import { overridesIn } from '../../preflight/settings.ts';
import { componentAt, writeNew } from '../../sites/render/component.ts';
import { filesOf, type Image, optionsOf, type Plan, unpinned } from '../../sites/render/entries.ts';
import { checkOtherManifests } from '../../sites/render/other-manifests.ts';
import { outdatedFiles } from './earlier.ts';
import { gossipAddressOf, planSidecar, type SidecarRequest } from './plan.ts';

const EMPTY_OUTPUT = 'choose an empty folder as --output';

export interface WrittenSidecar {
  readonly plan: Plan;
  /** The folder of the Kustomize component, and the release that it is from. */
  readonly component: { readonly place: string; readonly release: string };
  /** The image as the user has given it. */
  readonly image: Image;
  /** Whether the image's tag was left out, because it equals the component's version. */
  readonly omitsTag: boolean;
  /** Whether the folder had an earlier release's `kustomization.yaml` that deserves a warning. It was left as it is. */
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
  const { plan, doubts } = planSidecar(request, unpinned(image, component.release), warn);
  const omitsTag = plan.image.newTag !== image.newTag;
  const files = filesOf(plan);
  const [problem] = overridesIn(files.get('overrides.yaml') ?? '', invitation).problems;
  if (problem) throw new InvalidManifests(`it would give ${formatProblem(problem)}. Add --service-check-url`);
  const aboutOthers = await checkOtherManifests(output, (path) => files.has(path), EMPTY_OUTPUT);
  const manifest = plan.manifest && { ...plan.manifest, text: request.manifests.text };
  const outdated = await outdatedFiles(output, plan, { image, manifest });
  const own = [...files].filter(([path]) => !outdated.has(path));
  await writeNew(new Map([...component.files, ...own.map(([path, each]) => [join(output, path), each] as const)]));
  for (const warning of [...doubts, ...aboutOthers, ...outdated.values()]) if (warning !== undefined) warn(warning);
  const isKustomizationOutdated = outdated.get('kustomization.yaml') !== undefined;
  return { plan, component: { place, release: component.release }, image, omitsTag, isKustomizationOutdated };
}

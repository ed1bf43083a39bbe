/** Marks the workload of a Helm chart, which `muster render` never sees. */
import * as z from 'zod';
import { invariant } from '../../base/invariant.ts';
import { fieldsOf, InvalidManifests, type Manifest } from '../../manifests/manifests.ts';
import { HELM_RELEASE, SIDECAR_LABEL, WORKLOAD } from '../../manifests/objects.ts';
import { formatOperation, type Operation } from '../../manifests/patch.ts';
import type { Site } from '../file/sites.ts';
import { listed } from '../listed.ts';
import { LABEL } from '../server/choice.ts';
import type { Image } from './entries.ts';
import { labelAdvice, type Server } from './found-server.ts';
import { labellingComponent, labelOperation } from './label.ts';
import { entry, patch, patchesEntry } from './snippets.ts';

const RENDERERS = '/spec/postRenderers';
const RELEASE = z.object({
  kind: z.string(),
  metadata: WORKLOAD.shape.metadata,
  spec: z.object({
    targetNamespace: z.string().optional(),
    postRenderers: HELM_RELEASE.shape.spec.shape.postRenderers.unwrap().optional(),
  }),
});
type Release = z.infer<typeof RELEASE>;

/** The server of plain Helm. The post-renderer applies the site's folder to the chart's output. */
export function helmServer(site: Site): Server {
  const { kind, name } = chartOf(site);
  const marking = patch(`kind: ${kind}, name: "${name}"`, labelOperation(site.rootPod));
  return { ...chartServer(site), label: entry({ kind: 'Component' }) + patchesEntry([marking]) };
}

/**
 * The server that Flux installs. Muster's components add their patches to the first post-renderer of the labelled
 * HelmRelease, so that one is inserted before the user's. It has the image too, which Kustomize cannot reach in there.
 *
 * @throws {InvalidManifests} unless one HelmRelease fits
 */
export function fluxServer(site: Site, manifests: readonly Manifest[], text: string, image: Image): Server {
  const release = chooseRelease(manifests);
  const { metadata, spec } = release;
  const title = `the HelmRelease ${metadata.name}`;
  const namespace = spec.targetNamespace || metadata.namespace || site.namespace;
  if (namespace !== site.namespace)
    throw new InvalidManifests(
      `${title} installs into the namespace ${namespace}, but the site is in ${site.namespace}`,
    );
  const [, labelPath] = labelOperation(false);
  if (spec.postRenderers?.some(({ kustomize }) => kustomize?.patches.some((each) => each.patch.includes(labelPath))))
    throw new InvalidManifests(`${title} has Muster's post-renderer: remove it, because "muster render" adds its own`);
  const marking = { target: chartOf(site), patch: `${formatOperation(labelOperation(site.rootPod))}\n` };
  const renderer = { kustomize: { patches: [marking], images: [image] } };
  const label = labellingComponent(release, false, text, inserting(renderer, release));
  return { ...chartServer(site), label, doubts: labelAdvice(title, metadata.labels) };
}

function inserting(renderer: object, { spec }: Release): readonly Operation[] {
  if (spec.postRenderers !== undefined) return [['add', `${RENDERERS}/0`, renderer]];
  // The test keeps the new list from erasing post-renderers that the user adds later.
  return [
    ['test', RENDERERS, null],
    ['add', RENDERERS, [renderer]],
  ];
}

function chooseRelease(manifests: readonly Manifest[]): Release {
  const all = manifests.filter(({ kind }) => kind === 'HelmRelease').map((each) => fieldsOf(RELEASE, each));
  const labelled = all.filter(({ metadata }) => metadata.labels?.[SIDECAR_LABEL] === 'true');
  const fitting = labelled.length > 0 ? labelled : all;
  const [chosen, second] = fitting;
  if (chosen === undefined)
    throw new InvalidManifests('it has no HelmRelease: remove chart, or for plain Helm workload');
  if (second === undefined) return chosen;
  const names = listed(fitting.map(({ metadata }) => metadata.name));
  throw new InvalidManifests(`several HelmReleases fit: give ${LABEL} to exactly one of ${names}`);
}

function chartServer(site: Site): Omit<Server, 'label'> {
  const { kind, name } = chartOf(site);
  const url = site.cluster.serviceCheckUrl;
  invariant(url !== undefined, 'a site with a chart has a check');
  return { title: `${kind.toLowerCase()}/${name}`, podPatches: [], check: { url }, doubts: [] };
}

function chartOf({ chart }: Site): NonNullable<Site['chart']> {
  invariant(chart !== undefined, 'the site has a chart');
  return chart;
}

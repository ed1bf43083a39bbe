/** Finds a site's server: in the manifests of its Kustomize folder, in a HelmRelease there, or in a plain chart. */

import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { printable, short } from '../../base/text.ts';
import { InvalidManifests, type Manifest, parseManifests } from '../../manifests/manifests.ts';
import { InvalidSites, type Site, type Sites } from '../file/sites.ts';
import { checkOfProbe } from '../server/check.ts';
import { chooseWorkload, refuseWrongGuess, titleOf } from '../server/choice.ts';
import { doubtsOf } from '../server/doubts.ts';
import { fluxServer, helmServer } from './chart.ts';
import type { Image } from './entries.ts';
import { labelAdvice, type Server } from './found-server.ts';
import { labelComponent } from './label.ts';
import { EXTRAS, GENERATED, siteFolder } from './paths.ts';
import { podPatchesOf } from './pod-patches.ts';
import { KUSTOMIZATION } from './snippets.ts';

const KUSTOMIZATION_NAMES = [KUSTOMIZATION, 'kustomization.yml', 'Kustomization'];

/**
 * Describes the server of a site.
 *
 * @param build returns the manifests of a Kustomize folder
 * @throws {InvalidSites} if the workload cannot be used
 */
export async function serverOf(
  sites: Sites,
  site: Site,
  image: Image,
  build: (folder: string) => Promise<string>,
): Promise<Server> {
  const { workload, chart } = site;
  if (workload === undefined) return helmServer(site);
  const folder = relative('.', resolve(sites.folder, workload)) || '.';
  try {
    const resource = resourceOf(folder, siteFolder(sites, site.id));
    const text = await build(folder);
    if (text.trim() === '') throw new InvalidManifests('it has no objects');
    const manifests = parseManifests(text);
    if (manifests.some(({ kind, name }) => kind === 'Secret' && name?.includes('muster-agent-state')))
      throw new InvalidManifests("it has Muster's component already: name a folder with only your own objects");
    const server = chart ? fluxServer(site, manifests, text, image) : plainServer(site, manifests, text);
    return { ...server, resource, doubts: server.doubts.map((doubt) => `${workload}: ${doubt}`) };
  } catch (error) {
    if (!(error instanceof InvalidManifests)) throw error;
    throw new InvalidSites([printable(`${site.sourceOf('workload')}: ${folder} cannot be used: ${error.message}`)]);
  }
}

/** Returns the path by which a site refers to the folder of its workload, if Kustomize can load that from there. */
function resourceOf(folder: string, site: string): string {
  if (!existsSync(folder)) throw new InvalidManifests('it does not exist');
  const name = basename(folder);
  if (!statSync(folder).isDirectory()) {
    const line = `"resources: [${short(name)}]"`;
    const remedy = KUSTOMIZATION_NAMES.includes(name)
      ? 'name its folder'
      : `put it into a folder, beside a ${KUSTOMIZATION} with ${line}`;
    throw new InvalidManifests(`it is a file, and Kustomize loads none from outside a folder: ${remedy}`);
  }
  if (!KUSTOMIZATION_NAMES.some((each) => existsSync(join(folder, each))))
    throw new InvalidManifests(
      `it has no ${KUSTOMIZATION}: write one that lists your files, as in "resources: [server.yaml]"`,
    );
  if (contains(folder, site)) throw new InvalidManifests(`it contains ${site}: give your server a folder of its own`);
  if ([GENERATED, EXTRAS].some((each) => contains(join(site, each), folder)))
    throw new InvalidManifests(`it lies in ${dirname(folder)}: give your server a folder of its own`);
  return relative(join(site, GENERATED), folder).replaceAll(sep, '/');
}

function contains(folder: string, path: string): boolean {
  return (resolve(path) + sep).startsWith(resolve(folder) + sep);
}

function plainServer({ namespace, cluster }: Site, manifests: readonly Manifest[], text: string): Server {
  const choice = chooseWorkload(manifests);
  const { workload } = choice;
  const title = titleOf(workload);
  const own = workload.metadata.namespace || namespace;
  if (own !== namespace)
    throw new InvalidManifests(`${title} is in the namespace ${own}, but the site in ${namespace}`);
  const url = cluster.serviceCheckUrl;
  if (url !== undefined) refuseWrongGuess(choice, url);
  const check = url === undefined ? checkOfProbe(choice) : { url };
  const doubts = [...doubtsOf(choice, check), ...labelAdvice(title, workload.metadata.labels)];
  return { title, label: labelComponent(workload, text), podPatches: podPatchesOf(workload), check, doubts };
}

/**
 * Decides about a site's copies of the files that come with this program. They change only if the site's image names
 * this release. Otherwise whoever has a newer command would roll every auth server with one commit.
 *
 * The copies `muster`, `proxy` and `rules.yaml` may therefore come from another release than the files around them. So
 * the generated `kustomization.yaml` must work with the copies of every release since 0.14.0, and must not change a
 * site's pods while its copies are kept.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readSmallFile } from '../../platform/files/read.ts';
import { version } from '../../platform/process/version.ts';
import type { Site } from '../file/sites.ts';
import { filesBelow } from './files-below.ts';
import { KUSTOMIZATION } from './snippets.ts';

export interface Copy {
  /** The content of each file to write, by its path in `generated`. */
  readonly files: readonly (readonly [string, string])[];
  readonly kept: readonly string[];
  readonly warnings: readonly string[];
}

export const NO_COPY: Copy = { files: [], kept: [], warnings: [] };

/**
 * Plans the copy of a Kustomize folder as `generated/NAME`.
 *
 * @returns also the folder that has the copy's content now
 */
export async function folderCopy(
  site: Site,
  generated: string,
  name: string,
  source: string,
): Promise<Copy & { readonly content: string }> {
  const place = join(generated, name);
  if (staysAsItIs(site, join(place, KUSTOMIZATION))) return { ...NO_COPY, kept: [name], content: place };
  const files = [...(await copyOf(source))]
    .filter(([path]) => path !== 'README.md')
    .map(([path, text]) => [`${name}/${path}`, text] as const);
  return { files, kept: [], warnings: otherReleaseWarnings(site, place), content: source };
}

/** Plans the file `generated/NAME`, whose text belongs to this release. */
export function fileCopy(site: Site, generated: string, name: string, text: string): Copy {
  const place = join(generated, name);
  if (staysAsItIs(site, place)) return { ...NO_COPY, kept: [name] };
  return { files: [[name, text]], kept: [], warnings: otherReleaseWarnings(site, place) };
}

/**
 * Reads a Kustomize folder that comes with this program. Its kustomization.yaml comes last, so that a copy that
 * contains it is known to be complete.
 */
async function copyOf(source: string): Promise<ReadonlyMap<string, string>> {
  const names = (await filesBelow(source)).filter((name) => name !== KUSTOMIZATION).toSorted();
  const files = new Map<string, string>();
  for (const name of [...names, KUSTOMIZATION]) files.set(name, await readSmallFile(join(source, name), 'component'));
  return files;
}

function staysAsItIs({ image }: Site, path: string): boolean {
  return image.release !== version && existsSync(path);
}

function otherReleaseWarnings({ image: { release } }: Site, place: string): readonly string[] {
  if (release === version) return [];
  const fact = `${place} was missing, so it comes from ${version}, although the site's image names ${release}`;
  return [`${fact}. Set the image to ${version}, or render with the command of ${release}`];
}

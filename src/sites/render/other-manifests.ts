/**
 * Finds the manifests that a site's first kustomization.yaml would not list. Flux and Argo CD deploy every
 * manifest of a folder until it has a kustomization.yaml, and from then on prune what that file leaves out.
 */

import { basename, join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readSmallFile } from '../../platform/files/read.ts';
import { listed } from '../listed.ts';
import { filesBelow } from './files-below.ts';
import { GENERATED } from './paths.ts';
import { KUSTOMIZATION } from './snippets.ts';

/** Matches the files that Flux, Argo CD or Kustomize deploys, whatever they contain. */
const SOURCE_NAME = /^(?:kustomization\.ya?ml|Kustomization|Chart\.yaml)$|\.jsonnet$/;
const DATA_NAME = /\.(?:ya?ml|json)$/i;
/** The keys of every Kubernetes object. They are searched as text, which also finds templates and invalid files. */
const OBJECT_KEYS = [/\bapiVersion["']?\s*:/, /\bkind["']?\s*:/];

/**
 * Refuses to give a folder its first kustomization.yaml if it has manifests outside `generated` and these subfolders.
 *
 * @param line what the user's kustomization.yaml must have
 * @throws {ExplainedError} to refuse
 */
export async function refuseOtherManifests(
  folder: string,
  line: string,
  subfolders: readonly string[] = [],
): Promise<void> {
  const remedy = `write a ${KUSTOMIZATION} that lists them, and has "${line}"`;
  const others: string[] = [];
  for (const path of await filesBelow(folder, remedy)) {
    const isOwn = [GENERATED, ...subfolders].some((name) => path.startsWith(`${name}/`));
    if (!isOwn && (await isManifest(join(folder, path)))) others.push(path);
  }
  if (others.length === 0) return;
  const fact = `${folder} has other manifests, so nothing was written: ${listed(others.toSorted())}`;
  const cause = 'A new kustomization.yaml would leave them out, and Flux or Argo CD would prune them';
  throw new ExplainedError(printable(`${fact}. ${cause}: ${remedy}`));
}

async function isManifest(path: string): Promise<boolean> {
  const name = basename(path);
  if (SOURCE_NAME.test(name)) return true;
  if (!DATA_NAME.test(name)) return false;
  try {
    const text = await readSmallFile(path, 'manifest', path, MAX_BYTES.manifests);
    return OBJECT_KEYS.every((key) => key.test(text));
  } catch {
    // A file that cannot be read here may still be deployed from Git.
    return true;
  }
}

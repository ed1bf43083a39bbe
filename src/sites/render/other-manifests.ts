/**
 * Finds the manifests in a cluster's folder that its kustomization.yaml does not list. Flux and Argo CD deploy every
 * manifest of a folder until it has a kustomization.yaml, and from then on prune what that file leaves out.
 */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readSmallFile } from '../../platform/files/read.ts';
import { listed } from '../server/choice.ts';
import { filesBelow } from './files-below.ts';

/** Matches the files that Flux, Argo CD or Kustomize deploys, whatever they contain. */
const SOURCE_NAME = /^(?:kustomization\.ya?ml|Kustomization|Chart\.yaml)$|\.jsonnet$/;
const DATA_NAME = /\.(?:ya?ml|json)$/i;
/** The keys of every Kubernetes object. They are searched as text, which also finds templates and invalid files. */
const OBJECT_KEYS = [/\bapiVersion["']?\s*:/, /\bkind["']?\s*:/];

/**
 * Refuses to give a folder with other manifests its first kustomization.yaml. If the folder has that file already,
 * the command prunes nothing that was deployed, so it only warns.
 *
 * @param isOwn whether a path in the folder is one of the command's own
 * @param remedy what to do about a refusal
 * @returns the warnings
 * @throws {ExplainedError} to refuse
 */
export async function checkOtherManifests(
  folder: string,
  isOwn: (path: string) => boolean,
  remedy: string,
): Promise<readonly string[]> {
  const others: string[] = [];
  for (const path of await filesBelow(folder, remedy)) {
    if (!isOwn(path) && (await isManifest(join(folder, path)))) others.push(path);
  }
  if (others.length === 0) return [];
  const names = listed(others.toSorted());
  if (existsSync(join(folder, 'kustomization.yaml')))
    return [`${folder} has manifests that its kustomization.yaml does not deploy: ${names}`];
  const fact = `${folder} has other manifests, so nothing was written: ${names}`;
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

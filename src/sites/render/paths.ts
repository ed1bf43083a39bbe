/** The layout of the tree that `muster render` writes (docs/reference/sites.md). */
import { join } from 'node:path';
import { type Sites, TREE } from '../file/sites.ts';

/** The subfolder of a site, and of its extras, that belongs to `muster render`. */
export const GENERATED = 'generated';
/**
 * The subfolder of a site for the proxy and monitoring. The server's folder never includes it: a common label would
 * make the server's Service select the proxy's pods, and under Flux a missing kind would block the server's releases.
 */
export const EXTRAS = 'extras';

/** The Kustomize folder of a site's server. */
export function siteFolder({ folder }: Sites, id: string): string {
  return join(folder, TREE, id);
}

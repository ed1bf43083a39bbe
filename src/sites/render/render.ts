/** Brings the tree beside sites.yaml up to date, or says what that would change. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CLUSTER_LIST } from '../../admin/folder/files.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { parseManifests } from '../../manifests/manifests.ts';
import { type Site, type Sites, TREE } from '../file/sites.ts';
import { kustomize } from '../kubectl.ts';
import { planExtras } from './extras-folder.ts';
import { changeOf, FILE_LIST, type FolderChange } from './generated.ts';
import { GENERATED, siteFolder } from './paths.ts';
import { DEFAULT_READERS, type Readers, readersIn } from './proxy.ts';
import { planServer, type ServerPlan } from './server-folder.ts';

export interface Rendered {
  readonly site: Site;
  /** The workload that gets the agent, as kubectl takes it. */
  readonly server: string;
  readonly checkUrl: string;
  /** The paths that were written or deleted, or would be. */
  readonly changed: readonly string[];
}

interface RenderOptions {
  readonly writes: boolean;
  /** The sites to render. Default: all. */
  readonly only?: readonly Site[];
}

/**
 * Renders the folders of the sites. The warnings may contain text from the user's files.
 *
 * @throws {InvalidSites} if a workload cannot be used. Nothing is written then.
 */
export async function renderSites(
  sites: Sites,
  { writes, only = sites.sites }: RenderOptions,
): Promise<{ readonly rendered: readonly Rendered[]; readonly warnings: readonly string[] }> {
  const builds = new Map<string, Promise<string>>();
  const build = async (folder: string): Promise<string> => builds.getOrInsertComputed(folder, kustomize);
  const servers: (readonly [Site, ServerPlan, FolderChange])[] = [];
  for (const site of only) {
    const plan = await planServer(sites, site, build);
    servers.push([site, plan, await changeOf(plan)]);
  }
  const rendered: Rendered[] = [];
  const warnings = [...(await treeWarnings(sites))];
  for (const [site, plan, change] of servers) {
    if (writes) await change.apply();
    // The extras come second, because they need names from the rendered server.
    const readers = await readersOf(sites, site, writes || change.paths.length === 0);
    const extras = await planExtras(sites, site, readers);
    const extrasChange = extras && (await changeOf(extras));
    if (writes) await extrasChange?.apply();
    const { title, check, doubts } = plan.server;
    const changed = [...change.paths, ...(extrasChange?.paths ?? [])];
    rendered.push({ site, server: title, checkUrl: check.url, changed });
    // Some doubts cannot be settled, so they are repeated only when the server's folder changes.
    if (change.paths.length > 0) warnings.push(...doubts);
    for (const each of [plan, change, extras, extrasChange]) warnings.push(...(each?.warnings ?? []));
  }
  return { rendered, warnings: [...new Set(warnings)] };
}

/** Returns the paths of a site that `muster render` would write or delete. It writes nothing. */
export async function driftOf(sites: Sites, site: Site): Promise<readonly string[]> {
  const { rendered } = await renderSites(sites, { writes: false, only: [site] });
  return rendered.flatMap(({ changed }) => changed);
}

/** @param isCurrent whether the server's folder is up to date. Only then is a failure to build it an error. */
async function readersOf(sites: Sites, site: Site, isCurrent: boolean): Promise<Readers> {
  if (site.proxy === undefined) return DEFAULT_READERS;
  const folder = siteFolder(sites, site.id);
  try {
    const text = await kustomize(folder);
    const readers = text.trim() === '' ? undefined : readersIn(parseManifests(text));
    if (readers !== undefined) return readers;
    const remedy = `list "${GENERATED}" in the components of its kustomization.yaml, and keep that Service`;
    throw new ExplainedError(printable(`${folder} has no Service for readers, which the proxy needs: ${remedy}`));
  } catch (error) {
    if (isCurrent) throw error;
    return DEFAULT_READERS;
  }
}

/**
 * Warns of the folders of sites that have left the file. They stay, because a site may still run from its folder, and
 * the user needs it to remove the agent.
 */
async function treeWarnings({ folder, path, sites }: Sites): Promise<readonly string[]> {
  const tree = join(folder, TREE);
  const ids = new Set<string>(sites.map(({ id }) => id));
  const names = await readdir(tree).catch(() => []);
  const left = names.filter((name) => !ids.has(name) && existsSync(join(tree, name, GENERATED, FILE_LIST)));
  const warnings = left.map(
    (name) => `${join(tree, name)} belongs to no site of ${path}: once nothing deploys that folder, delete it`,
  );
  if (!existsSync(join(folder, CLUSTER_LIST))) return warnings;
  return [...warnings, `${path} lies in the mesh folder, in which Git ignores it: move it one folder up`];
}

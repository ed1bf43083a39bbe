import { dirname, join, resolve } from 'node:path';
import { CLUSTER_LIST, folderHas, isTeamFolder } from './files.ts';
import { isTrackedByGit } from './git.ts';

/** Whether a folder may be one of several clones: it belongs to a team, or Git may track its list. */
export async function isShared(folder: string): Promise<boolean> {
  if (isTeamFolder(folder)) return true;
  return isInGit(resolve(folder)) && (await isTrackedByGit(join(folder, CLUSTER_LIST))) !== false;
}

function isInGit(path: string): boolean {
  return folderHas(path, '.git') || (dirname(path) !== path && isInGit(dirname(path)));
}

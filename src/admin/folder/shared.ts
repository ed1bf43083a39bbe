import { dirname, resolve } from 'node:path';
import { folderHas, isTeamFolder } from './files.ts';

/** Whether a folder may be one of several clones: it is that of a team, or is in Git. */
export function isShared(folder: string | undefined): boolean {
  return folder !== undefined && (isTeamFolder(folder) || isInGit(resolve(folder)));
}

function isInGit(path: string): boolean {
  return folderHas(path, '.git') || (dirname(path) !== path && isInGit(dirname(path)));
}

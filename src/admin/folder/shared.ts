import { join } from 'node:path';
import { checkoutOf } from '../../platform/files/checkout.ts';
import { CLUSTER_LIST, isTeamFolder } from './files.ts';
import { isTrackedByGit } from './git.ts';

/** Whether a folder may be one of several clones: it belongs to a team, or Git may track its list. */
export async function isShared(folder: string): Promise<boolean> {
  if (isTeamFolder(folder)) return true;
  return (await checkoutOf(folder)) !== undefined && (await isTrackedByGit(join(folder, CLUSTER_LIST))) !== false;
}

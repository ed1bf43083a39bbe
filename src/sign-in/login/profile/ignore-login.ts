import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checkoutOf } from '../../../platform/files/checkout.ts';
import { MAX_BYTES } from '../../../platform/files/limits.ts';
import { leaveToOwner } from '../../../platform/files/owner.ts';
import { readIfExists } from '../../../platform/files/read.ts';

/**
 * Keeps Git from adding a login, which has the private key of its sessions. Many people keep `~/.config` in a checkout.
 * Only the files of that mesh are ignored, because `MUSTER_LOGIN_DIR` may name a folder that has other files too.
 *
 * @throws {Error} from `node:fs`
 */
export async function ignoreLogin(folder: string, mesh: string): Promise<void> {
  if ((await checkoutOf(folder)) === undefined) return;
  const path = join(folder, '.gitignore');
  const lines = `\n/${mesh}.json*\n/${mesh}.credentials/\n`;
  const present = await readIfExists(path, MAX_BYTES.configuration.bytes);
  if (present.ok && present.value?.includes(lines) === true) return;
  await appendFile(path, lines);
  leaveToOwner(path);
}

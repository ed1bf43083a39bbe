/**
 * The file in the data directory that holds the renewed certificate of this node. The content is public, and is
 * verified before it is used.
 */
import type { X509Certificate } from 'node:crypto';
import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { OWNER_ALL } from '../../platform/files/owner.ts';
import { codeOf, readPem } from '../../platform/files/read.ts';
import { writeWhole } from '../../platform/files/write.ts';
import { parseCertificates } from '../../platform/security/credentials.ts';
import { setAside } from '../snapshot/snapshot.ts';

/** The name says "extension", because earlier releases read and write this file. */
const FILE = 'extension.crt';

/**
 * Returns the renewed certificate that is kept in the data directory, or undefined if none can be read. It never
 * rejects.
 */
export async function readKeptCertificate(dataDir: string | undefined): Promise<X509Certificate | undefined> {
  if (dataDir === undefined) return undefined;
  return parseCertificates(await readPem(join(dataDir, FILE), 'renewed certificate').catch(() => ''))?.[0];
}

/**
 * Saves the renewed certificate in the data directory. A file that cannot be read may hold a later one, and is set
 * aside.
 *
 * @throws {Error} from `node:fs`
 */
export async function keepCertificate(dataDir: string, renewed: X509Certificate): Promise<void> {
  await mkdir(dataDir, { recursive: true, mode: OWNER_ALL });
  const file = join(dataDir, FILE);
  try {
    await (await open(file)).close();
  } catch (error) {
    if (codeOf(error) !== 'ENOENT' && (await setAside(file, 'damaged', new Date())).setAside === undefined) throw error;
  }
  await writeWhole(file, renewed.toString());
}

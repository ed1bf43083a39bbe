/** What `muster renew` reads from the folder of the mesh, and writes to it. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { shownPath } from '../../base/secrets.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../../files/limits.ts';
import { readInput, readSmallFile } from '../../files/read.ts';
import { type Authority, readAuthority } from '../../security/authority.ts';
import { extendedAt, validityOf } from '../../security/certificate.ts';
import type { Renewal } from '../renewal/renewal.ts';
import type { InvitedCluster } from './cluster-list.ts';
import { CA_CERTIFICATE, CA_KEY, CLUSTER_LIST } from './create.ts';
import { changeClusterList } from './keys.ts';
import { recordCertificates } from './recorded-certificates.ts';

/**
 * @param keyFile the value of `--ca-key`
 * @throws {Error}
 */
export async function readCa(
  folder: string,
  keyFile = join(folder, CA_KEY),
): Promise<{ readonly authority: Authority; readonly ca: X509Certificate; readonly caKey: KeyObject }> {
  if (keyFile === join(folder, CA_KEY) && !existsSync(keyFile)) {
    throw new ExplainedError(`${printable(keyFile)} does not exist: give the key of the CA with --ca-key FILE`);
  }
  const key = await readInput(keyFile, MAX_BYTES.credentials);
  if (!key.ok)
    throw new ExplainedError(`the key of the CA ${printable(shownPath(keyFile))} can not be read: ${key.error}`);
  const certificate = await readSmallFile(join(folder, CA_CERTIFICATE), 'certificate authority');
  const authority = await readAuthority({ certificate, key: key.value });
  if (authority.ok)
    return { authority: authority.value, ca: new X509Certificate(certificate), caKey: createPrivateKey(key.value) };
  if (keyFile === join(folder, CA_KEY)) throw new ExplainedError(`${printable(folder)}: ${authority.error}`);
  const cause =
    key.value.trim() === '' ? 'is empty' : `is not the private key of ${printable(join(folder, CA_CERTIFICATE))}`;
  throw new ExplainedError(`the key of --ca-key ${cause}`);
}

/**
 * Writes the extensions, and their end into the list. It leaves out a cluster that was invited again meanwhile.
 *
 * @returns why that has failed, safe to print. A CI job may have a folder that it cannot change
 */
export async function recordRenewals(folder: string, renewals: readonly Renewal[]): Promise<string | undefined> {
  const byId = new Map(renewals.map((each) => [each.cluster.id, each]));
  let unrecorded: string | undefined;
  const renewed = async (cluster: InvitedCluster): Promise<InvitedCluster> => {
    const { wanted, cluster: planned } = byId.get(cluster.id) ?? {};
    if (wanted?.agent === undefined || planned?.notBefore !== cluster.notBefore) return cluster;
    unrecorded ??= await recordCertificates(folder, cluster.id, wanted);
    const at = extendedAt(wanted.agent);
    if (at === undefined) return cluster;
    const [renewedAt = '', notAfter = ''] = [at, validityOf(wanted.agent).to].map((time) =>
      new Date(time).toISOString(),
    );
    return { ...cluster, notAfter, renewedAt };
  };
  const problem = await changeClusterList(folder, async (list) => {
    const clusters = [];
    for (const cluster of list.clusters) clusters.push(await renewed(cluster));
    return { ...list, clusters };
  });
  return problem === undefined ? unrecorded : `${CLUSTER_LIST} keeps the previous dates: ${problem}`;
}

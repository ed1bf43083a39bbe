import { existsSync } from 'node:fs';
import type { Logger } from 'pino';
import { err, ok } from '../../../base/result.ts';
import { systemClock } from '../../../driver/clock.ts';
import type { CoreDriver } from '../../../driver/core-driver.ts';
import { WITHOUT_ENDPOINT } from '../../../driver/own-metadata.ts';
import type { Metrics } from '../../../metrics/metrics.ts';
import type { EffectiveConfig } from '../../../platform/config/effective.ts';
import { given } from '../../../platform/config/read.ts';
import { type FileKind, ReloadedFile } from '../../../platform/files/reloaded-file.ts';
import { version } from '../../../platform/process/version.ts';
import { parseCertificates } from '../../../platform/security/credentials.ts';
import { ApiServerMonitor } from './monitor.ts';

/** Kubernetes mounts the cluster's certificate authority here in every pod. */
const SERVICE_ACCOUNT_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt';

/**
 * How the API server's CA file is parsed and reloaded. Only its certificates are kept, in the PEM form that the
 * metadata use, without comments or other content.
 */
const AUTHORITY: FileKind<string> = {
  name: 'certificate authority of the API server',
  what: 'api_ca',
  parse: (text) => {
    const certificates = parseCertificates(text) ?? [];
    return certificates.length === 0 ? err('it has no valid certificate in PEM') : ok(certificates.join(''));
  },
  reloaded: () => ({ code: 'API_CA_RELOADED' }),
  unusable: { code: 'API_CA_UNUSABLE' },
};

/**
 * Opens the file with the cluster's certificate authority.
 *
 * @param path the value of `--api-ca-file`. The default is the CA file of the pod's service account, if there is one
 * @throws {Error} if the file cannot be read or has no certificate
 */
export async function openAuthority(
  path: string | undefined,
  logger: Logger,
  metrics: Metrics,
): Promise<ReloadedFile<string> | undefined> {
  const file = path ?? (existsSync(SERVICE_ACCOUNT_FILE) ? SERVICE_ACCOUNT_FILE : undefined);
  return file === undefined ? undefined : ReloadedFile.open(file, AUTHORITY, logger, metrics);
}

/**
 * Creates the monitor that checks the API server of a node's cluster and lets the driver publish the result.
 *
 * @param current returns the configuration after the last reload
 * @param authority from {@link openAuthority}
 */
export function monitorApiServer(
  driver: CoreDriver,
  current: () => EffectiveConfig,
  authority: ReloadedFile<string> | undefined,
  logger: Logger,
): ApiServerMonitor {
  const { cluster, hasAuthServer } = current();
  const tlsServerName = cluster.apiTlsServerName;
  driver.observe({ musterVersion: version, ...given({ hasAuthServer, tlsServerName }) });
  return new ApiServerMonitor({
    endpoint: () => driver.metadata.current.apiEndpoint,
    configuredEndpoint: () => current().cluster.apiEndpoint,
    tlsServerName,
    insideUrl: cluster.apiCheckUrl,
    tokenFile: cluster.apiTokenFile,
    known: () => driver.metadata.observations,
    authority: () => authority?.current,
    hasRoomFor: (certificateAuthority) => driver.metadata.hasRoomForAuthority(certificateAuthority),
    publish: (observations) => driver.observe({ ...WITHOUT_ENDPOINT, ...observations }),
    logger,
    now: () => systemClock().wall,
  });
}

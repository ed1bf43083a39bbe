import { unixMillis } from '../../src/base/brands.ts';
import type { UrlHint } from '../../src/base/metadata.ts';
import type { ServiceObservations } from '../../src/base/service-causes.ts';
import type { Identity } from '../../src/gossip/contract/input.ts';
import type { MemberRecord } from '../../src/store/record.ts';
import { encodeMetadata, validMetadataOf } from '../../src/wire/metadata.ts';
import { type Host, type ServiceResult, UNOBSERVED } from './host.ts';
import { EPOCH } from './node-clock.ts';

const STATUSES = { ready: 'READY', failing: 'NOT_READY' } as const;

export const COPY_URL = 'https://copy.example.com';

export function identityOf(host: Host): Identity {
  return { id: host.id, address: host.advertised, metadata: metadataOf(host) };
}

/**
 * The metadata of a host's cluster. It contains the number of label changes. Replicas have the same name and region.
 */
export function metadataOf(
  host: Host,
  observed: ServiceObservations & { readonly urlHint?: UrlHint | undefined } = {
    ...host.observed,
    urlHint: host.urlHint,
  },
): Uint8Array {
  const { service, failedCheck, failsOnlyPublicCheck, failsOnlyByTimeout, passesPublicCheck, urlHint } = observed;
  const { labelsSet } = host;
  const { name, region } = host.isReplica ? { name: host.id, region: '' } : host;
  return encodeMetadata({
    apiEndpoint: `https://api.${name}.example.com:6443`,
    apiPort: 6443,
    labels: { region, revision: String(labelsSet), ...host.labels },
    ...(service && { service }),
    ...(failedCheck !== undefined && { failedCheck }),
    ...(failsOnlyPublicCheck && { failsOnlyPublicCheck }),
    ...(failsOnlyByTimeout && { failsOnlyByTimeout }),
    ...(passesPublicCheck && { passesPublicCheck }),
    ...(urlHint && { urlHint }),
    ...(host.sidecar && { serviceUrl: serviceUrlOf(host) }),
    ...(host.isInMaintenance && { serviceMaintenance: 'planned' }),
    ...(host.role === 'relay' ? { relaysGossip: true } : {}),
  });
}

/** What a host without a sidecar publishes when an action sets the result of its check. */
export function observationsOf(result: ServiceResult): ServiceObservations {
  if (result === 'unknown') return UNOBSERVED;
  return { service: { status: STATUSES[result], since: unixMillis(EPOCH), message: '' } };
}

export function serviceUrlOf({ isCopy, isReplica, id, name, hasNewUrl }: Host): string {
  return isCopy ? COPY_URL : `https://${isReplica ? id : name}.${hasNewUrl ? 'new.' : ''}example.com`;
}

/** The number of label changes that a record has. */
export function revisionIn(record: MemberRecord | undefined): number {
  return Number(record && validMetadataOf(record.metadata)?.labels['revision']);
}

import type { UnixMillis } from '../base/brands.ts';
import type { NodeMetadata } from '../base/metadata.ts';

/** The address, metadata and certificate that a member publishes. */
export interface Facts {
  readonly address: string;
  readonly metadata: NodeMetadata;
  readonly certificateExpiresAt?: UnixMillis | undefined;
}

/** A value that has changed. `from` is absent for a new label, `to` for a removed one. */
export interface FieldChange {
  readonly field:
    | 'apiEndpoint'
    | 'apiPort'
    | 'apiServer'
    | 'apiServerMessage'
    | 'kubernetesVersion'
    | 'authServer'
    | 'authServerMessage'
    | 'hasAuthServer'
    | 'authUrl'
    | 'authPublicUrl'
    | 'tlsServerName'
    | 'certificateAuthority'
    | 'musterVersion'
    | 'certificateExpiresAt'
    | 'policyKeys'
    | 'policyHeld'
    | 'policyEnforced'
    | 'policyProblem'
    | 'address'
    | 'relaysGossip'
    | 'relaysTunnels'
    | 'relays'
    | 'tunnelRelays'
    | 'label';
  /** The key of a label; absent for other fields. */
  readonly key?: string;
  readonly from?: string;
  readonly to?: string;
}

/** Compares two states of a member. Labels are sorted by key. */
export function fieldChanges(before: Facts, now: Facts): readonly FieldChange[] {
  const was = before.metadata;
  const is = now.metadata;
  return [
    ...change('apiEndpoint', was.apiEndpoint, is.apiEndpoint),
    ...change('apiPort', String(was.apiPort), String(is.apiPort)),
    ...apiServerChanges(was, is),
    ...change('kubernetesVersion', was.kubernetesVersion, is.kubernetesVersion),
    ...change('authServer', was.authServer?.status ?? 'UNKNOWN', is.authServer?.status ?? 'UNKNOWN'),
    ...change('authServerMessage', was.authServer?.message, is.authServer?.message),
    ...change('hasAuthServer', was.hasAuthServer?.toString(), is.hasAuthServer?.toString()),
    ...change('authUrl', was.authUrl ?? '', is.authUrl ?? ''),
    ...change('authPublicUrl', was.authPublicUrl ?? '', is.authPublicUrl ?? ''),
    ...change('tlsServerName', was.tlsServerName ?? '', is.tlsServerName ?? ''),
    // The certificates are too long to be shown.
    ...(was.certificateAuthority === is.certificateAuthority ? [] : [{ field: 'certificateAuthority' as const }]),
    ...change('musterVersion', was.musterVersion ?? '', is.musterVersion ?? ''),
    ...change('certificateExpiresAt', timeOf(before.certificateExpiresAt), timeOf(now.certificateExpiresAt)),
    ...change('policyKeys', was.policy?.keys.join(', '), is.policy?.keys.join(', ')),
    ...change('policyHeld', was.policy?.held, is.policy?.held),
    ...change('policyEnforced', was.policy?.enforced, is.policy?.enforced),
    ...change('policyProblem', was.policy?.problem, is.policy?.problem),
    ...change('address', before.address, now.address),
    ...change('relaysGossip', String(was.relaysGossip === true), String(is.relaysGossip === true)),
    ...change('relaysTunnels', String(was.relaysTunnels === true), String(is.relaysTunnels === true)),
    ...change('relays', was.relays?.join(', ') ?? '', is.relays?.join(', ') ?? ''),
    ...change('tunnelRelays', was.tunnelRelays?.join(', ') ?? '', is.tunnelRelays?.join(', ') ?? ''),
    ...labelChanges(was.labels, is.labels),
  ];
}

function apiServerChanges(was: NodeMetadata, is: NodeMetadata): readonly FieldChange[] {
  const status = change('apiServer', was.apiServer?.status ?? 'UNKNOWN', is.apiServer?.status ?? 'UNKNOWN');
  const [from, to] = [was, is].map(({ apiServer, apiServerUnknown }) => apiServer?.message ?? apiServerUnknown);
  return status.length > 0 ? status : change('apiServerMessage', from, to);
}

function timeOf(at: UnixMillis | undefined): string | undefined {
  return at === undefined ? undefined : new Date(at).toISOString();
}

function change(field: FieldChange['field'], from = '', to = ''): readonly FieldChange[] {
  return from === to ? [] : [{ field, from, to }];
}

function labelChanges(was: NodeMetadata['labels'], is: NodeMetadata['labels']): readonly FieldChange[] {
  const keys = [...new Set([...Object.keys(was), ...Object.keys(is)])].toSorted();
  return keys.flatMap((key): FieldChange[] => {
    const from = Object.hasOwn(was, key) ? was[key] : undefined;
    const to = Object.hasOwn(is, key) ? is[key] : undefined;
    if (from === to) return [];
    return [{ field: 'label', key, ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) }];
  });
}

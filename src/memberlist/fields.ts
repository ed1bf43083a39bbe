/**
 * The table of what a member publishes about its cluster. The JSON's shape and schema, the filters, the sort orders, the pages and the
 * commands are derived from it (docs/internals/architecture.md, "Add a field of a member"). Every command loads this file, so it must not import Zod.
 */
import type { NodeMetadata } from '../base/metadata.ts';
import { type Filter, versionFilter } from './filter.ts';

/** The `state` of a member in the JSON. The service, and the health of the other two servers, have fields of their own there. */
type ClusterState = Omit<
  NodeMetadata,
  'apiServer' | 'apiServerUnknown' | 'authServer' | 'service' | 'serviceUrl' | 'serviceMaintenance'
>;

/** How lists of members show a text. It gets a filter, a sort order, a column in each table, and a line in each description. */
interface Listing {
  /** Columns, flags and lines are in this order. A new field gets the next number. */
  readonly position: number;
  /** Its title is also that of the columns. */
  readonly filter: Filter<string | undefined>;
  /** The label in `muster describe`. */
  readonly label: string;
  /** Whether `muster members` shows the column without `-o wide`, and `muster describe` the line near the top. */
  readonly isProminent: boolean;
  /** Whether the ascending order is called "oldest first". */
  readonly isVersion: boolean;
}

interface Field<Value> {
  /** The name of its shape in response-shapes.ts. */
  readonly type: [Value] extends [string]
    ? 'text' | 'url' | 'certificates'
    : [Value] extends [boolean]
      ? 'flag'
      : 'port' | 'ids' | 'labels' | 'annotations' | 'policy';
  /** The description in the OpenAPI document. */
  readonly description: string;
  readonly listing: 'unlisted' | ([Value] extends [string] ? Listing : never);
}

/** The order is that of the OpenAPI document. */
export const FIELDS = {
  apiEndpoint: {
    type: 'url',
    listing: 'unlisted',
    description: 'The URL of the Kubernetes API server. Empty if none is configured.',
  },
  apiPort: { type: 'port', listing: 'unlisted', description: "The sign-in server's port." },
  authUrl: {
    type: 'url',
    listing: 'unlisted',
    description: 'The URL of the sign-in server. Absent if the member has none that others can reach.',
  },
  authPublicUrl: {
    type: 'url',
    listing: 'unlisted',
    description: 'The URL at which the sign-in server presents a public certificate, for browsers.',
  },
  hasAuthServer: {
    type: 'flag',
    listing: 'unlisted',
    description: 'Whether an outbound cluster, which has no `authUrl`, runs a sign-in server.',
  },
  labels: { type: 'labels', listing: 'unlisted', description: 'The labels that you gave the member.' },
  annotations: {
    type: 'annotations',
    listing: 'unlisted',
    description: "Links and notes from the member's settings, each one line of free text.",
  },
  certificateAuthority: {
    type: 'certificates',
    listing: 'unlisted',
    description: 'The CA certificates, in PEM, that clients need to verify the API server.',
  },
  hasDuplicate: {
    type: 'flag',
    listing: 'unlisted',
    description: 'True while another live agent has the same id and address.',
  },
  restartProblem: {
    type: 'text',
    listing: 'unlisted',
    description: 'Why the agent would fail or be refused if it restarted with its current files.',
  },
  lacksServiceCheck: {
    type: 'flag',
    listing: 'unlisted',
    description: 'True if `serviceUrl` is set without `serviceCheckUrl`, so the service is never usable.',
  },
  overridesRefused: {
    type: 'flag',
    listing: 'unlisted',
    description: "True while the member's overrides file is invalid.",
  },
  keepsState: {
    type: 'flag',
    listing: 'unlisted',
    description: 'True while the agent saves revocations, renewals and members in a Secret, which outlasts its pods.',
  },
  musterVersion: {
    type: 'text',
    listing: {
      position: 2,
      filter: versionFilter('Muster', '0.1'),
      label: 'Muster version',
      isProminent: false,
      isVersion: true,
    },
    description: 'The version of Muster that the member runs.',
  },
  kubernetesVersion: {
    type: 'text',
    listing: {
      position: 1,
      filter: versionFilter('Kubernetes', '1.30'),
      label: 'Kubernetes',
      isProminent: true,
      isVersion: true,
    },
    description: 'The version of the API server, such as v1.31.1. It stays listed while that server is down.',
  },
  tlsServerName: {
    type: 'text',
    listing: 'unlisted',
    description: "The name in the API server's certificate, if it differs from the host of `apiEndpoint`.",
  },
  relaysGossip: {
    type: 'flag',
    listing: 'unlisted',
    description: 'Whether the member acts as a relay for outbound clusters.',
  },
  relaysTunnels: {
    type: 'flag',
    listing: 'unlisted',
    description: 'True if the sign-in server relays tunnels to outbound clusters.',
  },
  relays: {
    type: 'ids',
    listing: 'unlisted',
    description: 'The relays that gossip with this outbound cluster and detect its failure.',
  },
  tunnelRelays: {
    type: 'ids',
    listing: 'unlisted',
    description: 'The relays to which the sign-in server of this outbound cluster is connected.',
  },
  policy: {
    type: 'policy',
    listing: 'unlisted',
    description: 'The revocations and policies that the member reports. Absent without the setting `policy.keys`.',
  },
} as const satisfies { readonly [Key in keyof Required<ClusterState>]: Field<NonNullable<ClusterState[Key]>> };

export type FieldKey = keyof typeof FIELDS;
export type ListedKey = {
  [Key in FieldKey]: (typeof FIELDS)[Key]['listing'] extends 'unlisted' ? never : Key;
}[FieldKey];
export type ListedValues = { readonly [Key in ListedKey]?: string | undefined };

export interface ListedField extends Listing {
  readonly key: ListedKey;
  readonly title: string;
}

export const LISTED_FIELDS: readonly ListedField[] = Object.entries(FIELDS)
  .flatMap(([key, { listing }]) =>
    listing === 'unlisted' ? [] : [{ ...listing, key: key as ListedKey, title: listing.filter.title }],
  )
  .toSorted((a, b) => a.position - b.position);

/** Makes an entry for each listed field, to be spread into another table. */
export function perListedField<Entry>(entryOf: (field: ListedField) => Entry): Readonly<Record<ListedKey, Entry>> {
  return Object.fromEntries(LISTED_FIELDS.map((field) => [field.key, entryOf(field)])) as Record<ListedKey, Entry>;
}

/** The spelling of a key on the command line: `kubernetes-version`. */
export function dashed(key: string): string {
  return key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

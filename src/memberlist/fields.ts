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
  /** The words for it in the description of a change. */
  readonly name: string;
  /** The description in the OpenAPI document. */
  readonly description: string | undefined;
  readonly listing: 'unlisted' | ([Value] extends [string] ? Listing : never);
}

/** The order is that of the OpenAPI document. */
export const FIELDS = {
  apiEndpoint: {
    type: 'url',
    name: 'API endpoint',
    listing: 'unlisted',
    description: "URL of the cluster's API server; empty if none is configured.",
  },
  apiPort: { type: 'port', name: 'auth port', listing: 'unlisted', description: "Port of the cluster's auth server." },
  authUrl: {
    type: 'url',
    name: 'sign-in server',
    listing: 'unlisted',
    description: "URL of the cluster's auth server; absent if none is configured.",
  },
  authPublicUrl: {
    type: 'url',
    name: 'public address of the sign-in server',
    listing: 'unlisted',
    description: 'URL at which the auth server has a public certificate, for browsers; absent if there is none.',
  },
  hasAuthServer: {
    type: 'flag',
    name: 'has a sign-in server',
    listing: 'unlisted',
    description: 'Only of an outbound member, which has no authUrl: whether it is configured with an auth server.',
  },
  labels: { type: 'labels', name: 'labels', listing: 'unlisted', description: undefined },
  annotations: {
    type: 'annotations',
    name: 'annotations',
    listing: 'unlisted',
    description: 'Links and notes from its configuration, each one line of any text; absent if there are none.',
  },
  certificateAuthority: {
    type: 'certificates',
    name: 'certificate authority',
    listing: 'unlisted',
    description: 'Certificates in PEM that clients need to verify the API server; absent if they need none.',
  },
  hasDuplicate: {
    type: 'flag',
    name: 'has a duplicate',
    listing: 'unlisted',
    description: 'True while another live agent has the same id and address.',
  },
  restartProblem: {
    type: 'text',
    name: 'problem of a restart',
    listing: 'unlisted',
    description: 'Why its agent would fail or be refused if it started with its files as they are now.',
  },
  lacksServiceCheck: {
    type: 'flag',
    name: 'lacks a check of its service',
    listing: 'unlisted',
    description: 'True if it has --service-url without --service-check-url, so that its service is never usable.',
  },
  overridesRefused: {
    type: 'flag',
    name: 'has invalid overrides',
    listing: 'unlisted',
    description: 'True while its agent refuses the file of --overrides-file.',
  },
  keepsState: {
    type: 'flag',
    name: 'keeps its state',
    listing: 'unlisted',
    description:
      'True while its agent keeps revocations, renewals and members in a Secret, where they outlast its pods.',
  },
  musterVersion: {
    type: 'text',
    name: 'version of Muster',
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
    name: 'version of Kubernetes',
    listing: {
      position: 1,
      filter: versionFilter('Kubernetes', '1.30'),
      label: 'Kubernetes',
      isProminent: true,
      isVersion: true,
    },
    description: 'gitVersion of its API server, such as v1.31.1; the last known one while that is down.',
  },
  tlsServerName: {
    type: 'text',
    name: 'TLS name of the API server',
    listing: 'unlisted',
    description: 'The name in the certificate of the API server; absent if it is the host of apiEndpoint.',
  },
  relaysGossip: {
    type: 'flag',
    name: 'relays gossip',
    listing: 'unlisted',
    description:
      'Whether the member relays gossip for outbound members; absent if it is outbound, has no certificate or is too old.',
  },
  relaysTunnels: {
    type: 'flag',
    name: 'relays tunnels',
    listing: 'unlisted',
    description: 'True if its auth server relays tunnels to outbound members.',
  },
  relays: {
    type: 'ids',
    name: 'relays',
    listing: 'unlisted',
    description: 'The relays that gossip with this outbound member and detect its failure.',
  },
  tunnelRelays: {
    type: 'ids',
    name: 'relays for tunnels',
    listing: 'unlisted',
    description: 'The relays to which the auth server of this outbound member has a control link.',
  },
  policy: {
    type: 'policy',
    name: 'policy',
    listing: 'unlisted',
    description: 'Which directives the member holds and enforces; absent if it has no policy.keys.',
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

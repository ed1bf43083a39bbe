import { MAX_ID_BYTES, millis, nodeId, PLAIN_NAME } from '../../base/brands.ts';
import { DNS_SUBDOMAIN, isServerName } from '../../base/metadata.ts';
import { DEFAULT_GOSSIP_CONFIG as GOSSIP } from '../../gossip/contract/config.ts';
import { CLUSTER_SETTINGS } from './cluster-settings.ts';
import { GOSSIP_SETTINGS } from './gossip-settings.ts';
import { HTTP_SETTINGS } from './http-settings.ts';
import { choice, duration, orNone, text, YES_NO } from './kind.ts';
import { NODE_IDS, PATH, POLICY_KEYS, SECRET_FILE } from './kinds.ts';
import { type SettingTable, withKeys } from './setting.ts';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;

const NAME_RULE = "letters, digits, '.', '_' or '-', beginning and ending with a letter or digit";
const MAX_MESH_BYTES = 63;

/** The DNS name of a member's pods. It may end in a dot, which avoids lookups in the resolver's search domains. */
const SIBLINGS_NAME = text('a DNS name without scheme or port, such as muster-agent-pods', (given) =>
  isServerName(given.replace(/\.$/, '')),
);

/** Every setting of the agent by its key in the file, in the order of the help. */
export const SETTINGS = {
  nodeId: {
    flag: '--node-id',
    kind: text(
      `1 to ${MAX_ID_BYTES} ${NAME_RULE}`,
      (given) => given.length <= MAX_ID_BYTES && PLAIN_NAME.test(given),
      nodeId,
    ),
    defaultText: (host) => ({ at: 'host name', text: host.hostname }),
    defaultWords: 'the host name',
    summary: 'Name of this member, unique in its mesh.',
    advice: 'Keep it the same across restarts, or the memberlist gains a second entry.',
  },
  mesh: {
    flag: '--mesh',
    kind: text(
      `1 to ${MAX_MESH_BYTES} ${NAME_RULE}`,
      (given) => given.length <= MAX_MESH_BYTES && PLAIN_NAME.test(given),
    ),
    defaultText: GOSSIP.mesh,
    summary: 'Name of the mesh. Agents of different meshes refuse each other.',
  },
  replicated: {
    flag: '--replicated',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether several pods run an agent with this id and advertised address, and count as one member.',
    advice: 'Use it in a Deployment. The member does not leave the mesh when a pod stops.',
  },
  siblings: {
    flag: '--siblings',
    placeholder: 'name',
    kind: orNone(SIBLINGS_NAME),
    summary: 'DNS name that resolves to all pods of this member, such as a headless Service.',
    advice:
      'Their agents then call each other on the port of --gossip-bind, even in an outbound cluster. Needs --replicated and certificates.',
  },
  rollingUpdate: {
    flag: '--rolling-update',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether the old and the new pod of an outbound cluster may overlap during a rolling update.',
    advice: 'A lasting overlap is reported as a duplicate id, unless --replicated is set. Needs --outbound.',
  },
  outbound: {
    flag: '--outbound',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether this cluster only dials out. It opens no gossip port, and others reach it through its relays.',
    advice: 'For a cluster behind NAT, a firewall or a proxy. Needs certificates and --join.',
  },
  relays: {
    flag: '--relay',
    variable: 'MUSTER_RELAYS',
    placeholder: 'id',
    kind: NODE_IDS,
    defaultText: '',
    defaultWords: 'all members that relay',
    summary: 'Members among which an outbound cluster chooses its two relays, comma-separated.',
    advice: 'Name at least two, so that one may fail. Needs --outbound.',
  },
  noRelay: {
    flag: '--no-relay',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether this cluster refuses to relay for outbound clusters.',
    advice: 'An agent never relays without certificates, or with --outbound or --replicated.',
  },
  ...GOSSIP_SETTINGS,
  ...HTTP_SETTINGS,
  ...CLUSTER_SETTINGS,
  'policy.keys': {
    flag: '--policy-key',
    variable: 'MUSTER_POLICY_KEYS',
    kind: POLICY_KEYS,
    defaultText: '',
    summary: 'Public keys whose policy, blocks and revocations this cluster obeys, comma-separated.',
    advice: '`muster invite` writes them. Removing a key discards everything it signed.',
    reloadable: ['agent', 'authServer'],
  },
  dataDir: {
    flag: '--data-dir',
    placeholder: 'directory',
    kind: PATH,
    defaultWords:
      'muster/MESH/ID in $XDG_STATE_HOME or ~/.local/state; none (memory only) without certificates, with --replicated or with a state Secret',
    summary: 'Directory where the agent saves its memberlist, so that it can rejoin without a bootstrap address.',
    advice: 'It also keeps the labels, endpoint and port that were changed over HTTP.',
  },
  stateSecret: {
    flag: '--state-secret',
    placeholder: 'name',
    kind: text(
      "the name of a Secret: up to 253 lower-case letters, digits, '-' or '.'",
      (given) => given.length <= 253 && DNS_SUBDOMAIN.test(given),
    ),
    summary: 'Kubernetes Secret in which revocations, renewals and the list of members outlast the pods.',
    advice: 'It must exist, and all pods of a member share it. Needs --state-token-file.',
  },
  stateTokenFile: {
    flag: '--state-token-file',
    kind: SECRET_FILE,
    summary:
      'Token of a service account that may get and update the state Secret, with ca.crt and namespace beside it.',
    advice: 'While the file does not exist, the agent runs without the Secret.',
  },
  overridesFile: {
    flag: '--overrides-file',
    kind: SECRET_FILE,
    summary:
      'YAML file whose labels, annotations and service settings replace those of --config. Reloaded when it changes.',
    advice: 'For a ConfigMap. It may be missing, and an invalid one never stops the agent.',
  },
  drainTimeout: {
    flag: '--drain-timeout',
    kind: duration(millis(SECOND), millis(10 * MINUTE)),
    defaultText: '25s',
    summary: 'How long the agent may take to leave, finish requests and stop after a signal.',
    advice:
      'Keep it 5s below the grace period, which is 30s in Kubernetes. In an outbound cluster with several pods, a stopping sign-in server keeps its tunnels open for this long.',
  },
  'log.level': {
    flag: '--log-level',
    kind: choice(['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']),
    defaultText: 'info',
    summary: 'Minimum severity of the messages that are logged.',
    advice: 'With debug, a failed start shows its stack trace. The audit log is written at every level but silent.',
    reloadable: ['agent', 'authServer'],
  },
  'log.format': {
    flag: '--log-format',
    kind: choice(['json', 'pretty']),
    defaultText: (host) => ({ at: 'log.format', text: host.terminal ? 'pretty' : 'json' }),
    defaultWords: 'json; pretty on a terminal',
    summary: 'Format of the log: json has one object per line, pretty is for reading in a terminal.',
  },
} satisfies SettingTable;

export type SettingKey = keyof typeof SETTINGS;

export const SETTING_LIST = withKeys(SETTINGS);

/** The path of the configuration file has a flag and a variable, but no key in the file. */
export const CONFIG_FILE = Object.freeze({
  flag: '--config',
  variable: 'MUSTER_CONFIG',
  placeholder: 'file',
  summary: 'YAML file with settings. Flags override the environment, and the environment overrides the file.',
});

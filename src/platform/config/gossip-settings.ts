import { millis } from '../../base/brands.ts';
import { formatDuration } from '../../base/duration.ts';
import { isIdentityTemplate, STANDARD_IDENTITY } from '../../base/node-identity.ts';
import { DEFAULT_GOSSIP_CONFIG as GOSSIP } from '../../gossip/contract/config.ts';
import { choice, duration, orNone, text, wholeNumber, YES_NO } from './kind.ts';
import { ADVERTISED, BIND, CERTIFICATES, PRIVATE_KEY, PROXY, TARGETS } from './kinds.ts';
import type { SettingTable } from './setting.ts';

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const MAX_IDENTITY = 256;

/** The settings of the gossip server and the protocol. */
export const GOSSIP_SETTINGS = {
  'gossip.bind': {
    flag: '--gossip-bind',
    kind: BIND,
    defaultText: '127.0.0.1:7946',
    summary: 'Address that the gossip server listens on. Port 0 means any free port.',
    advice:
      'Use 0.0.0.0:7946 or [::]:7946 (or just :7946) to accept connections from other machines, with certificates or --gossip-insecure.',
  },
  'gossip.advertise': {
    flag: '--gossip-advertise',
    kind: ADVERTISED,
    defaultWords: 'the bind address; with 0.0.0.0 or [::] the first routable address of the host',
    summary: 'Address at which other agents reach this agent. Port 0 means the port that it listens on.',
    advice: 'Set it behind NAT, or when the host has several networks.',
    reloadable: ['authServer'],
  },
  'gossip.proxy': {
    flag: '--gossip-proxy',
    kind: orNone(PROXY),
    summary: 'Proxy for all calls to other agents: HTTP with CONNECT, or SOCKS5. The proxy resolves their names.',
    advice:
      'If the URL contains a password, use the variable or the file. Variables such as http_proxy are ignored. With --outbound, the sign-in server uses this proxy too.',
  },
  'gossip.tls.cert': {
    flag: '--gossip-tls-cert',
    kind: CERTIFICATES,
    defaultWords: 'none (plaintext)',
    summary: 'Certificate of this agent for gossip, in PEM. Reloaded when it changes.',
    advice: 'Its only URI must be that of --gossip-tls-identity. `muster invite` issues it.',
    reloadable: ['agent'],
    issuedFor: ['nodeId', 'mesh'],
  },
  'gossip.tls.key': {
    flag: '--gossip-tls-key',
    kind: PRIVATE_KEY,
    summary: 'Private key of this certificate, in PEM.',
    reloadable: ['agent'],
    issuedFor: ['nodeId', 'mesh'],
  },
  'gossip.tls.ca': {
    flag: '--gossip-tls-ca',
    kind: CERTIFICATES,
    summary: 'Certificate authorities that issue the certificates of the mesh, in PEM.',
    advice: 'To replace a CA, first add the new one everywhere, then renew all certificates, then remove the old one.',
    reloadable: ['agent', 'authServer'],
    issuedFor: ['mesh'],
  },
  'gossip.tls.identity': {
    flag: '--gossip-tls-identity',
    placeholder: 'uri',
    kind: text(
      'a SPIFFE ID with {id} once in its path, such as spiffe://corp.example/cluster/{id}',
      (given) => given.length <= MAX_IDENTITY && isIdentityTemplate(given),
    ),
    defaultText: STANDARD_IDENTITY,
    summary: "URI in each agent's certificate, where {id} stands for its name and {mesh} for its mesh.",
    advice: 'Set it if your own CA issues the certificates. All agents of a mesh need the same value.',
  },
  'gossip.insecure': {
    flag: '--gossip-insecure',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether the gossip server accepts other machines without certificates.',
    advice: 'Everybody who can reach the port can then read and change the memberlist.',
  },
  'gossip.bootstrapPeers': {
    flag: '--join',
    placeholder: 'target',
    kind: TARGETS,
    defaultText: '',
    summary:
      'Bootstrap addresses: host (port 7946), host:port, dns://name:port or dns+srv://_service._proto.name, comma-separated.',
    advice: 'List three agents that rarely fail together. They need not be running yet, and may include this agent.',
    reloadable: ['agent'],
  },
  'gossip.schedule': {
    flag: '--gossip-schedule',
    placeholder: 'schedule',
    kind: choice(['adaptive', 'fixed']),
    defaultText: 'adaptive',
    summary: 'How the agent chooses whom to call. Agents with different schedules can share a mesh.',
    advice:
      'With fixed, it calls --gossip-factor random agents in every interval and always waits for the thresholds. With adaptive, it sends less and detects failures sooner.',
  },
  'gossip.factor': {
    flag: '--gossip-factor',
    kind: wholeNumber(1, 100),
    defaultText: String(GOSSIP.gossipFactor),
    summary: 'Number of agents to which this agent forwards each change, and which it asks to try a failing member.',
    advice: 'A higher factor spreads changes faster in a large mesh, and costs more traffic. Typical: 2 to 6.',
  },
  'gossip.interval': {
    flag: '--gossip-interval',
    kind: duration(millis(50), millis(5 * MINUTE)),
    defaultText: formatDuration(GOSSIP.gossipInterval),
    summary: 'How often the agent calls another agent to compare memberlists. Changes are sent without waiting for it.',
    advice:
      'A longer interval saves traffic and delays failure detection. Below 1s, the thresholds are reached sooner, but early detection (see --dead-threshold) gets no faster. Typical: 200ms to 10s.',
  },
  'gossip.rpcTimeout': {
    flag: '--rpc-timeout',
    kind: duration(millis(10), millis(5 * MINUTE)),
    defaultWords: 'nine tenths of the gossip interval',
    summary: 'How long a call to another agent may take before it counts as failed.',
    advice:
      'Keep it above the longest round trip and below the gossip interval. A distant agent that has accepted the connection gets three round trips, up to 2.7s.',
  },
  'gossip.stalenessThreshold': {
    flag: '--staleness-threshold',
    placeholder: 'cycles',
    kind: wholeNumber(1, 9_999),
    defaultText: String(GOSSIP.stalenessThreshold),
    summary: 'Gossip intervals in a row without a response before a member becomes SUSPECTED_DEAD.',
    advice: 'With the defaults, about 3 are enough if other agents confirm the failure. Typical: 3 to 20.',
  },
  'gossip.deadThreshold': {
    flag: '--dead-threshold',
    placeholder: 'cycles',
    kind: wholeNumber(2, 10_000),
    defaultText: String(GOSSIP.deadThreshold),
    summary: 'Gossip intervals in a row without a response before a member becomes DEAD.',
    advice:
      'Must exceed --staleness-threshold, and is typically twice as high. By default the thresholds rarely decide, because a failure that other agents confirm is detected early: after about 5.5 intervals, but at least 5.4s. To turn that off and tolerate longer outages, raise a threshold, or the gap between them, above its default.',
  },
  'gossip.deadRetention': {
    flag: '--dead-retention',
    kind: duration(millis(0), millis(365 * DAY)),
    defaultText: formatDuration(GOSSIP.deadRetention),
    summary: 'How long a member that was found dead stays in the memberlist.',
    advice: 'Keep it long enough for someone to notice. `muster forget` removes a member at once.',
  },
  'gossip.leftRetention': {
    flag: '--left-retention',
    kind: duration(millis(0), millis(365 * DAY)),
    defaultText: formatDuration(GOSSIP.leftRetention),
    summary: 'How long a member whose agent was shut down stays in the memberlist.',
    advice: '`muster leave` removes the member at once.',
  },
  'gossip.reflection': {
    flag: '--gossip-reflection',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether the gossip server offers gRPC server reflection, for tools such as grpcurl.',
  },
} satisfies SettingTable;

import type { Level, Logger } from 'pino';
import type { Millis, NodeId } from '../../base/brands.ts';
import { unreachable } from '../../base/invariant.ts';
import type { GossipEvent } from '../../gossip/contract/event.ts';
import type { FieldChange } from '../../memberlist/events/field-changes.ts';
import {
  type Account,
  accountFor,
  type FirstServerChange,
  isMereRenewal,
  kindOf,
  type OutageEntry,
} from '../../memberlist/events/journal.ts';
import { LineLimiter, logAdmitted } from '../../platform/observability/line-limiter.ts';

/** The `code` field in the log line of each gossip event. Stable, since alerts and searches rely on it. */
export const GOSSIP_LOG_CODES = {
  memberChanged: 'MEMBER_CHANGED',
  handshakeFinished: 'HANDSHAKE_FINISHED',
  handshakeFailed: 'HANDSHAKE_FAILED',
  probed: 'PROBED',
  probeServed: 'PROBE_SERVED',
  reachabilityChanged: 'REACHABILITY_CHANGED',
  proofChanged: 'PROOF_CHANGED',
  broadcastSent: 'BROADCAST_SENT',
  forgotten: 'FORGOTTEN',
  accused: 'ACCUSED',
  refuted: 'REFUTED',
  isolated: 'ISOLATED',
  reconnected: 'RECONNECTED',
  lateCycle: 'LATE_CYCLE',
  duplicateId: 'DUPLICATE_ID',
  replicasDisagree: 'REPLICAS_DISAGREE',
  wrongPeer: 'WRONG_PEER',
  clockAhead: 'CLOCK_AHEAD',
  messageRefused: 'MESSAGE_REFUSED',
  recordRefused: 'RECORD_REFUSED',
  joined: 'JOINED',
  joinFailed: 'JOIN_FAILED',
  relaysChanged: 'RELAYS_CHANGED',
  leaving: 'LEAVING',
} as const satisfies Record<GossipEvent['kind'], string>;

/** Longest text from a peer in a log line: the length of an id. */
const MAX_TEXT = 253;
/** The most changed fields that one log line lists. A member may replace 64 labels at once. */
const MAX_CHANGES = 16;

/**
 * The events whose log lines are limited only in total, and not for each peer, because every line reports a different
 * change.
 */
const MEMBER_EVENTS: ReadonlySet<GossipEvent['kind']> = new Set([
  'memberChanged',
  'reachabilityChanged',
  'proofChanged',
  'duplicateId',
  'relaysChanged',
]);

type Line = readonly [level: Level, message: string, fields: object];

/**
 * Writes gossip events to the log. Each event is one line with a constant message and the details in fields.
 *
 * A line that a peer can cause at will is written once a minute for each peer and reason, and changes of member states
 * at most a thousand times a minute. The next line has the number of suppressed lines in `suppressed`. Text from peers
 * is only in fields, where pino escapes it, and never in the message.
 *
 * @param monotonic the monotonic clock
 * @param causesOf why the addresses of a bootstrap target have failed
 * @param lastErrorOf why this node does not reach a member
 */
export function createEventLog(
  logger: Logger,
  monotonic: () => Millis,
  causesOf?: (target: string) => readonly string[],
  lastErrorOf?: (id: NodeId) => string | undefined,
): (event: GossipEvent, changes?: readonly FieldChange[], account?: Account) => void {
  const limiter = new LineLimiter(monotonic);
  const cause = (id: NodeId): object => {
    const lastError = lastErrorOf?.(id);
    return lastError === undefined ? {} : { lastError };
  };

  function lineOf(event: GossipEvent, changes: readonly FieldChange[], account: Account): Line {
    switch (event.kind) {
      case 'memberChanged': {
        const { id, address, from, to, left, version } = event;
        const why = event.isOrphan === true ? { reason: 'relays_down' } : cause(id);
        const fields = { member: shown(id), address: shown(address), from, to, left, version, ...why };
        const changed = changes.length === 0 ? {} : { changes: changes.slice(0, MAX_CHANGES).map(shownChange) };
        const level = isMereRenewal(event) && changes.length === 0 ? 'debug' : 'info';
        const told = accountFor(kindOf(event, changes.length > 0), changes, account);
        return [level, memberChange(event, told, changes), { ...fields, ...told, ...changed }];
      }
      case 'handshakeFinished':
        return ['trace', 'handshake finished', { side: event.side, tookMs: event.took }];
      case 'handshakeFailed': {
        const { peer, address, reason } = event;
        const named = peer === undefined ? {} : { peer: shown(peer) };
        return ['debug', 'handshake failed', { ...named, address: shown(address), reason }];
      }
      case 'probed':
        return ['debug', 'an indirect probe has ended', { member: shown(event.id), result: event.result }];
      case 'probeServed':
        return ['trace', 'served an indirect probe', { reached: event.reached }];
      case 'reachabilityChanged': {
        const { id, reachability } = event;
        const message = `contact with a member is ${reachability === 'direct' ? 'direct again' : 'now only indirect'}`;
        return ['info', message, { member: shown(id), reachability, ...cause(id) }];
      }
      case 'proofChanged':
        return ['info', 'the CA of a member changed', { member: shown(event.id), verified: event.verified }];
      case 'broadcastSent':
        return ['trace', 'sent a broadcast', { peers: event.peers, records: event.records }];
      case 'forgotten':
        return ['info', 'an operator removed a dead member', { member: shown(event.id) }];
      case 'accused': {
        const { id, state, failures } = event;
        return [
          'warn',
          'told the mesh that a member is not responding',
          { member: shown(id), state, failures, ...cause(id) },
        ];
      }
      case 'refuted':
        return ['info', 'corrected outdated information about this agent', { version: event.version, of: event.of }];
      case 'isolated':
        return ['warn', 'lost contact with all other agents', { cycles: event.cycles }];
      case 'reconnected':
        return ['info', 'back in contact with the mesh', { afterCycles: event.after }];
      case 'lateCycle':
        return ['warn', 'gossip ran late, because this agent was paused or short of CPU', { lateMs: event.late }];
      case 'duplicateId': {
        const addresses = event.addresses.map(shown);
        return ['error', 'two running agents have the same --node-id', { member: shown(event.id), addresses }];
      }
      case 'replicasDisagree':
        return ['warn', 'the pods of this member have different settings', { settings: event.settings }];
      case 'wrongPeer': {
        const [member, address, answeredBy] = [event.id, event.address, event.answeredBy].map(shown);
        const message =
          'another agent responds at the address of a member: check which configuration file its host has, and the route of a load balancer';
        return ['warn', message, { member, address, answeredBy }];
      }
      case 'clockAhead':
        return [
          'warn',
          'another agent refuses updates from this one, because their clocks differ',
          { of: shown(event.of) },
        ];
      case 'messageRefused': {
        const { source, reason, detail } = event;
        return ['warn', 'refused a message', { source: shown(source), reason, detail: shown(detail) }];
      }
      case 'recordRefused': {
        const { source, reason, id } = event;
        return ['warn', 'refused an update about a member', { source: shown(source), reason, member: shown(id) }];
      }
      case 'joined':
        return [
          'info',
          'connected to the mesh through a bootstrap address',
          { target: shown(event.target), peer: shown(event.peer) },
        ];
      case 'joinFailed': {
        const fields = { target: shown(event.target), attempts: event.attempts, causes: causesOf?.(event.target) };
        return ['warn', 'cannot reach an agent at a bootstrap address', fields];
      }
      case 'relaysChanged':
        return ['info', 'the relays of this outbound cluster changed', { relays: event.relays.map(shown) }];
      case 'leaving':
        return ['info', 'leaving the mesh', {}];
      default:
        return unreachable(event);
    }
  }

  return (event, changes = [], account = {}) => {
    const [level, message, fields] = lineOf(event, changes, account);
    const code = GOSSIP_LOG_CODES[event.kind];
    logAdmitted(logger, level, admit(limiter, event, changes), { code, ...fields }, message);
  };
}

const OUTAGE_LINES = {
  outageBegan: { code: 'OUTAGE_BEGAN', message: 'an outage of a member has begun' },
  outageEnded: { code: 'OUTAGE_ENDED', message: 'an outage of a member has ended' },
  unreachable: { code: 'UNREACHABLE_BEGAN', message: 'a member calls this agent, but cannot be reached' },
  unreachableEnded: { code: 'UNREACHABLE_ENDED', message: 'a member is no longer unreachable' },
} as const satisfies Record<OutageEntry['kind'], { code: string; message: string }>;

/**
 * Returns a function that logs the outage entries of members. The entries of each member are already limited, but an
 * attacker may invent members, so the total number of lines is limited too.
 */
export function createOutageLog(logger: Logger, monotonic: () => Millis): (entry: OutageEntry) => void {
  const limiter = new LineLimiter(monotonic);
  return ({ kind, id, end, ...others }) => {
    const fields = { ...others, ...(end !== undefined && { end: new Date(end).toISOString() }) };
    const { code, message } = OUTAGE_LINES[kind];
    const level = fields.seconds === undefined && (fields.outage ?? 'failure') === 'failure' ? 'warn' : 'info';
    logAdmitted(logger, level, limiter.admitEach(code), { code, member: shown(id), ...fields }, message);
  };
}

/** Logs a change of the first server. Their number is limited already. */
export function logFirstServer(logger: Logger, { server, previous, end, ...others }: FirstServerChange): void {
  const fields = {
    code: 'FIRST_SERVER_CHANGED',
    member: shown(server ?? previous ?? ''),
    ...(server !== undefined && { server: shown(server) }),
    ...(previous !== undefined && { previous: shown(previous) }),
    ...others,
    ...(end !== undefined && { end: new Date(end).toISOString() }),
  };
  logger.info(fields, 'the server that clients get first has changed');
}

/**
 * Applies the rate limit of an event, if it has one. Returns the number of lines that were suppressed before this one,
 * or undefined if this line must be suppressed.
 */
function admit(limiter: LineLimiter, event: GossipEvent, changes: readonly FieldChange[]): number | undefined {
  const { kind } = event;
  const code = GOSSIP_LOG_CODES[kind];
  // Changes of members are rate-limited too, because a member may publish any number of versions, and an attacker may
  // invent members.
  if (kind === 'memberChanged' && event.from === event.to) return admitVersion(limiter, event.id, changes);
  if (MEMBER_EVENTS.has(kind)) return limiter.admitEach(code);
  if (kind === 'refuted' || kind === 'clockAhead') return limiter.admit(code, [shown(event.of)]);
  if (kind === 'wrongPeer') return limiter.admit(code, [event.id, event.answeredBy]);
  if (kind === 'joinFailed') return limiter.admit(code, [shown(event.target)]);
  if (kind === 'messageRefused' || kind === 'recordRefused')
    return limiter.admit(code, [shown(event.source), event.reason]);
  return 0;
}

function memberChange(
  event: Extract<GossipEvent, { kind: 'memberChanged' }>,
  { unjudged }: Account,
  changes: readonly FieldChange[],
): string {
  if (event.to === undefined) return 'member removed';
  if (event.from === undefined) return 'member appeared';
  if (event.isOrphan === true) return 'member changed: no relay leads to it';
  if (unjudged === true) return 'member changed: it is out of contact';
  const hadLeft = event.from === event.to && changes.some(({ field }) => field === 'serviceMaintenance');
  return event.left && !hadLeft ? 'member left' : 'member changed';
}

/**
 * Applies the rate limit for a new version of a member whose state is unchanged. Each status of its API server, auth
 * server or service has a separate limit, so that the line for a new label cannot suppress a failure, nor a failure the
 * recovery.
 */
function admitVersion(limiter: LineLimiter, id: NodeId, changes: readonly FieldChange[]): number | undefined {
  // The journal already limits how often a member's maintenance can change, and each change is news.
  if (changes.some(({ field }) => field === 'serviceMaintenance')) return limiter.admitEach('MEMBER_CHANGED');
  const statuses = changes.filter(
    ({ field }) => field === 'apiServer' || field === 'authServer' || field === 'service',
  );
  if (statuses.length > 0) return limiter.admit('status', [id, ...statuses.map(({ field, to }) => `${field} ${to}`)]);
  return limiter.admit('version', [id, changes[0]?.field ?? '']);
}

function shownChange({ from, to, ...named }: FieldChange): object {
  return { ...named, from: from && shown(from), to: to && shown(to) };
}

/** Limits the length of a text from a peer. */
function shown(text: string): string {
  return text.length <= MAX_TEXT ? text : `${text.slice(0, MAX_TEXT)}…`;
}

import type { Level, Logger } from 'pino';
import type { Millis, NodeId } from '../base/brands.ts';
import { unreachable } from '../base/invariant.ts';
import type { GossipEvent } from '../gossip/event.ts';
import type { FieldChange } from './field-changes.ts';
import { LineLimiter } from './line-limiter.ts';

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
/** Changed fields in one line. A member may replace 64 labels at once. */
const MAX_CHANGES = 16;

/**
 * Writes gossip events to the log. Each event is one line with a constant message and the details in fields.
 *
 * A line that a peer can cause at will is written once a minute for each peer and reason, and changes of member states at most a thousand
 * times a minute. The next line has the number of suppressed lines in `suppressed`. Text from peers is only in fields, where pino escapes
 * it, and never in the message.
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
): (event: GossipEvent, changes?: readonly FieldChange[]) => void {
  const limiter = new LineLimiter(monotonic);
  const cause = (id: NodeId): object => {
    const lastError = lastErrorOf?.(id);
    return lastError === undefined ? {} : { lastError };
  };

  return (event, changes = []) => {
    const code = GOSSIP_LOG_CODES[event.kind];
    /** @param suppressed result of the limiter */
    const write = (level: Level, suppressed: number | undefined, fields: object, message: string): void => {
      if (suppressed !== undefined) logger[level]({ code, ...fields, ...(suppressed > 0 && { suppressed }) }, message);
    };
    /** Warns once a minute for each value of `about`. */
    const warnSometimes = (about: readonly string[], fields: object, message: string): void =>
      write('warn', limiter.admit(code, about), fields, message);

    switch (event.kind) {
      case 'memberChanged': {
        const { id, address, from, to, left, version } = event;
        // A member may publish any number of versions, and an attacker may invent members.
        const suppressed = from === to ? admitVersion(limiter, id, changes) : limiter.admitEach(code);
        const why = event.isOrphan === true ? { reason: 'relays_down' } : cause(id);
        const fields = { member: shown(id), address: shown(address), from, to, left, version, ...why };
        const changed = changes.length === 0 ? {} : { changes: changes.slice(0, MAX_CHANGES).map(shownChange) };
        const level = event.isRoutine === true && changes.length === 0 ? 'debug' : 'info';
        write(level, suppressed, { ...fields, ...changed }, memberChange(event));
        break;
      }
      case 'handshakeFinished':
        logger.trace({ code, side: event.side, tookMs: event.took }, 'handshake finished');
        break;
      case 'handshakeFailed': {
        const { peer, address, reason } = event;
        const named = peer === undefined ? {} : { peer: shown(peer) };
        logger.debug({ code, ...named, address: shown(address), reason }, 'handshake failed');
        break;
      }
      case 'probed':
        logger.debug({ code, member: shown(event.id), result: event.result }, 'an indirect probe has ended');
        break;
      case 'probeServed':
        logger.trace({ code, reached: event.reached }, 'served an indirect probe');
        break;
      case 'reachabilityChanged': {
        const { id, reachability } = event;
        write(
          'info',
          limiter.admitEach(code),
          { member: shown(id), reachability, ...cause(id) },
          'the reachability of a member changed',
        );
        break;
      }
      case 'proofChanged': {
        const { id, verified } = event;
        write('info', limiter.admitEach(code), { member: shown(id), verified }, 'the CA of a member changed');
        break;
      }
      case 'broadcastSent':
        logger.trace({ code, peers: event.peers, records: event.records }, 'sent a broadcast');
        break;
      case 'forgotten':
        logger.info({ code, member: shown(event.id) }, 'an operator removed a dead member');
        break;
      case 'accused': {
        const { id, state, failures } = event;
        logger.warn(
          { code, member: shown(id), state, failures, ...cause(id) },
          'reported a member that does not answer',
        );
        break;
      }
      case 'refuted': {
        const { version, of } = event;
        write('info', limiter.admit(code, [of]), { version, of }, 'refuted a report about this node');
        break;
      }
      case 'isolated':
        logger.warn({ code, cycles: event.cycles }, 'isolated: no other node has sent anything');
        break;
      case 'reconnected':
        logger.info({ code, afterCycles: event.after }, 'reconnected');
        break;
      case 'lateCycle':
        logger.warn({ code, lateMs: event.late }, 'a gossip cycle began late');
        break;
      case 'duplicateId': {
        const addresses = event.addresses.map(shown);
        write(
          'error',
          limiter.admitEach(code),
          { member: shown(event.id), addresses },
          'two live nodes have the same id',
        );
        break;
      }
      case 'replicasDisagree':
        logger.warn({ code, settings: event.settings }, 'the replicas of this member have different settings');
        break;
      case 'wrongPeer': {
        const [member, address, answeredBy] = [event.id, event.address, event.answeredBy].map(shown);
        warnSometimes(
          [event.id, event.answeredBy],
          { member, address, answeredBy },
          'another node answers at the address of a member: check which configuration file its host has, and the route of a load balancer',
        );
        break;
      }
      case 'clockAhead': {
        const of = shown(event.of);
        warnSometimes([of], { of }, 'a peer refuses the record of this node: the clocks differ');
        break;
      }
      case 'messageRefused': {
        const source = shown(event.source);
        const fields = { source, reason: event.reason, detail: shown(event.detail) };
        warnSometimes([source, event.reason], fields, 'refused a message');
        break;
      }
      case 'recordRefused': {
        const source = shown(event.source);
        const fields = { source, reason: event.reason, member: shown(event.id) };
        warnSometimes([source, event.reason], fields, 'refused a record');
        break;
      }
      case 'joined':
        logger.info(
          { code, target: shown(event.target), peer: shown(event.peer) },
          'joined through a bootstrap target',
        );
        break;
      case 'joinFailed': {
        const target = shown(event.target);
        const fields = { target, attempts: event.attempts, causes: causesOf?.(event.target) };
        warnSometimes([target], fields, 'no live node answered at a bootstrap target');
        break;
      }
      case 'relaysChanged': {
        const relays = event.relays.map(shown);
        write('info', limiter.admitEach(code), { relays }, 'this outbound member has other relays');
        break;
      }
      case 'leaving':
        logger.info({ code }, 'leaving the mesh');
        break;
      default:
        unreachable(event);
    }
  };
}

function memberChange(event: Extract<GossipEvent, { kind: 'memberChanged' }>): string {
  if (event.to === undefined) return 'member removed';
  if (event.from === undefined) return 'member appeared';
  if (event.isOrphan === true) return 'member changed: no relay leads to it';
  return event.left ? 'member left' : 'member changed';
}

/** A new status has a limit of its own, so that a new label hides no failure, and a failure no recovery. */
function admitVersion(limiter: LineLimiter, id: NodeId, changes: readonly FieldChange[]): number | undefined {
  const statuses = changes.filter(({ field }) => field === 'apiServer' || field === 'authServer');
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

/** Words the agent's log lines about members for people, as in `us is DEAD (connection refused)`. */
import type { LogFields, LogWording, LogWords } from '../../platform/observability/pretty-log.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { type ChangeDescription, describeChange, type ReportedChange, type ReportedField } from './change-text.ts';
import { kindOf, kindOfState, type StateChange } from './journal.ts';
import { Narrator, timeOfEvent } from './narrator.ts';

type MemberFields = LogFields &
  StateChange & {
    member: string;
    address: string;
    lastError?: string;
    end?: string;
    changes?: readonly ReportedField[];
  };

const OUTAGE_KINDS: ReadonlyMap<unknown, string> = new Map([
  ['OUTAGE_BEGAN', 'outageBegan'],
  ['OUTAGE_ENDED', 'outageEnded'],
]);

const TONES: Readonly<Record<ChangeDescription['icon'], NonNullable<LogWords['tone']>>> = {
  dead: 'error',
  suspected: 'warn',
  unknown: 'warn',
  healthy: 'info',
  left: 'info',
  note: 'info',
};

/**
 * Returns the wording of an agent's log.
 *
 * @param scheme the scheme of the agent's page
 * @param isTerminal whether the log goes to a terminal, where lines that only repeat a known trouble are dropped
 */
export function agentWording(scheme: 'http' | 'https', isTerminal: boolean): LogWording {
  const narrator = isTerminal ? new Narrator() : undefined;
  return (code, fields, time) => changeWords(code, fields, time, narrator) ?? ownWords(code, fields, scheme);
}

function changeWords(
  code: unknown,
  fields: LogFields,
  time: string,
  narrator: Narrator | undefined,
): ReturnType<LogWording> {
  const { member: id, reason, suppressed, changes = [], ...rest } = fields as MemberFields;
  const ownKind = code === 'FIRST_SERVER_CHANGED' ? 'firstServer' : narrator && OUTAGE_KINDS.get(code);
  if (code !== 'MEMBER_CHANGED' && ownKind === undefined) return undefined;
  const kind = ownKind ?? kindOf(rest, changes.length > 0) ?? kindOfState(rest);
  const change: ReportedChange = { ...rest, id, kind, changes, orphaned: reason === 'relays_down' };
  const description = narrator === undefined ? describeChange(change) : narrator.tell(change);
  if (description === undefined) return 'said';
  const at = timeOfEvent({ at: time, end: rest.end });
  return { text: description.line, others: { suppressed }, tone: TONES[description.icon], at };
}

function ownWords(code: unknown, fields: LogFields, scheme: string): LogWords | undefined {
  if (code === 'ACCUSED') {
    return { text: `told the mesh that ${String(fields['member'])} is ${String(fields['state'])}`, others: {} };
  }
  const { nodeId, mesh: _mesh, gossipAddress, httpAddress, ...others } = fields;
  if (code !== 'READY' || typeof gossipAddress !== 'string') return undefined;
  const gossip = isOutboundAddress(gossipAddress) ? 'through relays' : `on ${gossipAddress}`;
  return { text: `${String(nodeId)} is ready: gossip ${gossip}, page at ${scheme}://${String(httpAddress)}`, others };
}

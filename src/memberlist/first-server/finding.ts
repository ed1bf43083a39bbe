/** Decides what the history records of the first server in `/services`, and words why it is first. */
import type { NodeId } from '../../base/brands.ts';
import { preferText } from '../../base/preference.ts';
import { visible } from '../../base/text.ts';
import { type Condition, UNCONFIRMED } from '../outages/timeline.ts';
import { PLACES } from '../services/place.ts';
import type { Row } from '../services/row.ts';
import { rankOf, type ServiceQuery, type UsableService } from '../services/usable-services.ts';
import { isWorking } from '../verdict/listing.ts';
import { textOrder } from '../verdict/order.ts';
import { hasCheckedService } from '../verdict/service.ts';

/** The most members whose trouble one cause names, and the most characters for each. A cause has at most 1,024. */
const MAX_NAMED = 3;
const MAX_TROUBLE_LENGTH = 300;

const NEVER_WORKED = "the fallback's own URL had never worked from here";
const NO_LIST: Condition = { kind: 'unobserved', cause: 'this agent gave clients no list' };

/** The list of a client that states no selector and no order. */
export interface DefaultList {
  readonly ownId: string;
  readonly rows: ReadonlyMap<NodeId, Row>;
  /** Whether readers get a list. */
  readonly isServing: boolean;
  readonly prefer: ServiceQuery['prefer'];
  /** Returns the entries of `/services`, and does not count as a read. */
  readonly orderOf: (query: ServiceQuery) => readonly UsableService[];
}

/** Why a member does not lead. `state` follows its name, and `over` says that this has ended. */
interface Trouble {
  readonly id: NodeId;
  readonly state: string;
  readonly detail?: string | undefined;
  readonly over: string;
  /** Whether this is only the short wait that ends most other troubles. */
  readonly isVague?: boolean;
}

/** What was found at one moment. The next finding needs it to say what has changed. */
export interface Finding {
  /** It is undefined in a mesh without servers. */
  readonly condition: Condition | undefined;
  readonly order: string;
  /** The members that have a server. */
  readonly candidates: ReadonlySet<NodeId>;
  /** The member that would lead if all worked, and what to say once its trouble is over. */
  readonly favourite?: { readonly id: NodeId; readonly over?: string | undefined } | undefined;
}

/** @param outageOf returns a member's ongoing outage, so that both parts of the history give the same cause */
export function findFirstServer(
  list: DefaultList,
  before: Finding | undefined,
  outageOf: (id: NodeId) => Condition | undefined,
): Finding {
  const { ownId, rows, prefer } = list;
  const order = preferText(prefer);
  const servers = [...rows.values()].filter(({ record, place }) => place !== 'out' || hasCheckedService(record));
  const candidates = new Set(servers.map(({ record }) => record.id));
  if (!list.isServing) return { condition: NO_LIST, order, candidates };
  if (servers.length === 0) return { condition: undefined, order, candidates };

  const server = list.orderOf({ selector: [], prefer })[0]?.id;
  const first = server && rows.get(server);
  const own = { id: ownId, labels: rows.get(ownId as NodeId)?.record.decoded.labels ?? {} };
  const rank = ({ record: { id, decoded } }: Row): string => rankOf({ id, labels: decoded.labels }, own, prefer);
  const works = first !== undefined && isWorking(PLACES[first.place].listing);
  const limit = first && rank(first);
  // These members would lead if they could. The first server is one of them if it fails itself.
  const ahead = servers
    .map((row) => ({ row, rank: rank(row) }))
    .filter((each) => limit === undefined || each.rank < limit || (each.row === first && !works))
    .toSorted((a, b) => textOrder(a.rank, b.rank));
  const troubles = ahead.slice(0, MAX_NAMED).map(({ row }) => troubleOf(row, outageOf(row.record.id)));

  if (server !== undefined && ahead.length === 0) {
    const change = before && changeSince(before, server, order, candidates);
    const cause = change ?? (order === '' ? 'no order was set' : `it was first by the order ${order}`);
    const condition = { kind: 'preferred', server, cause: clipped(cause), vagueness: change ? 0 : 1 } as const;
    return { condition, order, candidates, favourite: { id: server } };
  }
  const texts = troubles.map(({ id, state, detail }) => clipped(`${id} ${state}${detail ? `: ${detail}` : ''}`));
  // Otherwise the time of a mistyped standby would later read as a successful failover.
  const caveats = first?.marks?.neverWorked === true ? [NEVER_WORKED] : [];
  const condition = {
    kind: server === undefined ? 'none' : works ? 'fallback' : 'failing',
    server,
    cause: [...texts, ...(ahead.length > MAX_NAMED ? ['others were out too'] : []), ...caveats].join('; '),
    reason: [...troubles.map(({ id, state }) => clipped(`${id} ${state}`)), ...caveats].join(),
    vagueness: troubles.some(({ isVague }) => isVague) && troubles.length === 1 ? 1 : 0,
  } as const;
  const [favourite] = troubles;
  const isWaiting = favourite?.isVague === true && before?.favourite?.id === favourite.id;
  const over = (isWaiting ? before?.favourite?.over : undefined) ?? favourite?.over;
  return { condition, order, candidates, favourite: favourite && { id: favourite.id, over } };
}

/** Says what has made the preferred server first, unless it was so before, or this agent has not seen the change. */
function changeSince(before: Finding, id: NodeId, order: string, candidates: ReadonlySet<NodeId>): string | undefined {
  const { favourite } = before;
  if (favourite === undefined) return undefined;
  if (favourite.id === id) return favourite.over;
  if (order !== before.order) return order === '' ? 'the order was removed' : `the order changed to ${order}`;
  if (!before.candidates.has(id)) return 'its server was added';
  return candidates.has(favourite.id) ? 'the labels changed' : `the server of ${favourite.id} was removed`;
}

function troubleOf({ record: { id }, place, condition, cause, hold }: Row, outage: Condition | undefined): Trouble {
  if (PLACES[place].listing === 'heldBack')
    return { id, state: 'was held back after a repeated failure', over: 'its hold ended' };
  if (condition?.kind === 'maintenance')
    return { id, state: 'was in maintenance', detail: condition.cause, over: 'its maintenance ended' };
  if (condition?.kind === 'stopped') return { id, state: 'was stopped', over: 'it was back' };
  if (condition?.kind === 'failure') {
    const detail = [outage?.cause, cause].find((each) => each !== undefined && each !== UNCONFIRMED);
    const isVague = detail === undefined && hold.state === 'starting';
    return { id, state: 'failed', detail: detail ?? UNCONFIRMED, over: 'it worked again', isVague };
  }
  if (isWorking(PLACES[place].listing))
    return { id, state: 'was not yet confirmed to work', over: 'it worked again', isVague: true };
  return { id, state: 'was not usable from here', detail: condition?.cause, over: 'it became usable' };
}

/** Makes a text with the names and reasons of peers fit for the stored history. */
function clipped(text: string): string {
  const line = visible(text);
  return line.length > MAX_TROUBLE_LENGTH ? `${line.slice(0, MAX_TROUBLE_LENGTH - 1).toWellFormed()}…` : line;
}

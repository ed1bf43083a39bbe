/**
 * Condenses the events of a member for people. Gossip, the member's checks and the outage history each report the same
 * crash or stop, and scripts get all of those events. People get a line when the member's category changes, and one
 * when the trouble ends. A line depends only on the events before it, so it never changes.
 */

import type { Category } from '../verdict/verdict.ts';
import {
  type ChangeDescription,
  describeChange,
  NO_POLICY,
  type ReportedChange,
  type ReportedField,
} from './change-text.ts';

/** A trouble is a category in which a member is out of use or in doubt. */
type Trouble = Exclude<Category, 'HEALTHY' | 'WARNING'>;

/** `begins` has the words for the line, and `outage` is the matching kind in the outage history. */
const TROUBLES = {
  SUSPECTED: { icon: 'suspected', begins: 'is suspected', outage: undefined },
  UNKNOWN: { icon: 'unknown', begins: 'is out of contact', outage: undefined },
  UNUSABLE: { icon: 'dead', begins: 'is unusable', outage: 'failure' },
  DEGRADED: { icon: 'dead', begins: 'is degraded', outage: 'failure' },
  FAILED: { icon: 'dead', begins: 'has failed', outage: 'failure' },
  STOPPED: { icon: 'left', begins: 'has stopped', outage: 'stopped' },
  MAINTENANCE: { icon: 'left', begins: 'is in maintenance', outage: 'maintenance' },
} as const satisfies Record<Trouble, unknown>;

const TROUBLE_OF_KIND: ReadonlyMap<string | undefined, Trouble> = new Map([
  ['suspected', 'SUSPECTED'],
  ['died', 'FAILED'],
  ['left', 'STOPPED'],
]);
const TROUBLE_OF_OUTAGE: ReadonlyMap<string | undefined, Trouble> = new Map([
  ['failure', 'UNUSABLE'],
  ['stopped', 'STOPPED'],
  ['maintenance', 'MAINTENANCE'],
]);
/** The words for the end of a planned outage. A failure may pass through several categories, so its end names none. */
const PLANNED_ENDS: ReadonlyMap<string | undefined, string> = new Map([
  ['stopped', 'was stopped'],
  ['maintenance', 'was in maintenance'],
]);

/** How many checksums of signed changes a narrator remembers. Only a few spread through a mesh at one time. */
const MAX_CHECKSUMS = 16;

/** What has been reported so far about a member's current trouble, such as a failure or a maintenance. */
interface Story {
  trouble?: Trouble | undefined;
  /**
   * Whether the outage history has reported the start of an outage. If so, the line for the recovery waits for the
   * history's end event, which has the duration.
   */
  awaitsEnd?: boolean;
  /** The reason that was reported last, while the trouble is a maintenance. */
  reason?: string | undefined;
}

/**
 * Turns the events of one agent into lines for people, and drops events that repeat a known trouble. It must get the
 * events in order.
 */
export class Narrator {
  readonly #stories = new Map<string, Story>();
  /** The latest checksums of signed changes that have had a line, each with the name of its field. */
  #checksums: readonly string[] = [];

  /** Returns the line for an event, or undefined if the event says nothing new. */
  tell(event: ReportedChange): ChangeDescription | undefined {
    const story = this.#stories.get(event.id) ?? {};
    const changes = event.changes.filter((change) => !this.#repeatsSignedChange(change));
    if (event.kind === 'changed' && changes.length === 0 && event.changes.length > 0) return undefined;
    const line = lineOf({ ...event, changes }, story);
    const isOver = event.kind === 'removed' || (story.trouble === undefined && story.awaitsEnd !== true);
    if (isOver) this.#stories.delete(event.id);
    else this.#stories.set(event.id, story);
    return line;
  }

  /** Every member reports each change that an administrator has signed, such as a removal. Only the first is news. */
  #repeatsSignedChange({ field, to = '' }: ReportedField): boolean {
    if (field !== 'policyHeld' && field !== 'policyEnforced') return false;
    const checksum = `${field} ${to}`;
    if (this.#checksums.includes(checksum)) return true;
    // A member that has lost the signed changes gets a line when it has them again.
    this.#checksums = NO_POLICY.test(to) ? [] : [...this.#checksums, checksum].slice(-MAX_CHECKSUMS);
    return false;
  }
}

/** An event with its time and, if it reports the end of an outage, the earlier time of that end. */
type TimedChange = ReportedChange & { readonly at: string | number; readonly end?: string | number | undefined };

export interface NarratedLine<Event> {
  readonly event: Event;
  /** When it happened, in milliseconds of the wall clock. */
  readonly at: number;
  readonly description: ChangeDescription;
}

/** Narrates a list of events, oldest first. The end of an outage is reported late, so its line moves to its time. */
export function narrate<Event extends TimedChange>(
  events: readonly Event[],
  narrator = new Narrator(),
): readonly NarratedLine<Event>[] {
  const lines: NarratedLine<Event>[] = [];
  for (const event of events) {
    const description = narrator.tell(event);
    if (description === undefined) continue;
    const at = timeOfEvent(event).getTime();
    // The lines of one member keep their order, even if the clock was set back between them.
    const precedes = (line: NarratedLine<Event>): boolean =>
      event.end === undefined || line.at <= at || line.event.id === event.id;
    lines.splice(lines.findLastIndex(precedes) + 1, 0, { event, at, description });
  }
  return lines;
}

/** Returns the one time that all views show for an event. */
export function timeOfEvent({ at, end }: Pick<TimedChange, 'at' | 'end'>): Date {
  return new Date(end ?? at);
}

function lineOf(event: ReportedChange, story: Story): ChangeDescription | undefined {
  if (event.kind === 'firstServer') return describeChange(event);
  if (event.kind === 'outageEnded') return endOfOutage(event, story);
  if (event.kind === 'outageBegan') story.awaitsEnd = true;
  const maintenance = changeOf(event, 'serviceMaintenance');
  if (maintenance !== undefined)
    return maintenance.to ? reasonLine(maintenance, event, story) : endOfMaintenance(event, story);
  if (story.trouble === 'MAINTENANCE' && event.kind === 'returned' && event.from === 'DEAD') {
    const text = 'is still in maintenance, and its agent is back';
    return describeChange({ ...event, changes: changesBesideTrouble(event) }, { icon: 'left', text, cause: '' });
  }
  const trouble = judgedTrouble(event, story);
  if (trouble !== undefined) return isNews(trouble, event, story) ? begin(trouble, event, story) : otherChanges(event);
  if (story.trouble !== undefined && endsTrouble(event, story.trouble)) return recovery(event, story);
  if (event.kind === 'renewed' && story.trouble !== undefined) return undefined;
  if (event.kind !== 'returned') return describeChange(event);
  return story.trouble === undefined
    ? describeChange(event, { icon: 'healthy', text: 'is back' })
    : otherChanges(event);
}

/** Describes the start of a maintenance, or its new reason. */
function reasonLine({ from, to }: ReportedField, event: ReportedChange, story: Story): ChangeDescription | undefined {
  const isKnown = story.trouble === 'MAINTENANCE';
  if (isKnown && story.reason === to) return otherChanges(event);
  story.trouble = 'MAINTENANCE';
  story.reason = to;
  const { icon, begins } = TROUBLES.MAINTENANCE;
  const text = from ? 'is still in maintenance, for a new reason' : begins;
  return describeChange({ ...event, changes: changesBesideTrouble(event) }, { icon, text, cause: to });
}

/** Describes the end of a maintenance. If the server is back, the line waits for the outage's end and its duration. */
function endOfMaintenance(event: ReportedChange, story: Story): ChangeDescription | undefined {
  const trouble = judgedTrouble(event, story);
  const isBack = trouble === undefined && changeOf(event, 'service')?.to === 'READY';
  if (isBack && story.awaitsEnd === true) return otherChanges(event);
  const ended = { ...event, changes: changesBesideTrouble(event) };
  const text = 'is out of maintenance';
  // The next outage of a dead member says whether it has failed or stopped.
  story.trouble = trouble ?? (event.to === 'DEAD' ? 'UNKNOWN' : undefined);
  if (trouble === undefined) return describeChange(ended, { icon: isBack ? 'healthy' : 'note', text });
  const { icon, begins } = TROUBLES[trouble];
  return describeChange(ended, { icon, text: `${text}, but ${begins}`, cause: causeOf(event) });
}

/** Returns the trouble that an event reports. A member that is out of contact has failed once its outage begins. */
function judgedTrouble(event: ReportedChange, story: Story): Trouble | undefined {
  const trouble = troubleIn(event);
  // An agent that cannot observe the member, as while it cannot sync, gives neither a cause nor `unjudged`.
  const lacksAccount = event.kind === 'died' && event.cause === undefined && story.awaitsEnd !== true;
  const isUnjudged = event.unjudged ?? lacksAccount;
  if (isUnjudged && (trouble === 'SUSPECTED' || trouble === 'UNUSABLE' || trouble === 'FAILED')) return 'UNKNOWN';
  return trouble === 'UNUSABLE' && story.trouble === 'UNKNOWN' ? 'FAILED' : trouble;
}

function troubleIn(event: ReportedChange): Trouble | undefined {
  if (event.kind === 'outageBegan') return TROUBLE_OF_OUTAGE.get(event.outage);
  const ofAgent = TROUBLE_OF_KIND.get(event.kind);
  if (ofAgent !== undefined) return ofAgent;
  const service = changeOf(event, 'service');
  if (service?.to === 'NOT_READY' || service?.to === 'UNREACHABLE') return 'DEGRADED';
  const isWithdrawn = service?.from === 'READY' && service.to === 'UNKNOWN' && changeOf(event, 'serviceUrl')?.to !== '';
  return isWithdrawn || changeOf(event, 'place')?.to === 'last' ? 'UNUSABLE' : undefined;
}

function isNews(trouble: Trouble, { kind }: ReportedChange, { trouble: told }: Story): boolean {
  if (told === undefined) return true;
  if (trouble === 'SUSPECTED') return false;
  if (trouble === 'UNKNOWN' && kind === 'suspected') return false;
  if (trouble === 'UNUSABLE') return told === 'SUSPECTED';
  if (kind === 'outageBegan') return TROUBLES[trouble].outage !== TROUBLES[told].outage;
  return trouble !== told;
}

function begin(trouble: Trouble, event: ReportedChange, story: Story): ChangeDescription {
  const changes = changesBesideTrouble(event);
  // A member whose agent stops during maintenance, as when it is scaled to zero, stays in the category `MAINTENANCE`.
  if (story.trouble === 'MAINTENANCE' && ['FAILED', 'UNKNOWN', 'STOPPED'].includes(trouble)) {
    const text = `is still in maintenance, and its agent ${trouble === 'STOPPED' ? 'has stopped' : 'does not respond'}`;
    return describeChange({ ...event, changes }, { icon: 'left', text, cause: '' });
  }
  const { icon, begins: text } = TROUBLES[trouble];
  story.trouble = trouble;
  story.reason = event.cause;
  return describeChange({ ...event, changes }, { icon, text, cause: causeOf(event) });
}

function endsTrouble(event: ReportedChange, trouble: Trouble): boolean {
  if (trouble === 'MAINTENANCE') return false;
  const isBackInPlace = event.changes.some(({ field, to }) => field === 'place' && to === undefined);
  const works = changeOf(event, 'service')?.to === 'READY' || isBackInPlace;
  return works || (event.kind === 'returned' && trouble !== 'UNUSABLE' && trouble !== 'DEGRADED');
}

function recovery(event: ReportedChange, story: Story): ChangeDescription | undefined {
  if (story.awaitsEnd === true) return otherChanges(event);
  const text = story.trouble === 'SUSPECTED' ? 'is no longer suspected' : 'is back';
  story.trouble = undefined;
  return describeChange({ ...event, changes: changesBesideTrouble(event) }, { icon: 'healthy', text });
}

function endOfOutage(event: ReportedChange, story: Story): ChangeDescription | undefined {
  const isMaintenance = event.outage === 'maintenance';
  const wasTold = isMaintenance && story.awaitsEnd === true && story.trouble !== 'MAINTENANCE';
  story.awaitsEnd = false;
  if (story.trouble !== undefined && TROUBLES[story.trouble].outage === event.outage) story.trouble = undefined;
  // Print nothing if another kind of outage follows at once. The member is not back, and the next outage gets its own
  // line. Only a maintenance always gets its end.
  if (isMaintenance ? wasTold : event.next !== undefined) return undefined;
  const text = PLANNED_ENDS.get(event.outage);
  const icon = event.next === undefined ? 'healthy' : 'note';
  return describeChange(event, text === undefined ? undefined : { icon, text });
}

/** Describes only the other changes in an event, such as a new label, when its main point has already been reported. */
function otherChanges(event: ReportedChange): ChangeDescription | undefined {
  const changes = changesBesideTrouble(event);
  return changes.length === 0 ? undefined : describeChange({ id: event.id, kind: 'changed', changes });
}

function changesBesideTrouble({ changes }: ReportedChange): readonly ReportedField[] {
  return changes.filter(({ field }) => !['service', 'serviceMaintenance', 'place'].includes(field));
}

function causeOf(event: ReportedChange): string | undefined {
  if (TROUBLE_OF_KIND.has(event.kind)) return event.cause;
  const published = changeOf(event, 'service') ?? changeOf(event, 'place');
  return event.cause ?? published?.cause;
}

function changeOf({ changes }: ReportedChange, name: string): ReportedField | undefined {
  return changes.find(({ field }) => field === name);
}

import { type ChangeDescription, describeChange } from '../../memberlist/events/change-text.ts';
import { type Narrator, narrate, timeOfEvent } from '../../memberlist/events/narrator.ts';
import { type Style, styled } from '../../platform/observability/colors.ts';
import type { ListedEvent, ReceivedEvent } from '../../remote/agent-api.ts';
import { zonedTime } from '../terminal/time.ts';

/** An event that only the history still has lacks a sequence number. */
export type ShownEvent = Omit<ListedEvent, 'seq'>;

const STYLES: Readonly<Record<ChangeDescription['icon'], Style | undefined>> = {
  healthy: 'good',
  suspected: 'warning',
  unknown: 'warning',
  dead: 'bad',
  left: 'faint',
  note: undefined,
};

/**
 * Formats an event for a pipe as one line, safe to print: `2026-11-21 12:30:01 UTC prod-eu is DEAD (connection
 * refused)`.
 */
export function eventLine(event: ShownEvent, color: boolean, timeText = zonedTime): string {
  return timedLine(timeText(timeOfEvent(event)), describeChange(event), color);
}

/**
 * Formats events for a terminal, where related events are merged into one line.
 *
 * @param stream remembers what has been printed; pass it if more events will follow
 */
export function narratedLines(events: readonly ShownEvent[], color: boolean, stream?: Narrator): readonly string[] {
  return narrate(events, stream).map(({ at, description }) => timedLine(zonedTime(new Date(at)), description, color));
}

function timedLine(time: string, { icon, line }: ChangeDescription, color: boolean): string {
  return `${time} ${styled(line, STYLES[icon], color)}`;
}

/** The events that were added since the last request. */
interface Fresh {
  readonly events: readonly ReceivedEvent[];
  /** Number of events that the node had already discarded. */
  readonly missed: number;
}

/**
 * Finds the new events in successive responses of a node. It also detects that the sequence numbers have started over,
 * after a restart or because another pod responds at the same address.
 */
export class EventTail {
  #last: ReceivedEvent['event'] | undefined;
  /** The time of the latest event in any answer. */
  #seenUntil = Number.NEGATIVE_INFINITY;

  /**
   * Returns the events that are new since the last call.
   *
   * @param events all events that the node has, oldest first
   */
  take(events: readonly ReceivedEvent[]): Fresh {
    const last = this.#last;
    const newest = events.at(-1)?.event;
    if (newest === undefined) return { events: [], missed: 0 };
    const seenUntil = this.#seenUntil;
    this.#last = newest;
    this.#seenUntil = Math.max(seenUntil, Date.parse(newest.at));
    if (last === undefined) return { events, missed: 0 };
    const known = events.find(({ event }) => event.seq === last.seq)?.event;
    const isNewLife = known === undefined ? newest.seq < last.seq : known.at !== last.at;
    // After a restart or a change of pod, select by time. Another pod has its own events for the period that was
    // already printed.
    if (isNewLife) return { events: events.filter(({ event }) => Date.parse(event.at) > seenUntil), missed: 0 };
    const fresh = events.filter(({ event }) => event.seq > last.seq);
    return { events: fresh, missed: newest.seq - last.seq - fresh.length };
  }
}

export function newest<Item>(items: readonly Item[], count: number): readonly Item[] {
  return items.slice(Math.max(0, items.length - count));
}

import type { ShownState } from '../../memberlist/verdict/member-state.ts';
import { styled } from '../../platform/observability/colors.ts';
import { stateStyle, truncated } from '../terminal/table.ts';
import { counted, visible } from '../terminal/text.ts';
import { clientsText } from './clients.ts';
import { demoTable, OUTBOUND_MARK, orderText, relaysText, type View } from './view.ts';

/** The content of the demo's screen. */
export interface Scene {
  readonly views: readonly View[];
  /** Messages, newest last, safe to print. */
  readonly events: readonly string[];
  readonly keys: {
    /** Index of the selected cluster. */
    readonly chosen: number;
    /** Addresses of the selected cluster, safe to print. */
    readonly details: string;
    /** Whether the help replaces the messages. */
    readonly help: boolean;
  };
}

/** The size of a terminal in characters, and whether it supports colours. */
export interface Canvas {
  readonly columns: number;
  readonly rows: number;
  readonly color: boolean;
}

const MOST_EVENTS = 7;
const FEWEST_EVENTS = 2;
const FEWEST_ROWS = 2;
/**
 * The number of lines that every frame needs: title, table heading, clients, services, details, keys, four blank lines,
 * and the line of the cursor.
 */
const FIXED_LINES = 11;

const KEYS = ['↑↓ choose', 's server', 'k kill', 'p pause', 'c cut off', 'r restart', 'l relabel', '? help', 'q quit'];
const HELP = [
  's server   makes its login server fail; press again to repair it',
  'k kill     kills the process (SIGKILL)',
  'p pause    pauses the process (SIGSTOP); press again to resume it',
  'c cut off  drops all its packets; press again to reconnect it',
  'r restart  stops it gracefully if it runs, and starts it again',
  'l relabel  changes its label `tier` over the HTTP API of its agent',
  'Select a cluster with a number or ↑ and ↓. Every agent serves the page.',
];

const STATE = /\b(?:HEALTHY|SUSPECTED_DEAD|DEAD|LEFT)\b/g;

/**
 * Renders the screen to fit the terminal. If the table is too long, only the rows around the selected cluster are
 * shown.
 */
export function frameLines({ views, events, keys }: Scene, { columns, rows, color }: Canvas): string[] {
  const footnotes = footnotesOf(views);
  const room = rows - FIXED_LINES - footnotes.length;
  const eventRows = Math.max(FEWEST_EVENTS, Math.min(MOST_EVENTS, room - views.length));
  const tableRows = Math.max(FEWEST_ROWS, room - eventRows);
  const [heading = '', ...table] = demoTable(views, { width: columns, color, chosen: keys.chosen });
  const count = counted(views.length, 'real agent');
  const said = keys.help ? HELP.slice(0, eventRows) : events.slice(-eventRows);
  const fit = (line: string): string => truncated(line, columns);
  return [
    styled(fit(`muster demo · ${count} on this machine, one for each imaginary cluster`), 'title', color),
    '',
    heading,
    ...windowOf(table, keys.chosen, tableRows, columns),
    ...footnotes.map((line) => styled(fit(line), 'faint', color)),
    '',
    styled(fit(visible(clientsText(views) ?? '')), 'title', color),
    fit(visible(orderText(views, columns) ?? '')),
    styled(fit(keys.details), 'faint', color),
    '',
    ...Array.from({ length: eventRows }, (_, at) => inColours(fit(said[at] ?? ''), color)),
    '',
    keysLine(columns),
  ];
}

/**
 * Returns the footnote about the outbound cluster's relays. The footnote stays while that agent does not respond, so
 * that the lines below it do not move.
 */
function footnotesOf(views: readonly View[]): readonly string[] {
  const outbound = views.find(({ cluster }) => cluster.outbound)?.cluster;
  if (outbound === undefined) return [];
  return [`  ${OUTBOUND_MARK} ${visible(relaysText(views) ?? `${outbound.name} only dials out`)}`];
}

/** Colours the states in a message. */
function inColours(line: string, color: boolean): string {
  return line.replaceAll(STATE, (state) => styled(state, stateStyle(state as ShownState), color));
}

/** Returns a line with as many keys as fit. The last two, help and quit, are always shown. */
function keysLine(columns: number): string {
  for (let kept = KEYS.length - 2; kept >= 0; kept -= 1) {
    const line = [...KEYS.slice(0, kept), ...KEYS.slice(-2)].join('  ');
    if (line.length <= columns) return line;
  }
  return truncated('? help', columns);
}

/**
 * Returns the lines around the selected line that fit into `room`, followed by a line that counts the omitted lines.
 */
function windowOf(lines: readonly string[], chosen: number, room: number, columns: number): readonly string[] {
  if (lines.length <= room) return lines;
  const shown = room - 1;
  const from = Math.max(0, Math.min(chosen - Math.floor(shown / 2), lines.length - shown));
  const more = `    … ${from} more above, ${lines.length - from - shown} below`;
  return [...lines.slice(from, from + shown), truncated(more, columns)];
}

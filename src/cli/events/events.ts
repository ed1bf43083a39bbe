import { err, ok, type Result } from '../../base/result.ts';
import { escapedJson, printable, quote } from '../../base/text.ts';
import { Narrator } from '../../memberlist/events/narrator.ts';
import type { RequestError } from '../../platform/net/json-client.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import { fetchEvents, type ReceivedEvent } from '../../remote/agent-api.ts';
import { type NodeAccess, type NodeVariables, nodeAccess, nodeName } from '../../remote/node-access.ts';
import { agentOrLogin, type MeshFlags } from '../agent-or-login.ts';
import type { OutputFlags } from '../node-command.ts';
import { failed, misused } from '../terminal/complain.ts';
import { allValid, parseOutput } from '../terminal/flags.ts';
import { endSignal, note, poll } from '../terminal/poll.ts';
import { type StandardOutput, standardOutput } from '../terminal/standard-output.ts';
import { asLines } from '../terminal/text.ts';
import { dateTime } from '../terminal/time.ts';
import { withEarlierFirstServers } from './earlier.ts';
import { EventTail, eventLine, narratedLines, newest, type ShownEvent } from './text.ts';

/** The unparsed flags of `muster events`. */
export interface EventsFlags extends OutputFlags {
  readonly last?: string;
  readonly follow?: boolean;
}

/** The validated flags of `muster events`. */
interface EventsRequest {
  readonly node: NodeAccess;
  readonly form: 'text' | 'json';
  /** How many of the existing events to show; the newest ones are kept. */
  readonly last: number;
  readonly follow: boolean;
}

/** Returns the validated flags, or one line per problem, safe to print. */
export function parseEventsFlags(
  { output, last, follow = false, ...flags }: EventsFlags,
  env: NodeVariables,
): Result<EventsRequest, readonly string[]> {
  const isCount = last === undefined || /^\d{1,6}$/.test(last);
  return allValid({
    form: parseOutput(output, ['text', 'json']),
    last: isCount
      ? ok(Number(last ?? Number.POSITIVE_INFINITY))
      : err(`--last: must be a whole number, got ${quote(last)}`),
    node: nodeAccess(flags, env),
    follow: ok(follow),
  });
}

/** `muster events`: prints the latest events of a node, oldest first, and with `--follow` also new ones. */
export async function runEvents(flags: EventsFlags & MeshFlags): Promise<ExitCode> {
  const parsed = parseEventsFlags(flags, process.env);
  if (!parsed.ok) return misused(parsed.error);
  const node = await agentOrLogin(parsed.value.node, flags);
  if (!node.ok) return failed('muster events', node.error);
  const request = { ...parsed.value, node: node.value };
  const output = standardOutput();
  if (request.follow) {
    const refused = await followEvents(request, output);
    return refused === undefined ? ExitCode.ok : failed('muster events', refused.message);
  }
  const fetched = await fetchEvents(request.node);
  if (!fetched.ok) return failed('muster events', fetched.error.message);
  const events = fetched.value.map(({ event }) => event);
  const lines =
    request.form === 'json'
      ? linesOf(fetched.value, request, output)
      : textLines(await withEarlierFirstServers(request.node, events), output);
  output.write(asLines(newest(lines, request.last)));
  return ExitCode.ok;
}

/** Prints new events until a signal. While the node is unreachable, the command says so on standard error. */
async function followEvents(request: EventsRequest, output: StandardOutput): Promise<RequestError | undefined> {
  const ended = endSignal(output.closed);
  let tail = new EventTail();
  const narrator = new Narrator();
  let most = request.last;
  let source: string | undefined;
  return poll(ended, async () => fetchEvents(request.node, { signal: ended }), {
    show(all, wasAway) {
      const { cluster } = request.node;
      if (source !== undefined && cluster !== source) {
        // The login has switched to another agent. Start over, because each agent has its own sequence numbers.
        note(`${printable(source)} is not responding; now following the changes seen by ${printable(cluster ?? '')}`);
        tail = new EventTail();
        most = 0;
      }
      source = cluster;
      const { events, missed } = tail.take(all);
      if (wasAway) note(`${nodeName(request.node)} is back`);
      if (missed > 0) note(`${missed} changes were lost, because they came faster than they could be read`);
      output.write(asLines(newest(linesOf(events, request, output, narrator), most)));
      most = Number.POSITIVE_INFINITY;
    },
    away(problem, wasAway) {
      if (!wasAway) note(problem.message);
    },
  });
}

function linesOf(
  received: readonly ReceivedEvent[],
  { form }: EventsRequest,
  output: StandardOutput,
  stream?: Narrator,
): readonly string[] {
  if (form === 'json') return received.map(({ raw }) => escapedJson(JSON.stringify(raw)));
  const events = received.map(({ event }) => event);
  return textLines(events, output, stream);
}

function textLines(
  events: readonly ShownEvent[],
  { terminal, color }: StandardOutput,
  stream?: Narrator,
): readonly string[] {
  // A pipe gets one line per event in a fixed format, because scripts rely on its words and columns.
  if (!terminal) return events.map((event) => eventLine(event, color, dateTime));
  return narratedLines(events, color, stream);
}

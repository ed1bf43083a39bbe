/** A process that runs the agents and auth servers of many outbound members, and reports what they see. */
import { register } from 'node:module';
import { type NodeId, nodeId } from '../../src/base/brands.ts';
import type { GossipEvent } from '../../src/gossip/contract/event.ts';
import type { MusterNode } from '../../src/node/muster-node.ts';
import { Turns } from '../../src/transport/turns.ts';
import { shareChecks } from './shared-checks.ts';

export type MembersRequest =
  /** Starts a member from each of these configuration files. */
  | { readonly start: readonly string[] }
  /** Each member reports when it holds the block of this user. */
  | { readonly block: string }
  /** Each member reports when it sees this key among the labels of another. */
  | { readonly label: string; readonly of: string };

export type MembersReport =
  | { readonly isAccepted: true }
  /** The wall time at which the last member of this process has seen what was asked for. */
  | { readonly seenAt: number }
  | { readonly dead: string };

process.setSourceMapsEnabled(false);
for (const shared of [process, process.stdout]) shared.setMaxListeners(0);
register('./local-work.ts', import.meta.url);
// Modules keep the functions that they find when they are loaded.
shareChecks();
const { runAgent } = await import('../../src/node/agent.ts');
const { runAuthServer } = await import('../../src/cli/auth-server/run.ts');
const { BLOCK_KIND } = await import('../../src/directives/block.ts');
const { NodeEvents } = await import('../../src/node/events/node-events.ts');
const { prototype } = (await import('../../src/node/muster-node.ts')).MusterNode;

(await import('./shared-records.ts')).shareRecords();

/** The members of this process together get the time of so many. */
const SHARED_TURNS = 12;
const RELAY_IDS = process.argv.slice(2).map(nodeId);
const allMembers = Reflect.get(prototype, 'members');
const ownIds = new Map<MusterNode, NodeId | undefined>();
let waiting = new Set<MusterNode>();
let hasSeen: (node: MusterNode) => boolean;

// An agent does not hand out its node, and to poll 300 of them over HTTP would disturb what is measured.
prototype.start = new Proxy(Reflect.get(prototype, 'start'), {
  apply: async (start, node: MusterNode) => {
    await start.call(node);
    observe(node);
  },
});

// Each member merges the records of all others. To also list, judge and log them 300 times would take the cores from
// the relays, which notice nothing of that work. So a member shows only itself and the relays.
prototype.members = function members(this: MusterNode) {
  return [ownIds.get(this), ...RELAY_IDS].flatMap((id) => (id && this.member(id)) ?? []);
};
NodeEvents.prototype.take = new Proxy(Reflect.get(NodeEvents.prototype, 'take'), {
  apply: (take, events, [event]: [GossipEvent]) => {
    const isOfMember = event.kind === 'memberChanged';
    if (isOfMember && event.to === 'DEAD' && !event.left) report({ dead: event.id });
    if (!isOfMember || RELAY_IDS.includes(event.id)) take.call(events, event);
  },
});
// With a turn for each member, one iteration of the event loop would take seconds, and each step of an auth server
// would wait for it. With the turn of a single member, the auth servers would starve the gossip.
const turns = new Turns(() => performance.now() / SHARED_TURNS);
Object.assign(Turns.prototype, {
  take: turns.take.bind(turns),
  resume: turns.resume.bind(turns),
  addLater: turns.addLater.bind(turns),
});
// Each message reads the CPU time, which is slow with the threads of a large process.
process.cpuUsage = () => ({ user: performance.now() * 1_000, system: 0 });
// Each agent sets its own callback, some time after its start, and a process can have only one.
const setCapture = process.setUncaughtExceptionCaptureCallback.bind(process);
process.setUncaughtExceptionCaptureCallback = (callback) => {
  setCapture(null);
  setCapture(callback);
};

process.once('disconnect', () => process.exit());
process.on('message', (request: MembersRequest) => {
  if ('start' in request) {
    for (const config of request.start) {
      for (const run of [runAgent, runAuthServer]) void run({ config }).then(() => process.exit(1));
    }
  } else {
    waiting = new Set(ownIds.keys());
    hasSeen = (node) =>
      'block' in request
        ? node.directives.current.get(BLOCK_KIND, request.block) !== undefined
        : Buffer.from(node.member(nodeId(request.of))?.metadata ?? []).includes(request.label);
  }
  report({ isAccepted: true });
});
report({ isAccepted: true });

function observe(node: MusterNode): void {
  const check = (): void => {
    if (!waiting.has(node) || !hasSeen(node)) return;
    waiting.delete(node);
    if (waiting.size === 0) report({ seenAt: Date.now() });
  };
  ownIds.set(node, allMembers.call(node).find(({ isLocal }) => isLocal)?.id);
  node.directives.onChange(check);
  node.events.onMemberChanged(check);
}

function report(message: MembersReport): void {
  process.send?.(message);
}

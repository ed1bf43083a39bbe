/** A process that runs the agents and auth servers of many outbound members, and reports what they see. */
import { nodeId } from '../../src/base/brands.ts';
import type { JsonRequest } from '../../src/net/json-client.ts';
import type { MusterNode } from '../../src/node/muster-node.ts';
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
// Modules keep the functions that they find when they are loaded.
shareChecks();
const { runAgent } = await import('../../src/agent/agent.ts');
const { runAuthServer } = await import('../../src/cli/auth-server/run.ts');
const { BLOCK_KIND } = await import('../../src/policy/block.ts');
const { JsonClient } = await import('../../src/net/json-client.ts');
const { prototype } = (await import('../../src/node/muster-node.ts')).MusterNode;

const nodes: MusterNode[] = [];
let waiting = new Set<MusterNode>();
let hasSeen: (node: MusterNode) => boolean;

// An agent does not hand out its node, and to poll 300 of them over HTTP would disturb what is measured.
prototype.start = new Proxy(Reflect.get(prototype, 'start'), {
  apply: async (start, node: MusterNode) => {
    await start.call(node);
    observe(node);
  },
});

// Each auth server polls the whole memberlist of its agent, and uses only itself and the relays. For 300 that would take a core.
JsonClient.prototype.send = new Proxy(Reflect.get(JsonClient.prototype, 'send'), {
  apply: async (send, client, [request]: [JsonRequest]) => {
    const query = request.path.endsWith('/memberlist') ? '?path=local,direct' : '';
    return send.call(client, { ...request, path: request.path + query });
  },
});

process.once('disconnect', () => process.exit());
process.on('message', (request: MembersRequest) => {
  if ('start' in request) {
    for (const config of request.start) {
      // Each agent sets its own, and a process can have only one.
      process.setUncaughtExceptionCaptureCallback(null);
      for (const run of [runAgent, runAuthServer]) void run({ config }).then(() => process.exit(1));
    }
  } else {
    waiting = new Set(nodes);
    hasSeen = (node) =>
      'block' in request
        ? node.directives.get(BLOCK_KIND, request.block) !== undefined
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
  nodes.push(node);
  node.onDirectives(check);
  node.onMemberChanged((id) => {
    const member = node.member(id);
    if (member?.state === 'DEAD' && !member.left) report({ dead: id });
    check();
  });
}

function report(message: MembersReport): void {
  process.send?.(message);
}

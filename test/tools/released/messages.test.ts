import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { DIRECTIVES_PATH, HELD_DIRECTIVES } from '../../../src/directives/api.ts';
import { directiveJson } from '../../../src/directives/json.ts';
import * as reader from '../../../src/wire/decode.ts';
import * as writer from '../../../src/wire/encode.ts';
import { MESH, PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { DAY_MS, TestAuthority } from '../../helpers/directives/renewed-certificates.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { tlsSettings } from '../../helpers/platform/certificates.ts';
import { buildRelease, lastRelease, mixedBuilds, programOf, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';
import { type Codec, testEdgeMessages } from '../../helpers/wire/edge-messages.ts';

const FLAGS = ['--gossip-interval', '200ms', '--rpc-timeout', `${HANG_MS}ms`];

let released: Codec;

beforeAll(async () => {
  const release = await buildRelease(lastRelease());
  released = {
    writer: await import(join(release, 'src/wire/encode.ts')),
    reader: await import(join(release, 'src/wire/decode.ts')),
  };
}, RELEASE_BUILD_MS);

describe('read by the last release', () => {
  testEdgeMessages(() => ({ writer, reader: released.reader }));
});

describe('written by the last release', () => {
  testEdgeMessages(() => ({ writer: released.writer, reader }));
});

test.for(mixedBuilds())(
  'an agent of %s and two of %s, with ids that look like numbers, exchange signed records and directives',
  async ([hubBuild, otherBuild], context) => {
    const [agents, ca, author] = [agentsOf(context), await TestAuthority.create(), new PolicyAuthor()];
    const start = async (id: string, build: string, ...flags: readonly string[]): Promise<AgentProcess> => {
      const tls = tlsSettings(await ca.issue(id, 90 * DAY_MS), { cert: ca.cert, key: '' });
      const env = { ...tls, MUSTER_MESH: MESH, MUSTER_POLICY_KEYS: author.publicKey, MUSTER_HTTP_RATE: '1000000' };
      return agents.add(new AgentProcess(id, [...FLAGS, ...flags], { ...(await programOf(build)), env })).ready();
    };
    const names: string[] = [];
    const give = async (agent: AgentProcess, name: string): Promise<void> => {
      names.push(name);
      const directives = [directiveJson(author.sign(name))];
      expect((await agent.send('POST', DIRECTIVES_PATH, { directives })).status).toBe(200);
    };
    const untilAllHold = async (all: readonly AgentProcess[]): Promise<void> => {
      for (const agent of all) {
        await eventually({
          what: `${agent.id} holds ${names.join(', ')}`,
          read: async () => HELD_DIRECTIVES.parse(await (await fetch(`http://${agent.http}${DIRECTIVES_PATH}`)).json()),
          until: ({ directives }) => names.every((name) => directives.some((held) => held.name === name)),
        });
      }
    };

    // The first directive is there before the others join, so only a sync can bring it. The others are broadcast.
    const hub = await start('10', hubBuild);
    await give(hub, 'synced');
    const all = [
      hub,
      await start('9', otherBuild, '--join', hub.gossip),
      await start('0', otherBuild, '--outbound', '--join', hub.gossip),
    ];
    for (const agent of all) await agent.waitFor(allHealthy('0', '10', '9'), HANG_MS, 'all three');
    await untilAllHold(all);
    for (const agent of all) await give(agent, `from-${agent.id}`);
    await untilAllHold(all);
    expect(all.flatMap(({ log }) => log.filter(({ code }) => code?.endsWith('_REFUSED')))).toEqual([]);
  },
);

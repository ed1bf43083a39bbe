import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { linesOf } from '../../../sim/replay/cli.ts';
import { replay } from '../../../sim/replay/replay.ts';
import { nodeId, type Version } from '../../../src/base/brands.ts';
import { directiveJson } from '../../../src/directives/json.ts';
import { writeSnapshot } from '../../../src/state/snapshot/snapshot.ts';
import type { Directive } from '../../../src/store/directive.ts';
import { PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { FAST, HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

describe.concurrent('muster agent --record', () => {
  test('gives the same effects in a replay: for a node that left, one that was killed, and one that saw both', async (context) => {
    const agents = agentsOf(context);
    const directory = await agents.directory();
    const file = (id: string): string => join(directory, `${id}.ndjson`);
    const a = await agents.start('a', '--record', file('a'), ...FAST);
    const others = ['b', 'c'].map(async (id) => agents.start(id, '--join', a.gossip, '--record', file(id), ...FAST));
    const [b, c] = (await Promise.all(others)) as [typeof a, typeof a];
    await a.waitFor((members) => members.length === 3, HANG_MS, 'all three');
    await eventually({
      what: 'more than ten inputs of b are on the disk',
      read: async () => replay(linesOf(file('b'))).inputs,
      until: (inputs) => inputs > 10,
    });
    b.kill('SIGKILL');
    await a.waitFor(dead('b'), HANG_MS, 'b is dead');
    c.kill('SIGTERM');
    expect(await c.exited).toStrictEqual({ code: 0, signal: null });
    await a.waitFor(dead('c'), HANG_MS, 'c has left');
    a.kill('SIGTERM');
    expect(await a.exited).toStrictEqual({ code: 0, signal: null });

    for (const id of ['a', 'b', 'c']) {
      const { kind, text, inputs } = replay(linesOf(file(id)));
      expect(kind, `${id}: ${text}`).toBe('same');
      expect(inputs).toBeGreaterThan(10);
    }
    expect(await effectsIn(file('a'))).toContain('leaveFinished');
    expect(await effectsIn(file('c'))).toContain('leaveFinished');
    const seen = await readFile(file('a'), 'utf8');
    for (const state of ['SUSPECTED_DEAD', 'DEAD']) expect(seen).toContain(`"to":"${state}"`);
    for (const agent of [a, b, c]) expect(agent.logged('RECORD_FAILED')).toEqual([]);
  });

  test('gives the same effects in a replay of an outbound member and its relay', async (context) => {
    const agents = agentsOf(context);
    const directory = await agents.directory();
    const file = (id: string): string => join(directory, `${id}.ndjson`);
    for (const id of ['hub', 'edge']) await agents.certify(id);
    const hub = await agents.start('hub', '--record', file('hub'), ...FAST);
    const outbound = ['--outbound', '--relay', 'hub', '--join', hub.gossip];
    const edge = await agents.start('edge', ...outbound, '--record', file('edge'), ...FAST);
    await hub.handshakes(5);
    const logs = async (agent: typeof hub, code: string): Promise<number> =>
      eventually({ what: code, read: () => agent.logged(code), until: (lines) => lines.length > 0 });
    await logs(edge, 'RELAYS_CHANGED');
    edge.kill('SIGTERM');
    await logs(hub, 'LINK_LOST');
    hub.kill('SIGTERM');
    for (const { id, exited } of [edge, hub]) {
      expect(await exited).toStrictEqual({ code: 0, signal: null });
      const { kind, text } = replay(linesOf(file(id)));
      expect(kind, `${id}: ${text}`).toBe('same');
      expect(await readFile(file(id), 'utf8')).toContain('"linkOpened"');
    }
    expect(await effectsIn(file('edge'))).toContain('openLink');
  });

  test('gives the same effects in a replay with directives from the snapshot, a client and a peer', async (context) => {
    const [agents, author] = [agentsOf(context), new PolicyAuthor()];
    const dataDir = await agents.directory();
    const [file, flags] = [join(dataDir, 'a.ndjson'), ['--policy-key', author.publicKey, ...FAST]];
    const sign = (name: string): Directive => author.sign(name, {}, agents.mesh);
    const owner = { mesh: agents.mesh, nodeId: nodeId('a'), version: 1 as Version };
    await writeSnapshot(dataDir, { ...owner, records: [], directives: [sign('stored')] });
    const a = await agents.start('a', '--data-dir', dataDir, '--record', file, ...flags);
    const b = await agents.start('b', '--join', a.gossip, ...flags);
    for (const agent of [a, b]) {
      await agent.send('POST', '/api/v1alpha1/directives', { directives: [directiveJson(sign(agent.id))] });
    }
    await eventually({
      what: 'both hold three directives',
      read: () => [a, b].map((agent) => agent.logged('DIRECTIVES_CHANGED').at(-1)?.['count']),
      until: (counts) => counts.join() === '3,3',
    });
    a.kill('SIGTERM');
    await a.exited;
    const { kind, text } = replay(linesOf(file));
    expect(kind, text).toBe('same');
  });

  test('refuses a file that exists, and one in a directory that does not', async (context) => {
    const directory = await agentsOf(context).directory();
    const existing = join(directory, 'run.ndjson');
    await writeFile(existing, 'precious');
    const [refused, nowhere] = await Promise.all(
      [existing, join(directory, 'none', 'run.ndjson')].map(async (path) => runMuster(['agent', '--record', path])),
    );
    expect(refused).toMatchObject({ code: 2, stdout: '' });
    expect(refused?.stderr).toMatch(
      /^--record: there is a file ".*run\.ndjson" already; a recording needs a new one\n$/,
    );
    expect(await readFile(existing, 'utf8')).toBe('precious');
    expect(nowhere).toMatchObject({ code: 2, stdout: '' });
    expect(nowhere?.stderr).toMatch(/^--record: there is no directory for ".*run\.ndjson"\n$/);
  });

  test('leaves no empty recording behind when the agent cannot start', async (context) => {
    const agents = agentsOf(context);
    const file = join(await agents.directory(), 'run.ndjson');
    const taken = await agents.start('a');
    const { code } = await runMuster(['agent', '--gossip-bind', taken.gossip, '--record', file]);
    expect(code).toBe(1);
    await expect(readFile(file)).rejects.toMatchObject({ code: 'ENOENT' });
  });
});

function dead(member: string) {
  return (members: readonly { readonly id: string; readonly peerState: string }[]): boolean =>
    members.some(({ id, peerState }) => id === member && peerState === 'DEAD');
}

/** The kinds of effects in a recording. */
async function effectsIn(file: string): Promise<readonly string[]> {
  const lines = (await readFile(file, 'utf8')).trimEnd().split('\n').slice(1);
  return lines.flatMap((line) => (JSON.parse(line) as { effects: { kind: string }[] }).effects.map(({ kind }) => kind));
}

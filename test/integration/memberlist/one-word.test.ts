import { stripVTControlCharacters } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import { OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { FakeAgent } from '../../helpers/cli/fake-agent.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { listed } from '../../unit/cli/fixture.ts';
import { MEMBERLIST, NOON, setUp } from '../../unit/http/fixture.ts';
import { getPage, textOf } from '../../unit/http/html.ts';
import { apply, newAgent } from '../../unit/memberlist/random-events.ts';

const EU = nodeId('eu');
const FAILURE = { status: 'NOT_READY', since: unixMillis(NOON), message: 'the health check returned 503' } as const;

/** Serves the judged list of an agent whose time a test controls, and reads each view of the member `eu` from it. */
async function observer() {
  const agent = newAgent([]);
  const { list } = agent;
  const now = () => agent.wall;
  // The rate limit follows the real clock, by which the reads of 40 seconds can arrive within one.
  const rateLimit = { rate: 10_000, burst: 10_000 };
  const { app } = setUp({ port: list.port, services: list, now, rateLimit });
  // No word may depend on the outages, which a proxy can refuse.
  app.addHook('onRequest', async ({ url }, reply) =>
    url.startsWith(OUTAGES_PATH) ? reply.code(403).send() : undefined,
  );
  const env = { MUSTER_HTTP: await app.listen({ host: '127.0.0.1', port: 0 }) };
  onTestFinished(async () => app.close());
  const piped = async (...args: string[]) => (await runInProcess(args, env)).stdout;
  const onTerminal = async (...args: string[]) => {
    const { isTTY } = process.stdout;
    process.stdout.isTTY = true;
    return piped(...args).finally(() => Object.assign(process.stdout, { isTTY }));
  };
  const words = async () => ({
    json: (await app.inject(`${MEMBERLIST}?id=eu`)).json<{ category: string }[]>()[0]?.category,
    page: textOf((await getPage(app, '/members/eu')).body, 'span', 'class="state"').toUpperCase(),
    terminal: healthIn(await onTerminal('members', 'eu')),
    pipe: healthIn(await piped('members', 'eu')),
    describe: /^Health: +(\w+)/m.exec(await piped('describe', 'eu'))?.[1],
    hasProblem: (await piped('members', '--problems', '-o', 'name')).split('\n').includes('eu'),
  });
  const passSecond = (outcome: number): void => {
    apply(agent, { outcome });
    apply(agent, { ms: 1_000, isStep: true });
  };
  return { agent, app, words, passSecond };
}

function healthIn(table: string): string | undefined {
  const [header = '', row = ''] = stripVTControlCharacters(table).split('\n');
  return /^\w+/.exec(row.slice(header.indexOf('HEALTH')))?.[0];
}

describe('every view has the same word', () => {
  test('in each second of a failure of a server', async () => {
    const { agent, words, passSecond } = await observer();
    const changes = new Map([
      [0, () => agent.publish(EU)],
      [2, () => agent.publish(EU, {}, 'asking')],
      [12, () => agent.publish(EU, { service: undefined })],
      [34, () => agent.publish(EU, { service: FAILURE })],
      [38, () => agent.publish(EU)],
    ]);
    const seen: (string | undefined)[] = [];
    for (let second = 0; second < 40; second += 1) {
      changes.get(second)?.();
      passSecond(second >= 2 && second < 38 ? 502 : 200);
      const views = await words();
      const word = views.json;
      const same = { json: word, page: word, terminal: word, pipe: word, describe: word };
      expect({ second, ...views }).toEqual({ second, ...same, hasProblem: word !== 'HEALTHY' });
      if (word !== seen.at(-1)) seen.push(word);
    }
    // After its new `READY`, the member stays last until its URL has responded twice.
    expect(seen).toEqual(['HEALTHY', 'UNUSABLE', 'DEGRADED', 'UNUSABLE', 'HEALTHY']);
  });

  test.each([
    ['may be starting', {}, 'UNUSABLE', true],
    ['has no check', { lacksServiceCheck: true }, 'UNUSABLE', false],
    ['is in maintenance', { serviceMaintenance: 'new disks' }, 'MAINTENANCE', false],
  ] as const)('for a server that %s', async (_, more, word, hasProblem) => {
    const { agent, words, passSecond } = await observer();
    agent.publish(EU, { service: undefined, ...more });
    for (let second = 0; second < 5; second += 1) passSecond(502);
    expect(await words()).toMatchObject({ json: word, terminal: word, pipe: word, hasProblem });
  });
});

test('muster members --problems gives no all-clear for a server without a known cause', async () => {
  const { url } = await FakeAgent.start(
    listed('eu', { service: { url: 'https://eu.example.com', status: 'UNKNOWN' } }),
  );
  const result = await runInProcess(['members', '--http', url, '--problems', '-o', 'name']);
  expect(result).toMatchObject({ code: 0, stdout: 'eu\n', stderr: '' });
});

test('the headline says so if no server is usable', async () => {
  const { agent, app } = await observer();
  const headline = async () => textOf((await getPage(app, MEMBERLIST)).body, 'h1');
  agent.publish(EU, { service: FAILURE });
  expect(await headline()).toBe('1 of 2 clusters healthy');
  agent.publish(nodeId('own'), { service: undefined });
  expect(await headline()).toBe('No server is usable');
});

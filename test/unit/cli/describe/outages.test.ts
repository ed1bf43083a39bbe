import { expect, onTestFinished, test } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { OUTAGES_PATH } from '../../../../src/memberlist/json/paths.ts';
import { OutageHistory } from '../../../../src/memberlist/outages/outages.ts';
import { runInProcess } from '../../../helpers/cli/in-process.ts';
import { member, NOON, setUp } from '../../http/fixture.ts';

/** Serves a history in which `us` has failed for a minute with each cause. */
async function agent(causes: readonly string[], refusal?: number) {
  const history = new OutageHistory(60_000);
  const conditions = causes.flatMap((cause) => [{ kind: 'failure', cause } as const, undefined]);
  for (const [minute, condition] of [undefined, ...conditions].entries()) {
    history.advance({ wall: unixMillis(NOON + minute * 60_000), monotonic: millis(minute * 60_000) });
    history.note(nodeId('us'), condition);
    history.note(nodeId('eu'), undefined);
  }
  const { app, port } = setUp();
  Object.assign(port, { list: [member('eu', { isLocal: true }), member('us')], outages: () => history.read() });
  app.addHook('onRequest', async ({ url }, reply) =>
    refusal !== undefined && url.startsWith(OUTAGES_PATH) ? reply.code(refusal).send() : undefined,
  );
  onTestFinished(async () => app.close());
  const env = { MUSTER_HTTP: await app.listen({ host: '127.0.0.1', port: 0 }) };
  return { app, run: async (...args: string[]) => runInProcess(['describe', ...args], env) };
}

test.each([
  ['', ['eu', 'us']],
  ['?id=', ['eu', 'us']],
  ['?id=us', ['us']],
  ['?id=&id=us', ['us']],
  ['?id=nobody', []],
])('/outages%s lists %j', async (query, ids) => {
  const { app } = await agent(['a']);
  expect((await app.inject(OUTAGES_PATH + query)).json()).toMatchObject({ members: ids.map((id) => ({ id })) });
});

test('muster describe lists the latest five outages, and all of them as JSON', async () => {
  const causes = ['a', 'b', 'c', 'd', 'e', 'f'];
  const { run } = await agent(causes);
  const { stdout } = await run('us');
  expect(stdout).toMatch(/^Outages: +6 seen /m);
  expect(stdout.match(/(?<=Failure \(1m\): ).*/g)).toEqual(causes.slice(1));
  expect(JSON.parse((await run('us', '-o', 'json')).stdout)).toMatchObject({
    history: { id: 'us', outages: causes.map((cause) => ({ cause, seconds: 60 })) },
  });
  expect((await run('eu')).stdout).toMatch(/^Outages: +none seen /m);
});

test('muster describe keeps a hostile cause as text', async () => {
  const cause = 'begin\u001b[2J\u009b\u202e\r\nHealth: end';
  const { run } = await agent([cause]);
  const [text, json] = [await run('us'), await run('us', '-o', 'json')];
  expect(text.stdout).toMatch(/begin.*Health: end$/m);
  expect((text.stdout + json.stdout).replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  expect(JSON.parse(json.stdout)).toMatchObject({ history: { outages: [{ cause }] } });
});

test.each([401, 404])('muster describe omits the outages if their route returns %i', async (status) => {
  const { run } = await agent(['a'], status);
  expect(await run('us')).toMatchObject({ code: 0, stderr: '', stdout: expect.not.stringContaining('Outages') });
  expect(JSON.parse((await run('us', '-o', 'json')).stdout)).not.toHaveProperty('history');
});

test.each(['text', 'json'])('muster describe -o %s warns if the outages cannot be read for now', async (form) => {
  const { run } = await agent(['a'], 503);
  expect(await run('us', '-o', form)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('us'),
    stderr: expect.stringMatching(/^muster describe: the outages cannot be read: .* returned 503/),
  });
});

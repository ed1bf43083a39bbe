import { expect, onTestFinished, test } from 'vitest';
import { runInProcess } from '../../../helpers/cli/in-process.ts';
import { member, setUp } from '../../http/fixture.ts';

async function agent(): Promise<Record<string, string>> {
  const { app, port } = setUp();
  port.list = [member('eu', { isLocal: true }), member('us')];
  onTestFinished(async () => app.close());
  return { MUSTER_HTTP: await app.listen({ host: '127.0.0.1', port: 0 }) };
}

test('muster describe -o json prints the entry of the memberlist', async () => {
  const env = await agent();
  const [entry] = JSON.parse((await runInProcess(['members', 'us', '-o', 'json'], env)).stdout) as unknown[];
  const { stdout } = await runInProcess(['describe', 'us', '-o', 'json'], env);
  expect(JSON.parse(stdout)).toEqual({ member: entry, events: [] });
});

test.each(['describe', 'members'])('muster %s suggests a similar id', async (command) => {
  expect(await runInProcess([command, 'uss'], await agent())).toMatchObject({
    code: 1,
    stderr: `muster ${command}: no member has the id "uss". Did you mean "us"?\n`,
  });
});

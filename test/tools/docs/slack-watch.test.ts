import { readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { describe, expect, type TestContext, test } from 'vitest';
import { startPipe, type Webhook } from '../../helpers/docs/slack.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { type Pod, SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';

/** Another cluster may see a failure before its member has published the cause. */
const CAUSE = '(?:its server |its agent did not confirm that its server works)';
const FAILED = expect.stringMatching(new RegExp(`^eu is out of use: ${CAUSE}`));
const ENDED = expect.stringMatching(new RegExp(`^The failure of eu ended after \\d+ s: ${CAUSE}`));

/** Any message too many fails a later call at the latest. */
async function expectSent({ messages }: Webhook, ...wanted: readonly unknown[]): Promise<void> {
  const what = `${wanted.length} messages`;
  await eventually({
    what,
    deadlineMs: START_MS,
    read: () => messages,
    until: ({ length }) => length >= wanted.length,
  });
  expect(messages).toEqual(wanted);
}

async function untilShown({ agent }: Pod, categories: string): Promise<void> {
  await agent.waitFor((all) => all.map(({ category }) => category).join(' ') === categories, START_MS, categories);
}

async function writeProgram(folder: string, name: string, script: string): Promise<void> {
  await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/**
 * Runs the pipe behind a stand-in for an agent, which has reported a failure of `eu` before. The pipe writes its pauses
 * into the file `pauses` instead of waiting.
 */
async function pipeOfEvents(context: TestContext) {
  const began = { at: '2026-11-21T12:30:01.000Z', kind: 'outageBegan', id: 'eu', outage: 'failure', changes: [] };
  const events: object[] = [];
  const report = (...entries: readonly object[]): void => {
    for (const entry of entries) events.push({ ...began, seq: events.length + 1, ...entry });
  };
  report({ cause: 'earlier' });
  const agent = createServer((_request, response) =>
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(events)),
  );
  const http = await closedAddress();
  agent.listen(Number(new URL(`http://${http}`).port), '127.0.0.1');
  context.onTestFinished(() => agent.close().closeAllConnections());
  const folder = await agentsOf(context).directory();
  await writeProgram(folder, 'sleep', 'echo "$1" >>"$HOME/pauses"');
  return { webhook: await startPipe(context, folder, () => http), report, folder };
}

describe.concurrent('the pipe to Slack without Prometheus', () => {
  test('it reports failures but no maintenance, and outlasts a webhook that is down and a restart of its agent', async (context) => {
    const agents = agentsOf(context);
    const mesh = new SidecarMesh(context);
    const file = join(await agents.directory(), 'overrides');
    const announce = async (reason: string): Promise<void> => {
      await writeFile(`${file}.new`, `cluster:\n  serviceMaintenance: "${reason}"\n`);
      await rename(`${file}.new`, file);
    };
    const eu = await mesh.start('eu', { more: ['--overrides-file', file] });
    const more = ['--data-dir', await agents.directory()];
    let us = await mesh.start('us', { more });
    await untilShown(us, 'HEALTHY HEALTHY');
    await us.agent.handshakes(6);
    let { http } = us.agent;
    const webhook = await startPipe(context, await agents.directory(), () => http);

    await announce('database upgrade');
    await untilShown(us, 'MAINTENANCE HEALTHY');
    await announce('');
    await untilShown(us, 'HEALTHY HEALTHY');

    webhook.isDown = true;
    eu.passes = () => false;
    await eventually({ what: 'a retry', deadlineMs: START_MS, read: () => webhook.refused, until: (n) => n > 1 });
    webhook.isDown = false;
    await expectSent(webhook, FAILED);

    await us.stop();
    us = await mesh.start('us', { more });
    ({ http } = us.agent);
    await expectSent(webhook, FAILED, FAILED);
    eu.passes = () => true;
    await expectSent(webhook, FAILED, FAILED, ENDED);
  });

  test('a cause arrives as text, and neither earlier nor other events arrive', async (context) => {
    const { webhook, report } = await pipeOfEvents(context);
    report(
      { outage: 'stopped', cause: 'its agent was shut down' },
      { kind: 'unreachable', outage: undefined, cause: 'connection refused' },
      { cause: '<!channel> &lt; "a" \\ $(echo b)\n<http://127.0.0.1|c>' },
      { kind: 'outageEnded', cause: 'its server returned 500', seconds: 9, next: 'stopped' },
    );
    await expectSent(
      webhook,
      'eu is out of use: &lt;!channel&gt; &amp;lt; "a" \\ $(echo b)\n&lt;http://127.0.0.1|c&gt;',
      'eu is now out on purpose (stopped). No message will announce its return.',
    );
  });

  test('it skips an end whose beginning was left out, but not one whose beginning an earlier pipe has sent', async (context) => {
    const { webhook, report } = await pipeOfEvents(context);
    const ended = { kind: 'outageEnded', seconds: 4 };
    report(
      { ...ended, cause: 'earlier' },
      { ...ended, cause: 'the only one left out', suppressed: 0 },
      { ...ended, cause: 'the last of three', suppressed: 2 },
      { cause: 'lasting', suppressed: 2 },
    );
    await expectSent(webhook, 'The failure of eu ended after 4 s: earlier', 'eu is out of use: lasting');
  });

  test.for(['reset', 'closed', 429, 500] as const)('it retries after the fault %s', async (fault, context) => {
    const { webhook, report } = await pipeOfEvents(context);
    webhook.faults.push(fault, fault);
    report({ cause: 'first' }, { cause: 'second' });
    await expectSent(webhook, 'eu is out of use: first', 'eu is out of use: second');
  });

  test('after a 429 it waits as long as Retry-After says, and then sends the message again', async (context) => {
    const { webhook, report, folder } = await pipeOfEvents(context);
    webhook.faults.push('rate limit');
    report({ cause: 'first' }, { cause: 'second' });
    await expectSent(webhook, 'eu is out of use: first', 'eu is out of use: second');
    expect(await readFile(join(folder, 'pauses'), 'utf8')).toBe('1\n30\n2\n1\n');
  });

  test.for([400, 404])('it does not repeat a message that was refused with %i', async (status, context) => {
    const { webhook, report } = await pipeOfEvents(context);
    webhook.faults.push(status);
    report({ cause: 'first' }, { cause: 'second' });
    await expectSent(webhook, 'eu is out of use: second');
  });

  test('it does not repeat an accepted message whose response breaks off', async (context) => {
    const { webhook, report } = await pipeOfEvents(context);
    webhook.faults.push('broken response');
    report({ cause: 'first' }, { cause: 'second' });
    await expectSent(webhook, 'eu is out of use: first', 'eu is out of use: second');
  });

  test('without a route it tries for four minutes, and then goes on to the next message', async (context) => {
    const { webhook, report, folder } = await pipeOfEvents(context);
    // The first ten calls of the real curl run in an empty network namespace.
    const curl = `PATH=\${PATH#*:}
      if [ "$(wc -l <"$HOME/pauses")" -gt 10 ]; then exec curl "$@"; fi
      exec unshare --map-root-user --net curl "$@" 2>>"$HOME/errors"`;
    await writeProgram(folder, 'curl', curl);
    report({ cause: 'first' }, { cause: 'second' });
    await expectSent(webhook, 'eu is out of use: second');
    expect((await readFile(join(folder, 'errors'), 'utf8')).match(/^curl: \(7\)/gm)).toHaveLength(10);
    const pauses = (await readFile(join(folder, 'pauses'), 'utf8')).trim().split('\n').map(Number);
    const ofFirst = pauses.slice(1, pauses.lastIndexOf(1));
    expect(Math.round(ofFirst.reduce((sum, seconds) => sum + seconds) / 60)).toBe(4);
  });
});

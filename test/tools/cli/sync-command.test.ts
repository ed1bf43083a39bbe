import { writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { describe, expect, type TestContext, test } from 'vitest';
import { stringify } from 'yaml';
import { FakeAgent } from '../../helpers/cli/fake-agent.ts';
import { FakeHub, HUB_TOKEN } from '../../helpers/cli/fake-hub.ts';
import { musterThere, Terminal } from '../../helpers/cli/terminal.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { exitOf, startMuster } from '../../helpers/general/program.ts';
import { kubeconfigFor } from '../../helpers/general/server-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { EXEC_V1 } from '../../helpers/platform/credential-plugin.ts';
import { listed } from '../../unit/cli/fixture.ts';

/** Starts `muster sync cluster-profiles` for a mesh of one member. */
async function start(context: TestContext, token = HUB_TOKEN) {
  const [agent, hub, folder] = await Promise.all([
    FakeAgent.start(listed('a')),
    FakeHub.start(),
    agentsOf(context).directory(),
  ]);
  const kubeconfig = join(folder, 'kubeconfig');
  const cluster = { server: hub.url, 'certificate-authority-data': Buffer.from(hub.ca).toString('base64') };
  const config = {
    'current-context': 'hub',
    contexts: [{ name: 'hub', context: { cluster: 'hub', user: 'sync', namespace: 'fleet' } }],
    clusters: [{ name: 'hub', cluster }],
    users: [{ name: 'sync', user: { token } }],
  };
  await writeFile(kubeconfig, stringify(config));
  const child = startMuster(['sync', 'cluster-profiles', '--http', agent.url, '--kubeconfig', kubeconfig]);
  const output: string[] = [];
  child.stderr.on('data', (text: string) => output.push(text));
  const lines = () =>
    output
      .join('')
      .replaceAll(/^\d\d:\d\d:\d\d /gm, '')
      .trimEnd()
      .split('\n');
  return { agent, hub, child, exit: exitOf(child), lines };
}

describe('muster sync cluster-profiles', () => {
  test('follows the memberlist, reports a failure once, and ends with 0 after SIGTERM', async (context) => {
    const { agent, hub, child, exit, lines } = await start(context);
    const has = async (line: string) => eventually({ what: line, read: lines, until: (all) => all.at(-1) === line });
    await has('created a');
    hub.trouble = () => 503;
    agent.members = [listed('a'), listed('b')];
    await has(`${hub.url} returned 503: reason 503`);
    const failed = hub.requests.length;
    await eventually({
      what: 'a retry',
      read: () => hub.requests.length,
      until: (n) => n > failed,
    });
    hub.trouble = () => undefined;
    await has('all ClusterProfiles are up to date again');
    expect(lines().slice(1)).toEqual([
      `${hub.url} returned 503: reason 503`,
      'created b',
      'all ClusterProfiles are up to date again',
    ]);
    // It ends although a request has no answer yet.
    hub.trouble = () => 'silent';
    agent.members = [listed('a')];
    agent.removed = ['b'];
    const isAsked = () => hub.requests.at(-1) === 'DELETE b';
    await eventually({ what: 'the open request', read: isAsked, until: (asked) => asked });
    child.kill('SIGTERM');
    expect(await exit).toEqual({ code: 0, signal: null });
  });

  test.each([['https://127.0.0.1:1 --ca ca.crt'], ['--selector env=prod']])(
    'ends with 2 for %s without a key',
    async (flags) => {
      const child = startMuster(['sync', 'cluster-profiles', ...flags.split(' ')]);
      const [output, exit] = await Promise.all([readText(child.stderr), exitOf(child)]);
      expect(output).toContain('to keep tokens, give the address of a sign-in server, --ca and --key');
      expect(exit.code).toBe(2);
    },
  );

  test('ends with 1 if the API server refuses the first request', async (context) => {
    const { hub, exit, lines } = await start(context, 'wrong');
    expect(await exit).toEqual({ code: 1, signal: null });
    expect(lines()).toEqual([
      `muster sync cluster-profiles: ${hub.url} returned 401: the credentials were refused; they may have expired`,
    ]);
  });

  test('reads KUBECONFIG=a:b, warns of an unknown field, and lets an interactive exec plugin ask on the terminal', async (context) => {
    const [agent, hub] = await Promise.all([FakeAgent.start(listed('a')), FakeHub.start()]);
    const folder = await agentsOf(context).directory();
    const [a, b] = [join(folder, 'a'), join(folder, 'b')];
    const script = `printf 'Token? ' >&2; read -r token; echo "{\\"status\\": {\\"token\\": \\"$token\\"}}"`;
    const exec = { apiVersion: EXEC_V1, command: 'sh', args: ['-c', script], interactiveMode: 'Always' };
    await writeFile(a, stringify({ users: [{ name: 'test', user: { exec, As: 'bob' } }] }));
    await writeFile(b, kubeconfigFor({ server: hub.url, 'insecure-skip-tls-verify': true }));
    const command = musterThere(['sync', 'cluster-profiles', '--http', agent.url]);
    const terminal = new Terminal(context, `KUBECONFIG='${a}${delimiter}${b}' ${command}`);
    await terminal.shows(/Token\? /, HANG_MS);
    terminal.press(`${HUB_TOKEN}\n`);
    await terminal.shows(/created a/, HANG_MS);
    terminal.press('\u0003');
    expect(terminal.text).toMatch(/a has a user "test" with the unknown field "As"; did you mean as\? \(line \d+\)/);
  });
});

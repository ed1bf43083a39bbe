import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rename, stat, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { describe, expect, type TestContext, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { agentsOf } from '../../helpers/agent/agents.ts';
import { type Pod, SidecarMesh } from '../../helpers/agent/sidecar-mesh.ts';
import { startWebhook } from '../../helpers/docs/slack.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { Balancer } from '../../helpers/node/balancer.ts';

const block = (containing: string): string =>
  codeBlock('operate/monitoring.md', 'Send a message without Prometheus', 'sh', containing);

/** The watch polls every second, and gives no sign if nothing has changed. */
const POLLS_MS = 4_000;
const GREETING = 'ap now reports here';
const LOST = 'eu has failed: its agent is not responding';

/** Saves the script of the manual in a new folder, and starts its webhook. */
async function saveRecipe(context: TestContext) {
  const [webhook, cwd] = await Promise.all([startWebhook(context), agentsOf(context).directory()]);
  await writeFile(join(cwd, 'slack.sh'), block('curl'));
  await symlink(resolve('dist/src/cli/main.js'), join(cwd, 'muster'));
  return { webhook, cwd, env: { HOME: cwd, PATH: `${cwd}:${process.env['PATH']}`, SLACK_URL: webhook.url } };
}

/** Runs the script once, with the list of a healthy agent `ap` that knows these members. */
async function runOnce({ cwd, env }: { cwd: string; env: NodeJS.ProcessEnv }, ...members: readonly object[]) {
  const local = { id: 'ap', isLocal: true, category: 'HEALTHY', peerState: 'HEALTHY' };
  await writeFile(join(cwd, 'list.json'), JSON.stringify([local, ...members]));
  await promisify(execFile)('sh', ['-c', 'exec sh slack.sh < list.json'], { cwd, env });
}

/** Runs the command of the manual against the agent at an address. */
async function watch(context: TestContext, http: string) {
  const { webhook, cwd, env } = await saveRecipe(context);
  const start = () => {
    const script = `exec ${block('--watch').trim()} --http ${http}`;
    const child = spawn('sh', ['-c', script], { cwd, env, stdio: 'ignore' });
    context.onTestFinished(() => void child.kill('SIGKILL'));
    return child;
  };
  let child = start();
  const ranAt = async (): Promise<number> => (await stat(join(cwd, 'sent.json'))).mtimeMs;
  const untilRun = async (after: number): Promise<number> =>
    eventually({ what: 'the script runs', deadlineMs: START_MS, read: ranAt, until: (at) => at > after });
  const untilReceived = async (count: number): Promise<number> =>
    eventually({
      what: `${count} messages`,
      deadlineMs: START_MS,
      read: () => webhook.messages,
      until: ({ length }) => length >= count,
    });
  await untilReceived(1);
  return {
    webhook,
    restart: async (): Promise<void> => {
      child.kill();
      await once(child, 'exit');
      const before = await ranAt();
      child = start();
      await untilRun(before);
    },
    /** Waits for the messages after the greeting. Any message too many fails a later call at the latest. */
    hasSent: async (...messages: readonly unknown[]): Promise<void> => {
      await untilReceived(messages.length + 1);
      expect(webhook.messages).toEqual([GREETING, ...messages]);
    },
  };
}

/** Waits until an agent shows these categories, and then long enough for the watch to see them. */
async function untilShown({ agent }: Pick<Pod, 'agent'>, categories: string): Promise<void> {
  const read = async (): Promise<string> =>
    (await agent.memberlist()).map((member) => ('category' in member ? member.category : '')).join(' ');
  await eventually({ what: categories, deadlineMs: START_MS, read, until: (shown) => shown === categories });
  await delay(POLLS_MS);
}

/** Returns a function that starts a site, whose service URL leads to the servers of its pods. */
function sitesOf(context: TestContext) {
  const mesh = new SidecarMesh(context);
  return async (id: string, ...flags: readonly string[]) => {
    const ingress = new Balancer();
    context.onTestFinished(() => ingress.close());
    const more = ['--service-url', `http://${await ingress.listen()}`, '--check-last-known=true', ...flags];
    const start = async (works = true): Promise<Pod> => {
      const pod = await mesh.start(id, { more, works });
      if (works) ingress.backends.add(pod.serverPort);
      return pod;
    };
    const stop = async (pod: Pod, signal?: NodeJS.Signals): Promise<void> => {
      ingress.backends.delete(pod.serverPort);
      pod.passes = () => false;
      await pod.stop(signal);
    };
    return { ingress, start, stop, first: await start() };
  };
}

describe.concurrent('the recipe for Slack without Prometheus', () => {
  test('a failure gives one message and its end another, despite restarts and a webhook that is down', async (context) => {
    const site = sitesOf(context);
    const http = await closedAddress();
    const [ap, eu] = [await site('ap', '--http-bind', http), await site('eu'), await site('us')];
    await untilShown(ap.first, 'HEALTHY HEALTHY HEALTHY');
    const { webhook, hasSent, restart } = await watch(context, http);
    const failed = expect.stringMatching(/^eu has failed: its service is not ready: .*503/);

    webhook.isDown = true;
    eu.first.passes = () => false;
    await eventually({ what: 'a retry', deadlineMs: START_MS, read: () => webhook.refused, until: (n) => n > 1 });
    webhook.isDown = false;
    await hasSent(failed);

    await eu.stop(eu.first, 'SIGKILL');
    await untilShown(ap.first, 'HEALTHY FAILED HEALTHY');
    await restart();
    await ap.stop(ap.first);
    const watched = await ap.start();
    await untilShown(watched, 'HEALTHY FAILED HEALTHY');
    await hasSent(failed);

    await eu.start();
    await untilShown(watched, 'HEALTHY HEALTHY HEALTHY');
    await hasSent(failed, 'eu is back');
  });

  test('an agent that is cut off gives one message, and its return another', async (context) => {
    const site = sitesOf(context);
    const [ap, ...others] = [await site('ap'), await site('eu'), await site('us')];
    await untilShown(ap.first, 'HEALTHY HEALTHY HEALTHY');
    const { hasSent } = await watch(context, ap.first.agent.http);

    for (const { ingress, first } of others) {
      ingress.backends.clear();
      first.agent.kill('SIGSTOP');
    }
    await hasSent('ap is cut off from the other clusters');
    await untilShown(ap.first, 'HEALTHY UNKNOWN UNKNOWN');

    for (const { ingress, first } of others) {
      ingress.backends.add(first.serverPort);
      first.agent.kill('SIGCONT');
    }
    await untilShown(ap.first, 'HEALTHY HEALTHY HEALTHY');
    await hasSent('ap is cut off from the other clusters', 'ap is no longer cut off');
  });

  test('the only other site has failed if its URL fails too, and its URL may return before its agent', async (context) => {
    const site = sitesOf(context);
    const [ap, eu] = [await site('ap'), await site('eu')];
    await untilShown(ap.first, 'HEALTHY HEALTHY');
    const { hasSent } = await watch(context, ap.first.agent.http);

    await eu.stop(eu.first, 'SIGKILL');
    await hasSent(LOST);
    eu.first.passes = () => true;
    eu.ingress.backends.add(eu.first.serverPort);
    await untilShown(ap.first, 'HEALTHY UNKNOWN');
    await eu.start();
    await untilShown(ap.first, 'HEALTHY HEALTHY');
    await hasSent(LOST, 'eu is back');
  });

  test('the only other site gives one message if its agent is dead before its URL has timed out', async (context) => {
    const site = sitesOf(context);
    const [ap, eu] = [await site('ap'), await site('eu')];
    const silent = createServer();
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    context.onTestFinished(() => silent.close().closeAllConnections());
    await untilShown(ap.first, 'HEALTHY HEALTHY');
    const { hasSent } = await watch(context, ap.first.agent.http);

    eu.ingress.backends.add((silent.address() as AddressInfo).port);
    await eu.stop(eu.first, 'SIGKILL');
    await untilShown(ap.first, 'HEALTHY FAILED');
    await hasSent(LOST);
  });

  test('a cut-off ends when another agent responds, and not when the only other URL fails too', async (context) => {
    const site = sitesOf(context);
    const [ap, eu] = [await site('ap'), await site('eu')];
    await untilShown(ap.first, 'HEALTHY HEALTHY');
    const { hasSent, webhook } = await watch(context, ap.first.agent.http);

    eu.first.agent.kill('SIGSTOP');
    await hasSent('ap is cut off from the other clusters');
    await eu.stop(eu.first, 'SIGKILL');
    await untilShown(ap.first, 'HEALTHY FAILED');
    await hasSent('ap is cut off from the other clusters', LOST);

    await eu.start();
    // The agent and its service can return in one message or in two.
    await context.expect
      .poll(() => webhook.messages.slice(3).join('\n').split('\n').toSorted(), { timeout: START_MS })
      .toEqual(['ap is no longer cut off', 'eu is back']);
  });

  test('a rollout, and maintenance during which all pods stop, give no message', async (context) => {
    const site = sitesOf(context);
    const file = join(await agentsOf(context).directory(), 'overrides');
    const announce = async (reason: string): Promise<void> => {
      await writeFile(`${file}.new`, `cluster:\n  serviceMaintenance: "${reason}"\n`);
      await rename(`${file}.new`, file);
    };
    const [ap, eu] = [await site('ap'), await site('eu', '--overrides-file', file), await site('us')];
    await untilShown(ap.first, 'HEALTHY HEALTHY HEALTHY');
    const { hasSent } = await watch(context, ap.first.agent.http);

    const fresh = await eu.start(false);
    await fresh.agent.handshakes(4);
    fresh.passes = () => true;
    eu.ingress.backends.add(fresh.serverPort);
    await fresh.agent.handshakes(4);
    await eu.stop(eu.first);
    await untilShown(ap.first, 'HEALTHY HEALTHY HEALTHY');

    await announce('database upgrade');
    await untilShown(ap.first, 'HEALTHY MAINTENANCE HEALTHY');
    await eu.stop(fresh);
    await untilShown(ap.first, 'HEALTHY FAILED HEALTHY');
    await announce('');
    const last = await eu.start();
    await untilShown(ap.first, 'HEALTHY HEALTHY HEALTHY');
    await hasSent();

    await eu.stop(last, 'SIGKILL');
    await hasSent(LOST);
  });

  test('on hosts, an announced stop and a restart of the watched agent give no message', async (context) => {
    const agents = agentsOf(context);
    const [http, gossip, data] = await Promise.all([closedAddress(), closedAddress(), agents.directory()]);
    const startAp = async () => agents.start('ap', '--http-bind', http, '--gossip-bind', gossip, '--data-dir', data);
    const startPeer = async (id: string) => agents.start(id, '--join', gossip);
    const ap = await startAp();
    const [eu, us] = await Promise.all([startPeer('eu'), startPeer('us'), startPeer('za')]);
    await untilShown({ agent: ap }, 'HEALTHY HEALTHY HEALTHY HEALTHY');
    const { hasSent } = await watch(context, http);

    us.kill('SIGTERM');
    await untilShown({ agent: ap }, 'HEALTHY HEALTHY STOPPED HEALTHY');
    ap.kill('SIGTERM');
    await ap.exited;
    await untilShown({ agent: await startAp() }, 'HEALTHY HEALTHY STOPPED HEALTHY');
    await hasSent();

    eu.kill('SIGKILL');
    await hasSent(LOST);
  });

  test('a stop during the wait for the test of a URL does not count as that wait', async (context) => {
    const { webhook, cwd, env } = await saveRecipe(context);
    const runWithSleep = async (command: string): Promise<void> => {
      await writeFile(join(cwd, 'sleep'), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
      await runOnce({ cwd, env }, { id: 'eu', category: 'UNKNOWN', peerState: 'DEAD' });
    };

    await expect(runWithSleep('kill $PPID')).rejects.toMatchObject({ signal: 'SIGTERM' });
    await expect(runWithSleep('true')).rejects.toMatchObject({ code: 1 });
    expect(webhook.messages).toEqual([]);

    await runWithSleep('true');
    expect(webhook.messages).toEqual([`${GREETING}\nap is cut off from the other clusters`]);
  });

  test('a wrong or missing SLACK_URL shows before the first outage', async (context) => {
    const { webhook, cwd, env } = await saveRecipe(context);
    const runWith = async (url?: string) => runOnce({ cwd, env: { ...env, SLACK_URL: url } });

    await expect(runWith(`http://${await closedAddress()}`)).rejects.toThrow('curl: (7)');
    await runWith(webhook.url);
    await expect(runWith()).rejects.toThrow('SLACK_URL');
    expect(webhook.messages).toEqual([GREETING]);
  });

  test('a cause arrives as text', async (context) => {
    const { webhook, cwd, env } = await saveRecipe(context);
    const message = '<!channel> &lt; "a" \\ $(echo b)\n<http://127.0.0.1|c>';
    await runOnce({ cwd, env });
    await runOnce({ cwd, env }, { id: 'eu', category: 'DEGRADED', problems: [{ message }] });
    expect(webhook.messages).toEqual([
      GREETING,
      'eu has failed: &lt;!channel&gt; &amp;lt; "a" \\ $(echo b)\n&lt;http://127.0.0.1|c&gt;',
    ]);
  });
});

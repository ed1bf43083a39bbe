import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, type TestContext } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { ERROR_SCHEMA } from '../../../src/http/middleware/errors.ts';
import { inviteBriefly } from '../../helpers/admin/invite-briefly.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { isRunning } from '../../helpers/general/processes.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { startSupervised, untilMatch } from '../../helpers/node/supervised.ts';

const CHECK = ['wait', '--for', 'members>=1', '--timeout'];
const BAD_URL = { MUSTER_SERVICE_URL: 'auth.example.com' };
const FULL = { tags: 'full' };

/** A mesh whose cluster `eu` has no file yet. */
async function newMesh({ onTestFinished }: TestContext) {
  const home = await mkdtemp(join(tmpdir(), 'muster-supervisor-'));
  onTestFinished(async () => rm(home, { recursive: true }));
  const [folder, file] = [join(home, 'acme'), join(home, 'muster.yaml')];
  await outputOf(['init', 'acme', '--dir', folder]);
  const [gossipPort = '', authPort = ''] = (await reservePorts(2)).map(String);
  return {
    folder,
    file,
    env: { MUSTER_CONFIG: file, MUSTER_GOSSIP_BIND: `127.0.0.1:${gossipPort}` },
    invite: async (endsAt = Date.now() + DAY_MS) =>
      inviteBriefly(folder, 'eu', { host: '127.0.0.1', gossipPort, authPort }, endsAt),
  };
}

describe.concurrent('supervision', () => {
  it('outlasts a missing and a cut file, shows none of its keys, and recovers', async (context) => {
    const { file, env, invite } = await newMesh(context);
    const pod = await startSupervised(context, { env });
    const failedProbes = await pod.startKubelet();
    await untilMatch(pod.memberlist, /^503 .*muster\.yaml/);
    const missing = await pod.memberlist();
    expect(ERROR_SCHEMA.parse(JSON.parse(missing.slice(4))).code).toBe('AGENT_UNAVAILABLE');
    expect(await pod.probe('/metrics')).toMatch(/^503/);

    const text = await invite();
    const [, key = ''] = /PRIVATE KEY-----\s+(\S+)/.exec(text) ?? [];
    await writeFile(file, text.slice(0, text.indexOf(key) + key.length));
    await untilMatch(pod.memberlist, /^503 .*(?:tls|key)/);
    expect((await pod.memberlist()) + pod.output()).not.toContain(key.slice(-16));

    await writeFile(file, text);
    expect(await pod.exec(...CHECK, '50s')).toMatchObject({ code: 0 });
    expect(await pod.probe('/metrics')).toMatch(/^200 .*\nmuster_members/s);
    expect(await failedProbes()).toEqual([]);
  });

  it('gives commands the cause of an invalid variable, and leaves them unsupervised', async (context) => {
    const pod = await startSupervised(context, { env: BAD_URL });
    await untilMatch(pod.memberlist, /^503 .*MUSTER_SERVICE_URL/);
    const stderr = expect.stringContaining('MUSTER_SERVICE_URL');
    expect(await pod.exec('members')).toMatchObject({ code: 1, stderr });
    expect(await pod.exec(...CHECK, '1s')).toMatchObject({ code: 1, stderr });
    expect(JSON.stringify(await pod.exec('doctor'))).toContain('MUSTER_SERVICE_URL');
    expect(await pod.exec('agent', '--print-config')).toMatchObject({ code: 2, stderr });
    expect(await pod.exec('agent', '--help')).toMatchObject({ code: 0, stdout: expect.stringContaining('Usage') });
    const plain = await runMuster(['agent'], { env: { ...BAD_URL, MUSTER_SUPERVISE: 'false' } });
    expect(plain).toMatchObject({ code: 2, stderr });
    pod.supervisor.kill('SIGTERM');
    expect(await pod.exited).toEqual({ code: 0, signal: null });
  });

  it('serves and logs the name of a misspelt flag, but not its value', FULL, async (context) => {
    const pod = await startSupervised(context, {}, '--service-check-headers=Authorization=Basic c2VjcmV0');
    const ready = async () => pod.probe('/readyz');
    for (const read of [ready, pod.memberlist, pod.output]) await untilMatch(read, /--service-check-headers/);
    expect((await ready()) + (await pod.memberlist()) + pod.output()).not.toContain('c2VjcmV0');
  });

  it('fails no probe in a crash loop, also with a mistyped MUSTER_SUPERVISE and the debug log', async (context) => {
    const pod = await startSupervised(context, { env: { MUSTER_SUPERVISE: 'ture', MUSTER_LOG_LEVEL: 'debug' } });
    const failedProbes = await pod.startKubelet();
    expect(await pod.memberlist()).toMatch(/^200/);
    for (const pause of [1_000, 2_000, 4_000]) {
      process.kill(pod.agentPid(), 'SIGKILL');
      await untilMatch(pod.output, new RegExp(`SIGKILL","restartInMs":${pause}`));
      await untilMatch(pod.memberlist, /^200/);
    }
    expect(await failedProbes()).toEqual([]);
    expect(pod.output()).toContain('must be true or false');
  });

  it('begins the backoff anew when a file changes', async (context) => {
    const { file, env } = await newMesh(context);
    const pod = await startSupervised(context, { env });
    await untilMatch(pod.output, /"restartInMs":4000/);
    await writeFile(file, 'typo: 1');
    await untilMatch(pod.output, /typo.*"restartInMs":1000/);
    expect(await pod.memberlist()).toMatch(/^503 .*typo/);
  });

  it.for(['GOSSIP', 'HTTP', 'METRICS'])('waits for the port of MUSTER_%s_BIND', async (name, context) => {
    const [port] = await reservePorts(1);
    const other = createServer().listen(port, '127.0.0.1').unref();
    await once(other, 'listening');
    const pod = await startSupervised(context, { env: { [`MUSTER_${name}_BIND`]: `127.0.0.1:${port}` } });
    await untilMatch(pod.output, new RegExp(`AGENT_DOWN.*in use.*MUSTER_${name}_BIND`));
    other.close();
    await untilMatch(pod.output, /"READY"/);
    expect(pod.supervisor.exitCode).toBeNull();
  });

  it.for(['a renewal', 'a new file'])('heals an expired certificate by %s', async (remedy, context) => {
    const { folder, file, env, invite } = await newMesh(context);
    await writeFile(file, await invite(Date.now() - 60_000));
    const pod = await startSupervised(context, { env });
    const failedProbes = await pod.startKubelet();
    expect(await pod.memberlist()).toMatch(/^503 .*expired at .*muster renew/);
    expect(await pod.exec(...CHECK, '1s')).toMatchObject({ code: 1, stderr: expect.stringContaining('expired') });
    expect(await pod.probe('/metrics')).toMatch(/^muster_gossip_certificate_renewal_due 1/m);
    if (remedy === 'a new file') await writeFile(file, await invite());
    else await outputOf(['renew', '--yes', '--dir', folder, '--http', `127.0.0.1:${pod.httpPort}`]);
    await untilMatch(pod.memberlist, /^200/);
    expect(await failedProbes()).toEqual([]);
    expect(pod.output()).not.toContain('AGENT_DOWN');
  });

  it('passes SIGHUP on, and stops cleanly when both processes get SIGTERM', async (context) => {
    const pod = await startSupervised(context);
    await untilMatch(pod.output, /"READY"/);
    pod.supervisor.kill('SIGHUP');
    await untilMatch(pod.output, /"RELOADED"/);
    const agent = pod.agentPid();
    // The agent waits until both signals are on their way.
    process.kill(agent, 'SIGSTOP');
    process.kill(agent, 'SIGINT');
    pod.supervisor.kill('SIGTERM');
    await pod.probe('/readyz');
    process.kill(agent, 'SIGCONT');
    expect(await pod.exited).toEqual({ code: 0, signal: null });
    expect(pod.output()).toContain('"STOPPED"');
  });

  it('kills the agent at a second signal, and exits with 1', async (context) => {
    const pod = await startSupervised(context);
    await untilMatch(pod.output, /"READY"/);
    const agent = pod.agentPid();
    process.kill(agent, 'SIGSTOP');
    pod.supervisor.kill('SIGTERM');
    pod.supervisor.kill('SIGINT');
    expect([await pod.exited, isRunning(agent)]).toEqual([{ code: 1, signal: null }, false]);
  });

  it.for(['/livez', '/readyz'])('leaves no orphan if it is killed as soon as %s passes', async (path, context) => {
    const pod = await startSupervised(context);
    await untilMatch(async () => pod.probe(path), /^200/);
    pod.supervisor.kill('SIGKILL');
    await pod.exited;
    expect(await pod.memberlist()).toContain('fetch failed');
  });

  it('responds during a flood of silent, endless and pipelined requests, and bounds its connections', async (context) => {
    const pod = await startSupervised(context, { env: BAD_URL });
    await untilMatch(pod.output, /AGENT_DOWN/);
    const payloads = ['', 'GET /', 'A'.repeat(200_000), 'GET /metrics HTTP/1.1\r\n\r\n'.repeat(2_000), '\0\xff'];
    for (const port of [pod.httpPort, pod.metricsPort]) {
      for (let count = 0; count < 1_000; count += 1) {
        const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => undefined);
        context.onTestFinished(() => void socket.destroy());
        await once(socket, 'connect');
        socket.write(payloads[count % payloads.length] ?? '');
      }
    }
    expect(await pod.probe('/livez')).toMatch(/^200/);
    expect(await pod.memberlist()).toMatch(/^503/);
    expect(readdirSync(`/proc/${pod.supervisor.pid}/fd`).length).toBeLessThan(1_100);
    expect(pod.output()).not.toContain('SUPERVISOR_PROBLEM');
  });

  it('lets only so many scrapes wait for an agent that stands still', async (context) => {
    const pod = await startSupervised(context);
    await untilMatch(pod.output, /"READY"/);
    process.kill(pod.agentPid(), 'SIGSTOP');
    const scrapes = Array.from({ length: 257 }, async () => pod.probe('/metrics'));
    expect(await Promise.race(scrapes)).toMatch(/^503/);
    process.kill(pod.agentPid(), 'SIGCONT');
    expect((await Promise.all(scrapes)).filter((response) => response.startsWith('200'))).toHaveLength(256);
  });

  it('replaces an agent that hangs, and fails no probe meanwhile', FULL, async (context) => {
    const pod = await startSupervised(context);
    const failedProbes = await pod.startKubelet();
    process.kill(pod.agentPid(), 'SIGSTOP');
    expect(await pod.probe('/metrics')).toMatch(/^503/);
    await untilMatch(pod.output, /did not respond for 20 s/);
    await untilMatch(pod.memberlist, /^200/);
    expect(await failedProbes()).toEqual([]);
  });

  it('ends the wait for an agent that never gets ready, and keeps an expired one for longer', FULL, async (context) => {
    const { file, env, invite } = await newMesh(context);
    await writeFile(file, await invite(Date.now() - 60_000));
    const expired = await startSupervised(context, { env });
    await untilMatch(expired.output, /"READY"/);
    execFileSync('mkfifo', [`${file}.fifo`]);
    const blocked = await startSupervised(context, { env: { MUSTER_CONFIG: `${file}.fifo` } });
    await untilMatch(async () => blocked.probe('/readyz'), /^503/);
    const failedProbes = await blocked.startKubelet();
    expect(blocked.output()).not.toContain('AGENT_DOWN');
    await untilMatch(blocked.memberlist, /^503 .*did not respond for 60 s/);
    expect(await failedProbes()).toEqual([]);
    expect(expired.output()).not.toContain('AGENT_DOWN');
  });
});

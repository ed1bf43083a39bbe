import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

const NAME_SERVER = '127.53.0.87';
const MOUNT = 'mount --bind "$0/resolv.conf" /etc/resolv.conf && mount --bind "$0/hosts" /etc/hosts && exec "$@"';

test.each(['localhost', 'own-pod'])(
  'silent DNS: the check at %s works, and the agent stops',
  { concurrent: false },
  async (host) => {
    const folder = await mkdtemp(join(tmpdir(), 'muster-dns-'));
    await writeFile(join(folder, 'resolv.conf'), `nameserver ${NAME_SERVER}\n`);
    await writeFile(join(folder, 'hosts'), '127.0.0.1 localhost\n127.0.0.1 own-pod\n');
    const dns = createSocket('udp4').bind(53, NAME_SERVER);
    const asked = once(dns, 'message');
    let status = 503;
    const { url } = await listen(
      createServer((_, response) => response.writeHead(status).end()),
      'http',
    );
    const flags = [`--service-check-url=${url.replace('127.0.0.1', host)}`, '--join=a.test:1,b.test:1,c.test:1'];
    // Each lookup then outlasts the test.
    const env = { RES_OPTIONS: 'timeout:30 attempts:5' };
    const agent = new AgentProcess('shop', flags, { env, inside: ['unshare', '--mount', 'sh', '-c', MOUNT, folder] });
    onTestFinished(async () => {
      agent.kill('SIGKILL');
      dns.close();
      await rm(folder, { recursive: true });
    });
    await Promise.all([agent.ready(), asked]);
    status = 200;
    await agent.waitFor(([own]) => own?.service?.status === 'READY', HANG_MS, 'its service is READY');
    agent.kill('SIGTERM');
    await expect.poll(() => agent.isRunning, { timeout: HANG_MS }).toBe(false);
  },
);

import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

const PASSING = [200, 302, 401, 404, 500, 501];
const FAILING = [502, 503, 504, undefined];

/** A member whose server responds only to a GET with its own `Host`, and only if it has a status. */
async function memberWith(status: number | undefined): Promise<object> {
  const server = createServer(({ method, headers }, response) => {
    if (status === undefined || method !== 'GET' || headers.host !== host) response.destroy();
    else response.writeHead(status).end();
  });
  const { url } = await listen(server, 'http');
  const host: string = new URL(url).host;
  return { id: host, url };
}

test('examples/haproxy: without a new list, it drops only the servers with no response, 502, 503 or 504', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'muster-haproxy-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const name of ['handler.py', 'haproxy.cfg']) cpSync(join('examples/haproxy', name), join(cwd, name));
  const members = await Promise.all([...PASSING, ...FAILING].map(memberWith));
  const env = { PATH: `${process.env['PATH']}:/usr/sbin`, LISTEN: await closedAddress() };
  const handler = promisify(execFile)('./handler.py', { cwd, env });
  handler.child.stdin?.end(JSON.stringify(members));
  await handler;
  const pid = Number.parseInt(readFileSync(join(cwd, 'haproxy.pid'), 'utf8'), 10);
  onTestFinished(() => void process.kill(pid));

  const request = async () => (await responseOf(get(`http://${env.LISTEN}`, { agent: false }))).resume().statusCode;
  const statuses = async () => new Set(await Promise.all(Array.from({ length: 2 * members.length }, request)));
  await expect.poll(statuses, { timeout: HANG_MS, interval: 500 }).toEqual(new Set(PASSING));
});

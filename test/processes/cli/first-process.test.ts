import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { exitOf, startMuster } from '../../helpers/general/program.ts';

/** As in a container, the command has the process id 1. */
const inside = ['unshare', '--user', '--map-root-user', '--pid', '--kill-child'];

test.for([
  ['wait --for ready --timeout 10s', 'SIGTERM', 143],
  ['wait --for ready --timeout 10s', 'SIGINT', 130],
  // This one handles the signal itself.
  ['members --watch', 'SIGTERM', 0],
] as const)('as the first process, muster %s ends on %s with %i', async ([line, signal, code]) => {
  const agent = createServer((_request, response) => response.writeHead(503).end()).listen(0, '127.0.0.1');
  onTestFinished(() => void agent.close());
  await once(agent, 'listening');
  const env = { MUSTER_HTTP: `127.0.0.1:${(agent.address() as AddressInfo).port}` };
  const unshare = startMuster(line.split(' '), { inside, env });
  onTestFinished(() => void unshare.kill('SIGKILL'));
  await once(agent, 'request');
  process.kill(Number.parseInt(readFileSync(`/proc/${unshare.pid}/task/${unshare.pid}/children`, 'utf8'), 10), signal);
  expect(await exitOf(unshare)).toEqual({ code, signal: null });
});

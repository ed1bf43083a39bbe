import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS, START_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

const MAINTENANCE = ['--service-maintenance', 'new database'];

async function doctor({ http, gossip }: AgentProcess, more: Readonly<Record<string, string>> = {}) {
  return runMuster(['doctor'], { env: { MUSTER_HTTP_BIND: http, MUSTER_GOSSIP_BIND: gossip, ...more } });
}

async function untilReported(agent: AgentProcess, path: string, pattern: RegExp): Promise<void> {
  const read = async (): Promise<string> => (await agent.get(path)).text();
  await eventually({
    what: `${path} matches ${pattern}`,
    deadlineMs: START_MS,
    read,
    until: (text) => pattern.test(text),
  });
}

test.for([
  {
    flags: MAINTENANCE,
    peer: /^skipped +peer .*eu is in maintenance, and its agent does not respond$/,
    alone: 'warning',
    code: 0,
  },
  { flags: [], peer: /^problem +peer +eu /, alone: 'problem', code: 3 },
])(
  'doctor: a silent peer and the isolation are problems, unless it is in maintenance: $flags',
  async (row, context) => {
    const agents = agentsOf(context);
    const eu = await agents.start('eu', ...row.flags);
    const us = await agents.start('us', '--join', eu.gossip);
    await us.waitFor((members) => members.length === 2, HANG_MS, 'eu has joined');
    eu.kill('SIGKILL');
    await us.waitFor(([first]) => first?.peerState === 'DEAD', HANG_MS, 'eu is dead');
    await untilReported(us, '/readyz', /"isolated":true/);
    const { stdout, code } = await doctor(us, { MUSTER_JOIN: eu.gossip });
    expect(stdout.match(/^\w+ +peer .*eu.*/gm)).toEqual([expect.stringMatching(row.peer)]);
    expect(stdout).toMatch(new RegExp(`^${row.alone} +isolated `, 'm'));
    expect(code, stdout).toBe(row.code);
  },
);

test('doctor: a maintenance does not excuse the isolation if another peer is lost too', async (context) => {
  const agents = agentsOf(context);
  const us = await agents.start('us');
  const join = ['--join', us.gossip];
  const peers = await Promise.all([agents.start('eu', ...join, ...MAINTENANCE), agents.start('ap', ...join)]);
  await us.waitFor((members) => members.length === 3, HANG_MS, 'both have joined');
  for (const peer of peers) peer.kill('SIGKILL');
  await untilReported(us, '/readyz', /"isolated":true/);
  expect((await doctor(us)).stdout).toMatch(/^problem +isolated /m);
});

test('doctor: in a maintenance, a failing server is a warning with its cause, and the ingress is not blamed', async (context) => {
  const statuses: Record<string, number> = { '/local': 503, '/public': 502 };
  const { url } = await listen(
    createServer((request, response) => response.writeHead(statuses[request.url ?? ''] ?? 200).end()),
  );
  const checks = ['--service-url', url, '--service-check-url', `${url}/local`, '--service-public-check', '/public'];
  const eu = await agentsOf(context).start('eu', ...checks, ...MAINTENANCE);
  const once = async (reported: RegExp): Promise<string> => {
    await untilReported(eu, '/api/v1alpha1/local/info', reported);
    const { stdout, code } = await doctor(eu);
    expect(code, stdout).toBe(0);
    return stdout;
  };

  const ofServer = await once(/the health check returned 503.*"verdict":"failed"/);
  expect(ofServer).toMatch(/^warning +service +is in maintenance: new database\. .*the health check returned 503/m);
  expect(ofServer).toMatch(/^warning +public check .*fix that first$/m);
  expect(ofServer).not.toMatch(/ingress|servicePublicCheck/);
  expect(await eu.memberlist()).toMatchObject([{ category: 'MAINTENANCE', service: { status: 'UNKNOWN' } }]);

  statuses['/local'] = 200;
  expect(await once(/its public URL returned 502/)).toMatch(/^warning +service .*working in its pod.*ingress/m);

  statuses['/public'] = 200;
  expect(await once(/"passesServiceCheck":true/)).toMatch(/^ok +service +is in maintenance: new database$/m);

  statuses['/'] = 502;
  expect((await doctor(eu)).stdout).toMatch(/^warning +service URL .*it returned 502/m);
});

test('doctor: tells a peer that is only cut off from gossip from one whose server is lost too', async (context) => {
  const agents = agentsOf(context);
  const { url, stop } = await listen(createServer((_request, response) => response.end()));
  const eu = await agents.start('eu', '--service-url', url, '--service-check-url', url);
  const us = await agents.start('us', '--join', eu.gossip);
  await us.waitFor((members) => members.length === 2, HANG_MS, 'eu has joined');
  eu.kill('SIGKILL');
  await us.waitFor(([first]) => first?.peerState === 'DEAD', HANG_MS, 'eu is dead');
  expect((await doctor(us)).stdout).toMatch(/^warning +dead member +eu is DEAD, but .* still responds/m);
  stop();
  expect((await doctor(us)).stdout).toMatch(/^warning +dead member +eu is DEAD, and .* fails from here too/m);
});

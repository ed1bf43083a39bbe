import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

test('doctor: takes the id, mesh, address and checkLastKnown from an agent that has them as flags', async (context) => {
  const { url } = await listen(createServer((_request, response) => response.end()));
  const flags = ['--service-url', url, '--service-check-url', url, '--check-last-known=false'];
  const [, { http }] = await agentsOf(context).startThree(['a', 'b', 'c'], ...flags);
  expect(await runMuster(['wait', '--for=services=3', '--http', http])).toMatchObject({ code: 0 });
  const { code, stdout } = await runMuster(['doctor', '--http', http]);
  expect(stdout).not.toMatch(/^problem|failover|knows no address/m);
  expect(stdout.match(/connections work in both directions/g)).toHaveLength(2);
  expect(code).toBe(0);
});

test("doctor: finds a member's address that leads to another agent, or to this one", async (context) => {
  const agents = agentsOf(context);
  const a = await agents.start('a');
  const b = await agents.start('b', '--join', a.gossip);
  const address = b.gossip.replace('127.0.0.1', 'localhost');
  await agents.start('c', '--join', a.gossip, '--gossip-advertise', address);
  for (const { http } of [a, b]) {
    expect(await runMuster(['wait', '--for=member=c', '--http', http])).toMatchObject({ code: 0 });
    const { code, stdout } = await runMuster(['doctor', '--http', http]);
    expect(stdout).toContain(`${address} is the address of c, but leads to b`);
    expect(code).toBe(3);
  }
});

test('doctor: does not call gossip unencrypted because it lacks the certificate of the agent', async (context) => {
  const agents = agentsOf(context);
  await agents.certify('a');
  const { http } = await agents.start('a');
  expect((await runMuster(['doctor', '--http', http])).stdout).toMatch(/^skipped +certificate .*^skipped +peer /ms);
});

test('doctor -o json: has the findings and the exit code of the text, and nothing about unused features', async (context) => {
  const { http } = await agentsOf(context).start('a', `--policy-key=${newUserKey().publicKey}`);
  const healthy = await runMuster(['doctor', '--http', http, '-o', 'json']);
  const findings = ['settings', 'certificate', 'agent', 'versions'].map((check) => ({ check, status: 'ok' }));
  expect([healthy.code, JSON.parse(healthy.stdout)]).toMatchObject([0, { ok: true, findings }]);
  const down = await runMuster(['doctor', '--http', await closedAddress(), '-o', 'json']);
  expect([down.code, JSON.parse(down.stdout)]).toMatchObject([
    3,
    { ok: false, findings: [{}, {}, { check: 'agent', status: 'problem' }] },
  ]);
  expect(await runMuster(['doctor', '--http', http, '-o', 'xml'])).toMatchObject({ code: 2, stdout: '' });
});

test('an agent that checks itself says so in its log, and once in doctor', async (context) => {
  const http = await closedAddress();
  const env = { MUSTER_HTTP_BIND: http, MUSTER_SERVICE_CHECK_URL: `http://${http}/healthz` };
  const warnings = async (given = {}) =>
    (await runMuster(['doctor', '--http', http], { env: given })).stdout.match(/^warning .*would check itself/gm);
  expect(await warnings(env)).toHaveLength(1);
  const agent = await agentsOf(context).start('a', '--http-bind', http, '--service-check-url', `tcp://${http}`);
  expect(agent.logged('MUSTER_CONFIG_MISREAD')).toMatchObject([{ msg: expect.stringContaining('would check itself') }]);
  expect(await warnings()).toHaveLength(1);
  expect(await warnings(env)).toHaveLength(1);
});

test('doctor: names the failure of a server that is down, and does not blame its ingress', async (context) => {
  const url = `http://${await closedAddress()}`;
  const agent = await agentsOf(context).start('a', '--service-url', url, '--service-check-url', url);
  const { stdout } = await runMuster(['doctor', '--http', agent.http]);
  expect(stdout).toContain('failing its health check (connection refused)');
  expect(stdout).not.toContain('ingress');
});

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { InvitedMesh } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

test("with the manual's headers, a server behind basic auth passes its check, and nothing shows the password", async () => {
  const secret = btoa('muster:secret');
  const { url } = await listen(
    createServer(({ headers }, response) => {
      const status = headers['x-forwarded-proto'] === 'https' ? 200 : 302;
      response.writeHead(headers.authorization === `Basic ${secret}` ? status : 401).end();
    }),
  );
  const manual = await readFile('docs/reference/health.md', 'utf8');
  const mesh = await InvitedMesh.init({});
  const cluster = { serviceUrl: url, serviceCheckUrl: url };
  const env = {
    MUSTER_CONFIG: await mesh.invite('shop', {}),
    MUSTER_OVERRIDES_FILE: await mesh.write('overrides.yaml', JSON.stringify({ cluster })),
    MUSTER_SERVICE_CHECK_HEADERS: /^# The key holds JSON, such as (.*)$/m.exec(manual)?.[1] ?? '',
  };
  const agent = await mesh.start('shop', { env }, '--log-level', 'debug', '--record', mesh.path('recording'));
  await agent.waitFor(([own]) => own?.service?.status === 'READY', HANG_MS, 'its service is READY');

  const options = { env: { ...env, MUSTER_HTTP: agent.http, MUSTER_GOSSIP_BIND: agent.gossip } };
  const commands = [['doctor'], ['info', '-o', 'json'], ['members', '-o', 'json'], ['agent', '--print-config']];
  const outputs = await Promise.all(commands.map(async (args) => runMuster(args, options)));
  agent.kill('SIGTERM');
  await agent.exited;
  for (const shown of [...outputs, agent.log, await readFile(mesh.path('recording'), 'utf8')]) {
    expect(JSON.stringify(shown)).toMatch(/shop|service/);
    expect(JSON.stringify(shown)).not.toContain(secret);
  }
});

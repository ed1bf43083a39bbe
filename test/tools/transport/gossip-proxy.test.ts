import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { type LogLine, MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { formed, joinCauses, namedAgents } from '../../helpers/node/named-agents.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { type ForwardProxy, startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { startHaproxy } from '../../helpers/transport/haproxy.ts';

const IDS = ['eu', 'us', 'ap'];
const credentials = { user: 'ana', password: 'open-sesame' };
/** The password, also as it is sent. */
const SECRET = new RegExp(`sesame|${btoa('ana:open-sesame').slice(0, 16)}`);

let ports: readonly number[];
let http: ForwardProxy;
let socks: ForwardProxy;
let folder: string;

beforeAll(async () => {
  ports = await reservePorts(IDS.length);
  const names = IDS.map((id) => `${id}.test`);
  http = await startForwardProxy({ credentials, names, ports });
  socks = await startForwardProxy({ kind: 'socks5', credentials, names });
  folder = await mkdtemp(join(tmpdir(), 'muster-gossip-proxy-'));
});

afterAll(async () => Promise.all([http.stop(), socks.stop(), rm(folder, { recursive: true })]));

const publicOf = (id: string): string => `${id}.test:${ports[IDS.indexOf(id)]}`;

/** The variables of an agent that resolves no names. */
function behind(proxy: string, id: string, ...bootstrap: readonly string[]): Record<string, string> {
  return {
    TEST_NAMES: 'unknown',
    MUSTER_GOSSIP_PROXY: proxy,
    MUSTER_GOSSIP_ADVERTISE: publicOf(id),
    MUSTER_JOIN: bootstrap.join(),
    MUSTER_LOG_LEVEL: 'trace',
  };
}

const bound = (id: string): readonly string[] => ['--gossip-bind', `127.0.0.1:${ports[IDS.indexOf(id)]}`];

describe('--gossip-proxy with credentials', () => {
  test('forms a mesh through http, https and socks5 proxies that alone resolve the names', async () => {
    const ca = await makeCa();
    await writeFile(join(folder, 'ca.pem'), ca.cert);
    const tls = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
    const front = await startHaproxy({ https: { tls, rules: `server proxy ${http.address}` } });
    onTestFinished(front.stop);
    const https = `https://ana:open-sesame@${front.addresses.https}`;

    const { start, envOf } = namedAgents();
    const bootstrap = [publicOf('eu'), `dns://${publicOf('us')}`];
    const agents = await Promise.all([
      start('eu', bound('eu'), { env: behind(http.url, 'eu', ...bootstrap) }),
      start('us', bound('us'), { env: behind(socks.url, 'us', ...bootstrap) }),
      start('ap', bound('ap'), {
        env: { ...behind(https, 'ap', ...bootstrap), NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem') },
      }),
    ]);
    await formed(...agents);
    expect(await http.log()).toContain(`CONNECT ${publicOf('us')} `);
    expect(await socks.log()).toContain(`connected to ${publicOf('eu')}`);
    expect(agents.flatMap(({ other }) => other)).toEqual([]);

    const env = { ...(await envOf('eu')), ...behind(http.url, 'eu', ...bootstrap), MUSTER_HTTP_BIND: agents[0].http };
    const doctor = await runMuster(['doctor'], { env: { ...env, MUSTER_GOSSIP_BIND: `127.0.0.1:${ports[0]}` } });
    expect(doctor.stdout.match(/connections work in both directions/g)).toHaveLength(2);
    expect(doctor.stdout).not.toMatch(SECRET);
    expect(doctor.stderr).toBe('');
  });

  test('shows the password in no log, response, recording or reload message', async () => {
    const [config, recording] = [join(folder, 'muster.yaml'), join(folder, 'recording')];
    await writeFile(config, `gossip:\n  proxy: ${http.url}\n`, { mode: 0o600 });
    const flags = ['--config', config, '--record', recording, '--log-level', 'trace', '--join', publicOf('us')];
    const agent = await namedAgents().start('eu', flags);
    await joinCauses(agent);
    for (const [line, code] of [
      [`proxy: ${socks.url}`, 'RESTART_NEEDED'],
      ['proxy: http://ana:open-sesame', 'RELOAD_REFUSED'],
    ] as const) {
      await writeFile(config, `gossip:\n  ${line}\n`);
      agent.kill('SIGHUP');
      await eventually({ what: code, read: () => agent.logged(code), until: (lines) => lines.length > 0 });
    }
    for (const path of ['/', '/readyz', '/metrics', '/api/v1alpha1/local/info', MEMBERLIST]) {
      for (const accept of ['text/html,*/*', '*/*']) {
        const response = await agent.get(path, { accept });
        expect(response.status, path).toBe(200);
        expect(await response.text()).not.toMatch(SECRET);
      }
    }
    agent.kill('SIGTERM');
    await agent.exited;
    const printed = await runMuster(['agent', '--print-config', '--gossip-proxy', http.url]);
    const mistyped = await runMuster(['agent', '--print-config', `--gossip-prox=${http.url}`]);
    expect(printed.stdout).toContain(`http://(not shown)@${http.address}`);
    expect(JSON.stringify([agent.log, agent.other, printed, mistyped])).not.toMatch(SECRET);
    expect(await readFile(recording, 'latin1')).not.toMatch(SECRET);
  });

  test.each([
    ['a wrong password', () => [http.url.replace('open', 'shut'), publicOf('us')], /40[17]/],
    ['a wrong password for SOCKS5', () => [socks.url.replace('open', 'shut'), publicOf('us')], /password|credentials/],
    ['a port that the proxy forbids', () => [http.url, 'us.test:1'], /403/],
    ['a peer that is down', () => [http.url, publicOf('us')], /50\d/],
    ['a peer that is down behind SOCKS5', () => [socks.url, publicOf('us')], /refused/],
    ['a proxy that is down', () => [`http://ana:open-sesame@127.0.0.1:${ports[2]}`, publicOf('us')], /refused/],
  ])('JOIN_FAILED names the proxy for %s, which is no refusal by the peer', async (_, given, cause) => {
    const [proxy = '', target = ''] = given();
    const log: LogLine[] = [];
    const node = localNode({
      id: 'eu',
      join: [target],
      flags: { gossipProxy: proxy, logLevel: 'trace', rpcTimeout: `${HANG_MS}ms` },
      log: (line) => log.push(JSON.parse(line) as LogLine),
    });
    onTestFinished(async () => node.stop());
    await node.start();
    const logged = (wanted: string): readonly LogLine[] => log.filter(({ code }) => code === wanted);
    const causes = String(await joinCauses({ logged }));
    expect(causes).toMatch(new RegExp(`^${target}: .*proxy \\w+://${proxy.split('@')[1]}`));
    expect(causes.replaceAll(/:\d+/g, '')).toMatch(cause);
    const reason = causes.includes('returned "connection refused"') ? 'closed' : 'unreachable';
    expect(logged('HANDSHAKE_FAILED')[0]).toMatchObject({ reason });
    const warned = { server: target, reason: expect.stringMatching(cause) };
    expect(logged('PROXY_FAILED')).toMatchObject(/returned 50\d/.test(causes) ? [] : [warned]);
    expect(JSON.stringify(log)).not.toMatch(SECRET);
  });
});

test('gossip ignores HTTPS_PROXY, HTTP_PROXY and ALL_PROXY', async () => {
  const { start } = namedAgents();
  const closed = `http://127.0.0.1:${ports[2]}`;
  const env = { HTTPS_PROXY: closed, HTTP_PROXY: closed, ALL_PROXY: closed, MUSTER_JOIN: publicOf('eu') };
  const eu = await start('eu', [...bound('eu'), '--gossip-advertise', publicOf('eu')], { env });
  const us = await start('us', [], { env });
  await formed(eu, us);
  await expect
    .poll(() => us.logged('JOINED'), { timeout: HANG_MS })
    .toMatchObject([{ target: publicOf('eu'), peer: 'eu' }]);
});

/**
 * Runs the shell blocks of examples/compose/README.md, and the commands in the comment of with-certificates.yaml, in
 * one shell against the engine of scripts/with-compose.sh.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect } from 'vitest';
import { commandsInComments } from '../../cluster/lab/manual.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';

const FILES = ['examples/compose/compose.yaml', 'examples/compose/with-certificates.yaml'];
const POLL = { timeout: START_MS, interval: 500 };
const blocks = [
  ...(readFileSync('examples/compose/README.md', 'utf8').match(/(?<=^```sh\n)[^`]+/gm) ?? []),
  ...commandsInComments('examples/compose/with-certificates.yaml'),
];
const [up, services, stopServer, stopAgent, down, upWithCertificates, doctor, remove, ...untested] = blocks;
const step = procedure();
let run: (commands: string | undefined) => Promise<string>;
let close: () => Promise<void>;

beforeAll(async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'muster-compose-'));
  for (const file of FILES) cpSync(file, join(cwd, file));
  const shell = spawn(resolve('scripts/with-compose.sh'), ['bash'], { cwd, stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(shell, 'close');
  // If the shell has ended, `run` reports that.
  shell.stdin.on('error', () => undefined);
  const lines = createInterface({ input: shell.stdout })[Symbol.asyncIterator]();
  run = async (commands = 'false') => {
    shell.stdin.write(
      `{ ${commands.trim().replaceAll('\n', ' && ')}; } </dev/null 2>&1; printf '\\nstatus=%s\\n' $?\n`,
    );
    let output = '';
    for (;;) {
      const line = await lines.next();
      if (line.done === true || /^status=[1-9]/.test(line.value)) throw new Error(`${commands} failed:\n${output}`);
      if (line.value === 'status=0') return output;
      output += `${line.value}\n`;
    }
  };
  close = async () => {
    shell.stdin.end();
    await closed;
    rmSync(cwd, { recursive: true });
  };
  await run(`export HOME=$PWD
    npx() { '${process.execPath}' '${resolve('dist/src/cli/main.js')}' "\${@:2}"; }
    curl() { command curl --silent --max-time 10 "$@"; }`);
});
afterAll(async () => close());

const urls = async () => (await run(services)).match(/web-\w/g)?.toSorted();
async function states(): Promise<readonly string[]> {
  const members = JSON.parse(await run('curl http://127.0.0.1:8080/api/v1alpha1/memberlist')) as MemberJson[];
  return members.map(({ id, peerState }) => `${id} ${peerState}`);
}

async function expectFailuresToShow(): Promise<void> {
  await run(stopServer);
  await expect.poll(urls, POLL).toEqual(['web-a', 'web-c']);
  await expect.poll(states, POLL).toEqual(['a HEALTHY', 'b HEALTHY', 'c HEALTHY']);
  expect(await run(stopAgent)).toMatch(/^c .*left/im);
  expect(await states()).toEqual(['a HEALTHY', 'b HEALTHY', 'c DEAD']);
}

step('Compose: each agent is built from the Dockerfile, and ports are published only on loopback', async () => {
  expect(untested).toEqual([]);
  const build = { context: resolve('.'), dockerfile: 'Dockerfile' };
  for (const file of FILES) {
    const config: unknown = JSON.parse(await run(`OWNER=1 docker compose -f '${resolve(file)}' config --format json`));
    const ports = [{ host_ip: '127.0.0.1' }];
    expect(config).toMatchObject({ services: { a: { build, ports }, b: { build }, c: { build } } });
  }
});

step('Compose: three agents list their servers, and the page is on the host', async () => {
  await run(up);
  await expect.poll(urls, POLL).toEqual(['web-a', 'web-b', 'web-c']);
  expect(await run('curl --fail --location --header Accept:text/html http://127.0.0.1:8080')).toContain('<table');
  const log = await run('docker compose logs');
  expect(log).toContain('"READY"');
  expect(log).not.toMatch(/ID_IN_USE|HTTP_ON_LOOPBACK/);
});

step("Compose: the engine's bridge has a fixed MAC address, and containers get no public resolver", async () => {
  expect(await run('ip -brief link show type bridge')).toContain('02:00:00:00:00:01');
  const resolvers = await run('docker compose exec web-a cat /etc/resolv.conf');
  expect(resolvers.match(/(?<=^nameserver )\S+/gm)).toEqual(['10.89.0.1']);
});

step('Compose: doctor lists each peer once, although it also has its name', async () => {
  const peers = (await run(doctor)).match(/(?<=^\w+ +peer +)\S+/gm);
  expect(peers?.toSorted()).toEqual(['b', 'c']);
});

step('Compose: a stopped server leaves the services, and a stopped agent shows in the memberlist', async () => {
  await expectFailuresToShow();
  await run(down);
});

step('Compose: if the published port does not respond, the log names the two ways to open it', async () => {
  await run('sed /MUSTER_HTTP_INSECURE/d compose.yaml | docker compose --file - up --detach a');
  const log = async () => run('docker compose logs a');
  await expect.poll(log, POLL).toMatch(/HTTP_ON_LOOPBACK.*MUSTER_HTTP_TOKEN_FILE.*MUSTER_HTTP_INSECURE=true/);
  await run(`! ${services}`);
  await run(down);
});

step('Compose with certificates: the mesh forms, and doctor finds no problem', async () => {
  await run(upWithCertificates);
  await expect.poll(urls, POLL).toEqual(['web-a', 'web-b', 'web-c']);
  const findings = await run(doctor);
  expect(findings).toMatch(/^ok +certificate /m);
  expect(findings.match(/connections work in both directions/g)).toHaveLength(2);
});

step("Compose with certificates: doctor without the agent's file asks for it", async () => {
  const command = 'docker compose exec a env -u MUSTER_CONFIG muster doctor';
  const output = await run(`! ${command}`);
  expect(output).toContain("--config: must name the agent's file");
  expect(output).not.toContain('muster init');
  await run(`${command} --config /muster.yaml`);
});

step('Compose with certificates: a user who cannot read the invitation is named, with the remedy', async () => {
  const output = await run('! docker compose exec --user 65532 a muster agent');
  expect(output).toContain('let user 65532 read the file, or run as its owner');
});

step('Compose with certificates: failures show', expectFailuresToShow);

step('Compose with certificates: a new CA reaches the running agents as well as the stopped one', async () => {
  const containers = async () => (await run('docker ps --all --quiet')).trim().split('\n');
  const previous = await containers();
  await run('rm -r demo');
  await run(upWithCertificates);
  // On Podman, Compose recreates running containers unasked. Only the stopped ones show whether the command would do so
  // on Docker.
  expect((await containers()).filter((id) => previous.includes(id))).toEqual([]);
  for (const id of ['a', 'b', 'c']) await run(`docker compose exec ${id} cat /muster.yaml | cmp - demo/${id}.yaml`);
  await expect.poll(urls, POLL).toEqual(['web-a', 'web-b', 'web-c']);
});

step(
  'Compose with certificates: as a user who is not root, a revoked cluster stays out of new containers',
  async () => {
    const again = 'docker compose --file with-certificates.yaml up --detach --force-recreate';
    await run(`docker compose down; rm -r demo/?/*; chown -R 1000 demo; export OWNER=1000; ${again}`);
    await expect.poll(urls, POLL).toEqual(['web-a', 'web-b', 'web-c']);
    await run('npx muster revoke c --yes --dir demo --http 127.0.0.1:8080');
    await expect.poll(states, POLL).toEqual(['a HEALTHY', 'b HEALTHY']);
    await run(`docker compose down; rm -r demo/c/*; ${again}`);
    await expect.poll(async () => run('docker compose logs c'), POLL).toMatch(/revoked/);
    await expect.poll(states, POLL).toEqual(['a HEALTHY', 'b HEALTHY']);
    expect(await run('docker compose logs')).not.toContain('NO_DATA_FOLDER');
  },
);

step('Compose with certificates: the last commands leave nothing', async () => {
  await run(remove);
  expect((await run('docker ps --all --quiet && ls')).trim()).toBe('compose.yaml\nwith-certificates.yaml');
});

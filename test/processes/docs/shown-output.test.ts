// The output of `members`, `doctor` and `describe` in the guides comes from these agents. After you change what a
// command prints, run: WRITE_OUTPUT=yes npx vitest run shown-output
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, type TestContext, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { codeBlock, commandsOf } from '../../cluster/lab/manual.ts';
import { InvitedMesh } from '../../helpers/admin/invited-mesh.ts';
import { Terminal } from '../../helpers/cli/terminal.ts';
import { expectShownOutput } from '../../helpers/docs/output-blocks.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { type AgentProcess, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';

const GUIDE = 'install/sidecar.md';
const TROUBLESHOOTING = 'operate/troubleshooting.md';
const LONG = { timeout: 10 * HANG_MS };
const PATIENTLY = { timeout: 3 * HANG_MS, interval: 500 };

interface SitesFile {
  readonly cluster: object;
  readonly sites: Readonly<
    Record<string, { readonly host: string; readonly cluster: { readonly serviceUrl: string } }>
  >;
}

interface Site {
  readonly agent: AgentProcess;
  readonly env: Readonly<Record<string, string>>;
  /** Each loopback address of the site, with the address that it stands for in the guide. */
  readonly names: readonly (readonly [string, string])[];
  readonly server: { status: number; readonly stop: () => void };
}

/** Aligns the columns of a table again, after the guide's addresses have replaced the shorter real ones. */
function aligned(screen: string): string {
  return screen.replace(/^NAME (?:.+\n)+/m, (table) => {
    const rows = table.split('\n').map((row) => row.split(/ {3,}/));
    const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
    const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))).join('   '));
    return lines.map((line) => line.trimEnd()).join('\n');
  });
}

async function startServer() {
  const [port = 0] = await reservePorts(1);
  const server = createServer((_request, response) => response.writeHead(control.status).end());
  const control = { url: `http://127.0.0.1:${port}`, status: 200, stop: () => server.close().closeAllConnections() };
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(control.stop);
  return control;
}

/** Starts a site of the guide's `sites.yaml` as one pod, without a state Secret and calls between pods. */
async function startSite(mesh: InvitedMesh, id: string): Promise<Site> {
  const file = parse(codeBlock(GUIDE, 'Add the agent', 'yaml')) as SitesFile;
  const site = file.sites[id];
  if (site === undefined) throw new Error(`the guide has no site ${id}`);
  const [server, apiServer] = [await startServer(), await startServer()];
  const cluster = {
    ...file.cluster,
    ...site.cluster,
    serviceUrl: server.url,
    serviceCheckUrl: `${server.url}/healthz`,
  };
  const env = {
    MUSTER_CONFIG: await mesh.invite(id, {}),
    MUSTER_OVERRIDES_FILE: await mesh.write(`${id}-overrides.yaml`, stringify({ cluster })),
    MUSTER_DATA_DIR: mesh.path(id),
    MUSTER_REPLICATED: 'true',
    MUSTER_API_CHECK_URL: `${apiServer.url}/readyz`,
    TZ: 'UTC',
  };
  const agent = await mesh.start(id, { env });
  const names = [
    [server.url, site.cluster.serviceUrl],
    [agent.gossip, `${site.host}:7946`],
    [agent.http, '127.0.0.1:7980'],
  ] as const;
  return { agent, env: { ...env, MUSTER_HTTP: `http://${agent.http}` }, names, server };
}

const isReady = ({ service, apiServer }: MemberJson) => service?.status === 'READY' && apiServer.status === 'READY';

async function startSites(context: TestContext) {
  const mesh = await InvitedMesh.init({});
  const standby = await startSite(mesh, 'prod-eu');
  const primary = await startSite(mesh, 'prod-ap');
  for (const { agent } of [primary, standby]) {
    await agent.waitFor((members) => members.filter(isReady).length === 2, PATIENTLY.timeout, 'both sites are ready');
  }
  /** Runs the command of a block as `kubectl exec -it` does, on a terminal. */
  const screenOf = async ({ env }: Site, block: string): Promise<string> => {
    const [, args] = / -- muster (.*)/.exec(block) ?? [];
    const variables = Object.entries({ ...env, NO_COLOR: '1' }).map(([name, value]) => `${name}='${value}'`);
    const command = `${variables.join(' ')} '${process.execPath}' dist/src/cli/main.js ${args}`;
    const terminal = new Terminal(context, command, { columns: 130 });
    await terminal.ended;
    const screen = terminal.text.replaceAll('\r', '');
    return [...primary.names, ...standby.names].reduce((text, [real, shown]) => text.replaceAll(real, shown), screen);
  };
  return { primary, standby, screenOf };
}

test('the guides show what members, doctor, describe and services print', LONG, async (context) => {
  const { primary, standby, screenOf } = await startSites(context);
  const untilPrimaryIs = async (category: string) =>
    expect.poll(async () => (await standby.agent.memberlist())[0]?.category, PATIENTLY).toBe(category);

  const members = await screenOf(primary, codeBlock(GUIDE, 'Read the memberlist', 'sh', 'muster members'));
  expectShownOutput(GUIDE, 'members', aligned(members));
  const report = await screenOf(primary, codeBlock(GUIDE, 'Check the agent', 'sh'));
  // The report is shortened by the section on other pods, which these agents lack.
  expectShownOutput(GUIDE, 'doctor', report.replace(/^Pods of this cluster\n(?: .*\n)+/m, ''));

  primary.server.status = 503;
  await untilPrimaryIs('DEGRADED');
  const description = await screenOf(standby, codeBlock(TROUBLESHOOTING, 'A service is missing or wrong', 'sh'));
  const shortened = description.replace(/^API server:[^]*(?=^Outages:)/m, '...\n').replace(/^Events:[^]*/m, '');
  expectShownOutput(TROUBLESHOOTING, 'describe', shortened);

  // A pod that is deleted stops its server first.
  primary.server.stop();
  primary.agent.kill('SIGTERM');
  await untilPrimaryIs('FAILED');
  await expect.poll(async () => (await standby.agent.get(MEMBERLIST)).headers.has('warning'), PATIENTLY).toBe(true);
  const services = commandsOf(codeBlock(GUIDE, 'Prove a failover', 'sh', 'muster services')).at(-1) ?? '';
  expectShownOutput(GUIDE, 'failover', aligned(await screenOf(standby, services)));
});

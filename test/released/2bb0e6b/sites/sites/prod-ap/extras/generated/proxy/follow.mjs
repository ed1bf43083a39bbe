// Keeps haproxy's backend `listed` equal to the usable services, and bars the fixed sites that are in maintenance.
// It runs in the folder that it shares with haproxy.
import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

const HOST_NAME = /^(?=.{1,253}$)[a-z\d][a-z\d-]{0,62}(?:\.[a-z\d-]{1,63})*$/;
/** Without a listed site that works after so many attempts, the fixed sites are enough for the pod to become ready. */
const ATTEMPTS_AT_START = 10;
const LOOKUP_MS = 500;
/** Nothing can connect to this address, so its site stays down until haproxy has resolved the name and checked it. */
const UNREACHABLE = '255.255.255.255';
/** These are haproxy's codes for the state of a server, and for the result of its last check. */
const [DOWN, UP, UNCHECKED, PASSED] = ['0', '2', '1', '15'];
/** This bit marks a barred server. haproxy calls that `drain`: it sends no requests there, but goes on checking. */
const DRAINED = 8;

const { SERVICES_URL, TOKEN_FILE, DOMAIN } = process.env;
if (!(SERVICES_URL && TOKEN_FILE && DOMAIN)) throw new Error('Set SERVICES_URL, TOKEN_FILE and DOMAIN.');
// The first process of a container ignores a signal that it does not handle.
process.on('SIGTERM', () => process.exit());

/** Other clusters write these URLs, so only a plain name in your domain gets into the configuration. */
function serverLine({ id, url }) {
  const { protocol, host, hostname: name, port } = URL.canParse(url) ? new URL(url) : {};
  if (protocol !== 'https:' || port === '0' || !HOST_NAME.test(name) || !name.endsWith(`.${DOMAIN}`)) {
    return `  # Skipped ${encodeURIComponent(id)}: its URL must have https and a name below ${DOMAIN}.\n`;
  }
  return `  server ${host} ${name}:${port || 443} sni str(${name}) check-sni ${name} verifyhost ${name}\n`;
}

async function askAgent(url) {
  const token = readFileSync(TOKEN_FILE, 'utf8').trim();
  // The error of fetch would quote an invalid token.
  if (!/^[!-~]+$/.test(token)) throw new Error(`${TOKEN_FILE} must have exactly one token`);
  const headers = { accept: 'application/json', authorization: `Bearer ${token}` };
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(2000) });
  if (response.status !== 200) throw new Error(`${response.status} ${await response.text()}`);
  return response;
}

function hostOf(url) {
  return URL.parse(url)?.host;
}

async function readList() {
  const services = await (await askAgent(SERVICES_URL)).json();
  return {
    backend: `backend listed\n${[...new Set(services.map(serverLine))].join('')}`,
    hosts: services.map(({ url }) => hostOf(url)),
  };
}

/** Reads the hosts that are in maintenance. An agent that warns of its memberlist may not know all of them. */
async function readMaintenance() {
  const response = await askAgent(new URL('memberlist?service=UNKNOWN', SERVICES_URL));
  const members = (await response.json()).filter(({ serviceMaintenance }) => serviceMaintenance !== undefined);
  return { hosts: members.map(({ service }) => hostOf(service.url)), isComplete: !response.headers.has('warning') };
}

async function askHaproxy(command) {
  const socket = connect({ path: 'master.sock', signal: AbortSignal.timeout(60_000) });
  socket.write(`${command}\n`);
  // haproxy closes the connection after we do. While 3.2 starts, it can miss a close that arrives before its response.
  socket.once('readable', () => socket.end());
  return text(socket);
}

function replaceFile(name, content) {
  writeFileSync(`${name}.new`, content);
  renameSync(`${name}.new`, name);
}

async function readState() {
  const state = await askHaproxy('@1 show servers state');
  if (!state.startsWith('1\n')) throw new Error(`haproxy has not sent its state: ${state}`);
  return `${state.trim()}\n`;
}

function serversOf(state, backend) {
  const rows = state.split('\n').map((line) => line.split(' '));
  return rows
    .filter((row) => row[1] === backend)
    .map((row) => ({
      host: row[3],
      address: row[4],
      works: row[5] === UP && row[10] === PASSED,
      isBarred: (row[6] & DRAINED) !== 0,
    }));
}

function findServer(state, backend, host) {
  return serversOf(state, backend).find((server) => server.host === host);
}

/**
 * Bars the fixed sites in maintenance, but no host that a listed member publishes. Either argument is undefined if it
 * could not be read. haproxy's state holds the bars, so they outlast such a failure and a restart of either container.
 */
async function barFixedSites(list, maintenance) {
  const state = await readState();
  const listed = list?.hosts ?? serversOf(state, 'listed').map(({ host }) => host);
  for (const { host, isBarred } of serversOf(state, 'fixed')) {
    const published = host.toLowerCase();
    const isInMaintenance = maintenance?.hosts.includes(published) || (isBarred && !maintenance?.isComplete);
    const mustBar = isInMaintenance && !listed.includes(published);
    if (mustBar === isBarred) continue;
    const refusal = await askHaproxy(`@1 set server fixed/${host} state ${mustBar ? 'drain' : 'ready'}`);
    if (refusal.trim() !== '') throw new Error(refusal);
    replaceFile('servers.state', await readState());
    process.stdout.write(`The fixed site ${host} is ${mustBar ? 'barred during its maintenance' : 'allowed again'}.\n`);
  }
}

async function addressOf(name) {
  const found = await Promise.race([lookup(name, { order: 'ipv4first' }), delay(LOOKUP_MS)]).catch(() => undefined);
  if (!found) process.stderr.write(`${name} has no address yet. haproxy keeps asking DNS.\n`);
  return found?.address ?? UNREACHABLE;
}

/**
 * If the state lacks a server, haproxy delays the reload until it has the address, and sends requests there before the
 * first check. So a new site gets a line in the format of `show servers state`. It starts as down, unless it already
 * works as a fixed site.
 */
async function stateOfNewSites(backend) {
  const state = await readState();
  const lines = [...backend.matchAll(/^ {2}server (\S+) (\S+):(\d+)/gm)].map(async ([, host, name, port]) => {
    if (findServer(state, 'listed', host)) return '';
    const { address, works } = findServer(state, 'fixed', host) ?? { address: await addressOf(name) };
    const [status, check] = works ? [UP, PASSED] : [DOWN, UNCHECKED];
    return `0 listed 0 ${host} ${address} ${status} 0 1 1 0 ${check} 0 0 6 0 0 0 ${name} ${port} - 1 0 - - 0\n`;
  });
  return (await Promise.all(lines)).join('');
}

async function apply(backend) {
  replaceFile('listed.cfg', backend);
  const added = await stateOfNewSites(backend);
  // Another site may have failed during the lookups, so the state is read again.
  replaceFile('servers.state', `${await readState()}${added}`);
  const result = await askHaproxy('reload');
  // haproxy reports the result from version 2.7 on.
  if (result.startsWith('Success=0')) throw new Error(result);
  process.stdout.write(backend);
}

/** Makes the pod ready once a site has passed its check, so that a wrong setting never replaces pods that work. */
async function reportStart(acceptsFixed) {
  // The 4 selects the servers. The result is CSV.
  const [titles, ...rows] = (await askHaproxy('@1 show stat -1 4 -1'))
    .trim()
    .split('\n')
    .map((row) => row.split(','));
  const results = rows
    .filter(([backend]) => acceptsFixed || backend === 'listed')
    .map((row) =>
      ['svname', 'status', 'check_status', 'check_code'].map((title) => row[titles.indexOf(title)]).join(' '),
    );
  if (!results.some((result) => / UP .*L7OK/.test(result))) throw new Error([...new Set(results)].join(', '));
  writeFileSync('started', '');
  process.stdout.write('A site has passed its check, so this pod is ready.\n');
}

function warn(consequence, error) {
  process.stderr.write(`${consequence}: ${error.cause?.message || error.message}\n`);
}

const keepList = (error) => warn('haproxy keeps its list', error);
const keepBars = (error) => warn('haproxy keeps what it knows of maintenance', error);

let applied;
for (let attempt = 1; ; attempt += 1) {
  // In this order, a site that leaves the list for its maintenance is barred before haproxy could fall back to it.
  const list = await readList().catch(keepList);
  const maintenance = await readMaintenance().catch(keepBars);
  await barFixedSites(list, maintenance).catch(keepBars);
  if (list !== undefined && list.backend !== applied) {
    // After a failure halfway, haproxy may have either list.
    applied = await apply(list.backend).then(() => list.backend, keepList);
  }
  await delay(1000);
  if (!existsSync('started')) {
    // The first reload and the first checks take a moment, which is no cause for a warning.
    const isOverdue = attempt >= ATTEMPTS_AT_START;
    await reportStart(isOverdue).catch((error) => {
      if (isOverdue) process.stderr.write(`No site has passed its check yet: ${error.message}\n`);
    });
  }
}

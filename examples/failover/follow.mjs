// Keeps haproxy's backend `listed` equal to the usable services. It runs in the folder that it shares with haproxy.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

const HOST_NAME = /^(?=.{1,253}$)[a-z\d][a-z\d-]{0,62}(?:\.[a-z\d-]{1,63})*$/;
/** Without a list after so many attempts, the fixed sites are enough for the pod to become ready. */
const ATTEMPTS_AT_START = 10;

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

async function readBackend() {
  const token = readFileSync(TOKEN_FILE, 'utf8').trim();
  // The error of fetch would quote an invalid token.
  if (!/^[!-~]+$/.test(token)) throw new Error(`${TOKEN_FILE} must have exactly one token`);
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(SERVICES_URL, { headers, signal: AbortSignal.timeout(2000) });
  if (response.status !== 200) throw new Error(`${response.status} ${await response.text()}`);
  const lines = (await response.json()).map(serverLine);
  return `backend listed\n${[...new Set(lines)].join('')}`;
}

async function askHaproxy(command) {
  return text(connect({ path: 'master.sock', signal: AbortSignal.timeout(60_000) }).end(`${command}\n`));
}

function replaceFile(name, content) {
  writeFileSync(`${name}.new`, content);
  renameSync(`${name}.new`, name);
}

async function apply(backend) {
  replaceFile('listed.cfg', backend);
  const state = await askHaproxy('@1 show servers state');
  if (!state.startsWith('1\n')) throw new Error(`haproxy has not sent its state: ${state}`);
  replaceFile('servers.state', state);
  const result = await askHaproxy('reload');
  // haproxy reports the result from version 2.7 on.
  if (result.startsWith('Success=0')) throw new Error(result);
  process.stdout.write(backend);
}

/** Makes the pod ready once a site has passed its check, so that a wrong setting never replaces pods that work. */
async function reportStart() {
  // The 4 selects the servers. The result is CSV.
  const [titles, ...rows] = (await askHaproxy('@1 show stat -1 4 -1'))
    .trim()
    .split('\n')
    .map((row) => row.split(','));
  const results = rows.map((row) =>
    ['svname', 'status', 'check_status', 'check_code'].map((title) => row[titles.indexOf(title)]).join(' '),
  );
  if (!results.some((result) => / UP .*L7OK/.test(result))) throw new Error([...new Set(results)].join(', '));
  writeFileSync('started', '');
  process.stdout.write('A site has passed its check, so this pod is ready.\n');
}

let applied;
for (let attempt = 1; ; attempt += 1) {
  try {
    const backend = await readBackend();
    if (backend !== applied) {
      // After a failure halfway, haproxy may have either list.
      applied = undefined;
      await apply(backend);
      applied = backend;
    }
  } catch (error) {
    process.stderr.write(`haproxy keeps its list: ${error.cause?.message || error.message}\n`);
  }
  if ((applied !== undefined || attempt >= ATTEMPTS_AT_START) && !existsSync('started')) {
    await reportStart().catch((error) => process.stderr.write(`No site has passed its check yet: ${error.message}\n`));
  }
  await delay(1000);
}

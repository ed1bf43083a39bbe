// @module-tag external
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { run } from '../lab/command.ts';
import { ADMIN, GUIDE, KEYCLOAK_START_MS, KeycloakSites, SHARED_NAME } from '../lab/keycloak-sites.ts';
import type { Host } from '../lab/network.ts';

// Two real Keycloaks share one PostgreSQL, with the settings of the failover guide. Every request of a test passes the
// failover proxy.

const ORIGIN = `https://${SHARED_NAME}`;
const PASSWORD = 'first password';
const passwordOf = (value: string) => ({ type: 'password', value });
const REALM = {
  realm: 'shop',
  enabled: true,
  clients: [{ clientId: 'app', publicClient: true, directAccessGrantsEnabled: true }],
  users: ['logged-out', 'disabled', 'new-password', 'untouched'].map((name) => ({
    id: name,
    username: name,
    firstName: name,
    lastName: name,
    email: `${name}@example.com`,
    enabled: true,
    credentials: [passwordOf(PASSWORD)],
  })),
};

let sites: KeycloakSites;

/** Sends a request with curl. */
type Send = (path: string, ...options: readonly string[]) => ReturnType<KeycloakSites['call']>;

const throughProxy: Send = async (path, ...options) => sites.call(['curl', `${ORIGIN}${path}`, ...options]);

/**
 * Keycloak is ready before it has loaded the code for a sign-in or for its admin API, so the first such requests belong
 * to its start. On a busy machine they outlast the deadline of a request, and could outlast the proxy's timeout too.
 */
function atStartOf({ name }: Host): Send {
  const patiently = ['--max-time', String(KEYCLOAK_START_MS / 1000)];
  return async (path, ...options) =>
    sites.call(['curl', `https://shop.${name}.example.com${path}`, ...patiently, ...options]);
}

async function post(endpoint: string, form: Record<string, string>, realm = REALM.realm, send = throughProxy) {
  const data = String(new URLSearchParams({ client_id: 'app', ...form }));
  return send(`/realms/${realm}/protocol/openid-connect/${endpoint}`, '--data', data);
}

const signIn = async (username: string, password = PASSWORD) =>
  post('token', { grant_type: 'password', username, password });
const refresh = async (TOKEN: string) =>
  sites.call(['sh', '-ec', codeBlock(GUIDE, 'Test a failback', 'sh')], { TOKEN });
const fieldOf = ({ body }: { body: string }, name: string) => (JSON.parse(body) as Record<string, string>)[name] ?? '';

async function admin(method: string, path: string, body: object, send = throughProxy) {
  const tokens = await post('token', { ...ADMIN, grant_type: 'password', client_id: 'admin-cli' }, 'master', send);
  const options = ['--oauth2-bearer', fieldOf(tokens, 'access_token'), '--json', JSON.stringify(body)];
  return send(`/admin/realms${path}`, '--request', method, ...options);
}

/** Creates the realm, and has each site serve a sign-in and a request of an administrator. */
async function finishStart(): Promise<void> {
  const created = await admin('POST', '', REALM, atStartOf(sites.primary));
  if (!created.outcome.startsWith('201')) throw new Error(`the realm is refused: ${JSON.stringify(created)}`);
  const changed = await admin('PUT', '/shop/users/untouched', { enabled: true }, atStartOf(sites.standby));
  if (!changed.outcome.startsWith('204')) throw new Error(`the standby refuses a change: ${JSON.stringify(changed)}`);
}

/** Signs in and refreshes at the primary, which may then cache the user and the session. @returns the refresh token */
async function startSession(username: string): Promise<string> {
  const response = await refresh(fieldOf(await signIn(username), 'refresh_token'));
  expect(response).toMatchObject({ outcome: '200 ap' });
  return fieldOf(response, 'refresh_token');
}

async function untilServedBy(site: string, read = async () => sites.call(['curl', `${ORIGIN}/realms/master`])) {
  const what = `${site} responds`;
  await eventually({ what, deadlineMs: START_MS, read, until: ({ outcome }) => outcome === `200 ${site}` });
}

async function untilListed(ids: string, agents = sites.agents): Promise<void> {
  for (const agent of agents) {
    const read = async (): Promise<string> => {
      const response = await agent.get('/api/v1alpha1/services?prefer=role=primary');
      return ((await response.json()) as { id: string }[]).map(({ id }) => id).join();
    };
    await eventually({ what: `${agent.id} lists ${ids}`, deadlineMs: START_MS, read, until: (seen) => seen === ids });
  }
}

/** Sets what the database's firewall does with the packets of the primary. */
function filterDatabase(verdict: string): void {
  const rule = `ip saddr ${sites.primary.address} meta l4proto tcp ${verdict}`;
  const table = `table ip database { chain in { type filter hook input priority 0; ${rule}; }\n}`;
  run([...sites.database.inside, 'nft', '-f', '-'], `table ip database\ndelete table ip database\n${table}\n`);
}

async function failBack(): Promise<void> {
  sites.lab.network.heal();
  filterDatabase('accept');
  sites.override(sites.primary);
  await untilListed('ap,eu');
  await untilServedBy('ap');
}

beforeAll(async () => {
  sites = new KeycloakSites();
  try {
    await sites.start();
    await finishStart();
  } catch (error) {
    process.stderr.write(sites.describe());
    throw error;
  }
}, 3 * KEYCLOAK_START_MS);
beforeEach(async ({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(sites.describe()));
  await failBack();
});
afterAll(async () => sites.dispose());

test("Keycloak: a logout, a disabled user and a new password hold after the guide's failback", async () => {
  const loggedOut = await startSession('logged-out');
  const disabled = await startSession('disabled');
  const untouched = await startSession('untouched');
  await startSession('new-password');

  sites.override(sites.primary, { serviceMaintenance: 'drill' });
  await untilServedBy('eu');
  const changes = [
    await post('logout', { refresh_token: loggedOut }),
    await admin('PUT', '/shop/users/disabled', { enabled: false }),
    await admin('PUT', '/shop/users/new-password/reset-password', passwordOf('second password')),
  ];
  expect(changes.map(({ outcome }) => outcome)).toEqual(['204 eu', '204 eu', '204 eu']);

  await failBack();
  const refused = { outcome: '400 ap', body: expect.stringContaining('invalid_grant') as unknown };
  expect({
    loggedOut: await refresh(loggedOut),
    disabled: await refresh(disabled),
    disabledSignIn: await signIn('disabled'),
    oldPassword: await signIn('new-password'),
    newPassword: await signIn('new-password', 'second password'),
    untouched: await refresh(untouched),
  }).toMatchObject({
    loggedOut: refused,
    disabled: refused,
    disabledSignIn: refused,
    oldPassword: refused,
    newPassword: { outcome: '200 ap' },
    untouched: { outcome: '200 ap' },
  });
});

test('Keycloak: a session survives the loss of its site', async () => {
  const token = await startSession('untouched');
  sites.lab.network.cut([sites.primary], [sites.standby, sites.database]);
  await untilServedBy('eu', async () => refresh(token));
  expect(await signIn('untouched')).toMatchObject({ outcome: '200 eu' });
  // The proxy retries a request at the standby before any check has failed. If the cut ended now, a late timeout could
  // hit the next test.
  await untilListed('eu,ap', sites.agents.slice(1));
});

test.each([
  ['refuses connections', 'reject with tcp reset'],
  ['falls silent', 'drop'],
])('Keycloak: a site whose database %s leaves /services', async (_, verdict) => {
  const token = await startSession('untouched');
  filterDatabase(verdict);
  await untilListed('eu');
  await untilServedBy('eu', async () => refresh(token));
  expect(await signIn('untouched')).toMatchObject({ outcome: '200 eu' });
});

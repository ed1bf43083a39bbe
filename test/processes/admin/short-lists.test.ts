/**
 * Commands that must not take a short memberlist for a whole one. A real agent has such a list only for a moment, so a
 * front gives it one.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import { selectClusters } from '../../../src/sign-in/login/kubectl/selection.ts';
import type { Profile } from '../../../src/sign-in/login/profile/profile.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { MESH } from '../../helpers/directives/policy-author.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { ReleasedMesh } from '../../helpers/released/released-mesh.ts';
import { issueAuthCertificates, listen } from '../../helpers/sign-in/auth-servers.ts';
import { startAgent } from '../../helpers/sign-in/policy-cluster.ts';

const JOINING = 'this agent is still joining its mesh, so its memberlist may lack members';
const SHORT = { warning: `299 - "${JOINING}"`, 'x-warning-code': 'INCOMPLETE' };

interface Listed {
  readonly state: { readonly policy?: { readonly held: string } };
}

/** `peers` are listed as copies of the agent. */
interface List {
  readonly peers: readonly string[];
  readonly isShort?: boolean;
}

/** @param listOf gets the number of earlier requests for the list, and the agent's own entry */
async function start(listOf: (earlier: number, own: Listed) => List) {
  const key = newUserKey();
  const agent = await startAgent([key.publicKey]);
  let requests = 0;
  const serve = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { url = '', method, headers } = incoming;
    if (url !== MEMBERLIST) {
      const forwarded = request(agent.url + url, { method, headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      incoming.pipe(forwarded.on('error', () => response.destroy()));
      return;
    }
    const [own] = (await (await fetch(agent.url + url)).json()) as [Listed];
    const { peers, isShort = false } = listOf(requests, own);
    requests += 1;
    const members: object[] = [own];
    for (const id of peers) members.push({ ...own, id, isLocal: false });
    response.writeHead(200, isShort ? SHORT : {}).end(JSON.stringify(members));
  };
  const address = await listen(createServer((incoming, response) => void serve(incoming, response)));
  const folder = await mkdtemp(join(tmpdir(), 'muster-short-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'policy.key'), key.pem, { mode: 0o600 });
  const shop = { id: 'shop', outbound: true, notBefore: '2020-01-01T00:00:00Z', notAfter: '2099-01-01T00:00:00Z' };
  await writeFile(join(folder, 'clusters.yaml'), stringify({ mesh: MESH, clusters: [shop] }));
  const run = async (line: string) =>
    runInProcess([...line.split(' '), '--yes', `--dir=${folder}`, `--http=${address}`]);
  return { run, directives: () => agent.node.directives.current.size };
}

test.for<readonly [string, (earlier: number) => List]>([
  ['drops out of a short list', (earlier) => (earlier === 0 ? { peers: ['shop'] } : { peers: [], isShort: true })],
  ['is not in the list yet', (earlier) => (earlier < 2 ? { peers: ['hq'], isShort: true } : { peers: ['hq', 'shop'] })],
  ['may be missing until the timeout', () => ({ peers: ['hq'], isShort: true })],
])('short list: muster remove sends nothing for a running cluster that %s', async ([, listOf]) => {
  const { run, directives } = await start(listOf);
  // The cluster never stops, so every timeout gives this result.
  const result = await run('remove shop --timeout=700ms');
  expect(result).toMatchObject({ code: 1, stderr: expect.stringMatching(/shop (?:is still running|may still run)/) });
  expect(directives()).toBe(0);
});

test('short list: muster remove goes on when the whole list lacks the cluster too', async () => {
  const { run, directives } = await start((earlier) => ({ peers: ['hq'], isShort: earlier < 2 }));
  expect((await run(`remove shop --timeout=${HANG_MS}ms`)).stdout).toContain('shop is removed.');
  expect(directives()).toBe(1);
});

test('short list: a policy command waits for the whole one, although all in the short one have confirmed', async () => {
  let confirmed = 0;
  const { run } = await start((_, own) => {
    if (/[^0]/.test(own.state.policy?.held ?? '')) confirmed += 1;
    return confirmed < 3 ? { peers: ['shop'], isShort: true } : { peers: ['shop', 'late'] };
  });
  const { stdout, stderr } = await run(`block bob --timeout=${HANG_MS}ms`);
  expect(stdout).toContain('In force in 3 of 3 clusters');
  expect(stderr).not.toContain(JOINING);
});

test('short list: with an agent that has no peer, a command does its work and passes the warning on', async () => {
  const { run, directives } = await start(() => ({ peers: [], isShort: true }));
  expect((await run(`remove shop --timeout=${HANG_MS}ms`)).stderr).toContain(JOINING);
  expect(directives()).toBe(1);
});

test('short list: muster kubectl keeps the clusters of the login, and fails because further ones may match', async () => {
  const { ca, credentials } = await issueAuthCertificates();
  let headers = {};
  const server = createTlsServer(credentials.eu, (_, response) => response.writeHead(200, headers).end('[]'));
  const url = `https://${await listen(server)}`;
  const text = ReleasedMesh.all[0]?.text('carol/profile.txt') ?? '';
  const stored = JSON.parse(text) as Profile;
  const profile = { ...(JSON.parse(text.replaceAll(stored.url, url)) as Profile), ca: ca.cert };
  const clusters = [{ id: 'eu' }];
  expect(await selectClusters([profile], [])).toMatchObject({ clusters, doubts: [] });
  headers = SHORT;
  const doubts = [{ why: expect.stringContaining(JOINING), isFailure: true }];
  expect(await selectClusters([profile], [])).toMatchObject({ clusters, doubts });
});

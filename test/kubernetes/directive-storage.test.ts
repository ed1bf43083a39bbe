import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { readStoredValue, updateStoredValue } from '../../src/auth/policy/stored-values.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { findAccess } from '../../src/kubernetes/find-access.ts';
import { DIRECTIVES_PATH } from '../../src/policy/api.ts';
import { BLOCK_KIND, blockContent } from '../../src/policy/block.ts';
import { directiveJson } from '../../src/policy/json.ts';
import type { ListedMember } from '../../src/remote/agent/agent-api.ts';
import { MAX_DIRECTIVE_BYTES } from '../../src/store/directive.ts';
import { DirectiveSet } from '../../src/store/directive-set.ts';
import { AuthProcess } from '../helpers/auth-process.ts';
import { outputOf } from '../helpers/invited-mesh.ts';
import { HANG_MS } from '../helpers/patience.ts';
import { MESH, PolicyAuthor } from '../helpers/policy-author.ts';
import { reservePorts } from '../helpers/ports.ts';
import { ApiServer } from './api-server.ts';
import { prepareForAuthServer } from './documented.ts';

test('directives survive the loss of agent and auth server with empty disks', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-directives-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const api = await ApiServer.start();
  onTestFinished(async () => api.stop());
  const [file, kubeconfig] = [join(folder, 'prod-eu.yaml'), join(folder, 'kubeconfig')];
  await prepareForAuthServer(api, kubeconfig);

  const author = new PolicyAuthor();
  const [gossip, auth, http] = await reservePorts(3);
  const dir = ['--dir', join(folder, MESH)];
  await outputOf(['init', MESH, ...dir]);
  const ports = [`--gossip-port=${gossip}`, `--auth-port=${auth}`];
  const invited = parse(await outputOf(['invite', 'prod-eu', ...dir, '--host=127.0.0.1', ...ports])) as {
    readonly gossip: object;
    readonly auth: object;
  };
  const settings = {
    ...invited,
    dataDir: undefined,
    gossip: { ...invited.gossip, bind: `127.0.0.1:${gossip}` },
    http: { bind: `127.0.0.1:${http}` },
    auth: { ...invited.auth, bind: `127.0.0.1:${auth}`, kubeconfig },
    policy: { keys: [author.publicKey] },
  };
  await writeFile(file, JSON.stringify(settings));
  const up = async (): Promise<AuthProcess> => {
    const started = new AuthProcess([file], ['up']);
    onTestFailed(() => void process.stderr.write(started.output));
    onTestFinished(() => started.kill('SIGKILL'));
    return started.ready();
  };
  const agent = `http://127.0.0.1:${http}`;
  const published = async () =>
    ((await (await fetch(`${agent}/api/v1alpha1/memberlist`)).json()) as readonly ListedMember[])[0]?.state;
  const untilEnforced = async (checksum: string): Promise<void> =>
    expect.poll(published, { timeout: HANG_MS }).toMatchObject({
      authUrl: `https://127.0.0.1:${auth}`,
      policy: { held: checksum, enforced: checksum },
    });
  const held = new DirectiveSet();
  const send = async (...directives: readonly ReturnType<typeof author.sign>[]): Promise<void> => {
    for (const directive of directives) held.add(directive);
    const body = JSON.stringify({ directives: directives.map(directiveJson) });
    await fetch(agent + DIRECTIVES_PATH, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    await untilEnforced(held.checksum);
  };
  const block = (name: string) =>
    author.sign(name, { kind: BLOCK_KIND, content: blockContent({ blocked: true, subjects: [], since: Date.now() }) });

  const first = await up();
  const largest = Buffer.from('rules: []\n'.padEnd(MAX_DIRECTIVE_BYTES, '#'));
  // More objects than one page of the list has.
  const blocks = Array.from({ length: 40 }, (_, index) => block(`user-${index}@example.com`));
  await send(author.sign('', { kind: 'policy', content: largest }), ...blocks);
  await send(block('user-0@example.com'));
  first.kill('SIGTERM');
  await first.exited;

  // Two pods write a value at once, with the rights of the manifest.
  const client = new KubernetesClient(await findAccess({ kubeconfig }, {}), new AbortController().signal);
  const append = async (letter: string) => updateStoredValue(client, 'letters', (stored) => stored + letter);
  for (const letters of ['ab', 'cd']) await Promise.all(letters.split('').map(append));

  const second = await up();
  await untilEnforced(held.checksum);
  expect((await published())?.policy?.problem).toBeUndefined();
  expect(await readStoredValue(client, 'letters')).toEqual({
    ok: true,
    value: expect.stringMatching(/^(ab|ba)(cd|dc)$/),
  });
  expect(second.output).not.toContain('STORED_DIRECTIVES_IGNORED');
});

import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ok } from '../../../src/base/result.ts';
import { adminTerminal } from '../../../src/cli/policy/terminal.ts';
import { type KubernetesApi, KubernetesClient } from '../../../src/platform/kubernetes/client.ts';
import { findAccess } from '../../../src/platform/kubernetes/find-access.ts';
import { invite } from '../../../src/sites/deploy/invitation.ts';
import { SiteSecrets } from '../../../src/sites/deploy/secrets.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { TARGET } from '../../helpers/sites/target.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// Each write of `muster deploy` after somebody else has been faster.

async function connect(ended: AbortSignal) {
  const server = await sharedApiServer();
  const api = new KubernetesClient(await findAccess({ kubeconfig: server.kubeconfig }, {}), ended);
  return { server, api, target: { ...TARGET, namespace: server.namespace, hasReaders: true, hasProxy: true } };
}

test('deploy: the second of two invitations is refused, and the keys of the first stay', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'muster-deploy-'));
  const target = { ...TARGET, meshFolder: join(folder.path, 'acme') };
  await runInProcess(['init', 'acme', '--dir', target.meshFolder]);
  const invocation = { ...adminTerminal('muster deploy'), say: () => undefined };
  const first = await invite(target, invocation);
  await expect(invite(target, invocation)).rejects.toThrow('has just invited eu');
  expect(readFileSync(join(target.meshFolder, 'eu.yaml'), 'utf8')).toBe(first);
});

test("deploy: the agent's Secret keeps the first invitation", async ({ signal }) => {
  const { api, target } = await connect(signal);
  const secrets = new SiteSecrets(api, target);
  expect([await secrets.install('a'), await secrets.install('b'), await secrets.install('a')]).toEqual([
    true,
    false,
    true,
  ]);
  expect(await secrets.invitation()).toEqual(ok('a'));
});

test('deploy: a token that somebody adds between the read and the write stays', async ({ signal }) => {
  const { server, api, target } = await connect(signal);
  const theirs: Readonly<Record<string, readonly string[]>> = {
    POST: ['create', 'secret', 'generic', 'muster-readers', '--from-literal=support=a'],
    PATCH: ['patch', 'secret', 'muster-readers', '--patch', 'stringData: { failover: b }'],
  };
  const overtaken: KubernetesApi = {
    get serverTime() {
      return api.serverTime;
    },
    send: async (request) => {
      const command = theirs[request.method];
      if (command !== undefined) await server.run('kubectl', ...command);
      return api.send(request);
    },
  };
  expect(await new SiteSecrets(overtaken, target).addTokens()).toEqual([]);
  const stored = await server.get(`/api/v1/namespaces/${server.namespace}/secrets/muster-readers`);
  expect(JSON.parse(stored).data).toEqual({ support: btoa('a'), failover: btoa('b') });
});

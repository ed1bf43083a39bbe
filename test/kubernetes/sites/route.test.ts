import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { OneSite } from './one-site.ts';

// Argo CD can show an object as out of sync for ever if the API server adds defaults to its lists.

let server: ApiAdmin;

beforeAll(async () => {
  server = await sharedApiServer();
  const script = `
    kubectl apply --server-side --filename "$(${resolve('scripts/install/gateway-api.sh')})"
    kubectl wait crd --all --for condition=Established`;
  await server.run('bash', '-euo', 'pipefail', '-c', script);
});

test.each(['route', 'chart', 'gateway', 'page'])('the API server adds no default to %s.yaml', async (name) => {
  const site = new OneSite(server, readFileSync('deploy/sidecar/sample-server.yaml', 'utf8'), { gateway: 'edge/main' });
  await site.run(`muster render; cp sites/eu/generated/route.yaml ${resolve('examples/gateway')}/*.yaml .`);
  const object = parse(site.read(`${name}.yaml`));
  site.put('object.json', JSON.stringify({ ...object, metadata: { ...object.metadata, namespace: server.namespace } }));
  const created = await site.run('kubectl create --dry-run=server --output=json --filename object.json');
  expect(JSON.parse(created).spec).toEqual(object.spec);
});

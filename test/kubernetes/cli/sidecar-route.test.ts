import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';

// Argo CD can show an object as out of sync for ever if the API server adds defaults to its lists.

const folder = mkdtempSync(join(tmpdir(), 'muster-route-'));
let server: ApiAdmin;

beforeAll(async () => {
  server = await sharedApiServer();
  const script = `
    cd ${folder}; muster() { ${resolve('dist/src/cli/main.js')} "$@"; }
    kubectl apply --server-side --filename "$(${resolve('scripts/install/gateway-api.sh')})"
    muster init acme
    muster invite ap --host ap.example.com --output ap.yaml
    muster sidecar ap.yaml --workload ${resolve('deploy/sidecar/sample-server.yaml')} --gateway gateway/main \
      --service-url https://shop.example.com --image own.test/muster --output apps/prod
    cp apps/prod/route.yaml ${resolve('examples/gateway')}/*.yaml .
    kubectl wait crd --all --for condition=Established`;
  await server.run('bash', '-euo', 'pipefail', '-c', script);
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each(['route', 'chart', 'gateway', 'page'])('the API server adds no default to %s.yaml', async (name) => {
  const file = join(folder, `${name}.yaml`);
  const object = parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ ...object, metadata: { ...object.metadata, namespace: server.namespace } }));
  const { stdout } = await server.run('kubectl', 'create', '--dry-run=server', '--output=json', '--filename', file);
  expect(JSON.parse(stdout).spec).toEqual(object.spec);
});

import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { siteKeys } from '../../helpers/sites/sites-folder.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { Checkout } from './checkout.ts';

// Follows docs/install/own-folders.md with the folder that `muster sidecar` wrote in 0.14.0, its last release.

const SAVED = resolve('test/released/2bb0e6b');
const IMAGE = 'registry.example.com/muster';
/** `prod-ap` says what the saved folder says, and `eu` has the label that it prefers. */
const SITES = {
  'prod-ap': {
    context: 'prod-ap',
    host: 'muster.ap.example.com',
    cluster: { serviceUrl: 'https://shop.ap.example.com', labels: { env: 'prod' }, prefer: 'role=primary' },
  },
  eu: siteKeys('eu', {}, { labels: { role: 'primary' } }),
};

test('the saved folder is applied, changed and upgraded, and then moves over without a restart', async () => {
  const server = await sharedApiServer();
  using checkout = new Checkout({ ap: server, eu: server });
  const { namespace } = checkout;
  const run = async (script: string) => (await checkout.run(script)).text;
  // The API server has no controllers, so a rollout would never end.
  const block = (heading: string) =>
    codeBlock('install/own-folders.md', heading, 'sh')
      .replaceAll('--namespace shop', `--namespace ${namespace}`)
      .replace('rollout status', 'get');
  const field = async (name: string, path: string) => run(`kubectl get ${name} -n $NS -o 'jsonpath={${path}}'`);
  const agentImage = async () => field('deployment/web', '.spec.template.spec.initContainers[0].image');

  await run(`
    kubectl config rename-context ap prod-ap; kubectl config use-context prod-ap
    kubectl create namespace $NS; kubectl create serviceaccount default -n $NS
    kubectl run web-1 -n $NS --image web:1 --labels muster.internal/agent=true
    mkdir -p apps/web global; ln -s ${resolve('.')} global/muster-mesh
    cp -R ${SAVED}/kustomization/prod-ap apps/web; cp -R ${SAVED}/throwaway-sidecar/component apps/web/muster
    sed -i "s/^namespace: shop/namespace: $NS/" apps/web/prod-ap/kustomization.yaml
    muster init acme
    ${block('Store an invitation in a Secret')}${block('Change your folder')}`);
  expect(await agentImage()).toBe(`${IMAGE}:0.14.0`);

  await run(`sed -i 's/env: prod/env: staging/' apps/web/prod-ap/overrides.yaml\n${block('Change your folder')}`);
  expect(await field('configmap/muster-agent-overrides', '.data')).toContain('env: staging');

  await run(`npm() { echo "$PWD/global"; }\n${block('Upgrade your folder')}${block('Change your folder')}`);
  expect(await agentImage()).toBe(`${IMAGE}:${version}`);

  const kept = async () => [
    await field('deployment/web', '.spec.template'),
    await field('service/muster-agent', '.metadata.uid'),
    await field('secret/muster-agent', '.data'),
  ];
  const before = await kept();
  const sites = { mesh: 'acme', image: `${IMAGE}:${version}`, namespace, workload: 'base', sites: SITES };
  checkout.write('sites.yaml', stringify(sites));
  await run('cp apps/web/prod-ap/server.yaml base/web.yaml; muster render');
  const { text } = await checkout.attempt(block('Move over to sites.yaml'));
  expect(text.match(/^diff .*/gm)).toEqual([expect.stringMatching(/ConfigMap\..*\.muster-agent-overrides$/)]);
  await run('muster deploy prod-ap --yes');
  expect(await field('configmap/muster-agent-overrides', '.data')).toContain('env: prod');
  expect(await kept()).toEqual(before);
});

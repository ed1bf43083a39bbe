// @module-tag long
import { execFileSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { helmLines } from '../../../src/cli/deploy/helm.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { documents, HEALTHZ, workload } from '../../helpers/cli/sidecar-manifests.ts';
import { SitesFolder, siteKeys } from '../../helpers/sites/sites-folder.ts';
import { TARGET } from '../../helpers/sites/target.ts';

// Helm has one plugin for all releases on a machine, so the plugin must outlast the folder of any one site.

const DOCUMENTED = codeBlock('install/helm-flux-argo.md', 'Plain Helm', 'sh', 'plugin install');
const WITH_AGENT = [{ spec: { template: { spec: { initContainers: [{ name: 'muster' }] } } } }];

const targetOf = (site: string) => ({ ...TARGET, folder: `sites/${site}` });
const installationIn = (lines: readonly string[]) => lines.find((line) => line.includes('helm plugin list')) ?? 'false';
const printedFor = (site: string) => installationIn(helmLines(targetOf(site)));

/** Renders the sites `eu` and `us` for a chart. */
async function twoSites() {
  const folder = new SitesFolder();
  const cluster = { serviceCheckUrl: 'http://127.0.0.1:8080/healthz' };
  folder.describe({ chart: 'Deployment/web', cluster, sites: { eu: siteKeys('eu'), us: siteKeys('us') } });
  folder.put('chart/Chart.yaml', stringify({ apiVersion: 'v2', name: 'web', version: '1.0.0' }));
  folder.put('chart/templates/web.yaml', documents(workload([HEALTHZ], { metadata: { labels: { app: 'web' } } })));
  await folder.render();
  const env = { ...process.env, HELM_DATA_HOME: folder.at('helm'), npm_config_prefix: folder.at('npm') };
  const run = (script: string) =>
    execFileSync('bash', ['-euo', 'pipefail', '-c', script], { cwd: folder.at('.'), env, encoding: 'utf8' });
  run(`mkdir -p npm/lib/node_modules; ln -s ${resolve('.')} npm/lib/node_modules/muster-mesh`);
  const objectsOf = (script: string) => parseAllDocuments(run(script)).map((each): unknown => each.toJS());
  const chartInUs = () => objectsOf('helm template chart --post-renderer muster --post-renderer-args sites/us');
  return { folder, run, objectsOf, chartInUs };
}

test.each([
  ['printed', printedFor],
  ['documented', () => DOCUMENTED],
])('the %s command serves a second site, and outlasts the first', async (_source, commandFor) => {
  const { folder, run, chartInUs } = await twoSites();
  for (const site of ['eu', 'us']) run(commandFor(site));
  rmSync(folder.at('sites/eu'), { recursive: true });
  expect(chartInUs()).toMatchObject(WITH_AGENT);
});

test('the command that npx prints outlasts its cache', async () => {
  const { folder, run, chartInUs } = await twoSites();
  for (const path of ['src', 'deploy/sidecar', 'package.json'])
    cpSync(path, folder.at(`_npx/${path}`), { recursive: true });
  const print = `console.log(helmLines(${JSON.stringify(targetOf('eu'))}).join('\\n'));`;
  folder.put('_npx/print.js', `import { helmLines } from './src/cli/deploy/helm.ts';\n${print}`);
  const printed = run(`ln -s ${resolve('node_modules')} _npx; ${process.execPath} _npx/print.js`);
  run(`${installationIn(printed.split('\n'))}; rm -r _npx sites/eu`);
  expect(chartInUs()).toMatchObject(WITH_AGENT);
});

test('a plugin that was installed as in 0.9.0 keeps working', async () => {
  const { folder, run, chartInUs } = await twoSites();
  cpSync('test/released/a34ebd9/throwaway-sidecar/component', folder.at('apps/muster'), { recursive: true });
  run('chmod +x apps/muster/helm/run; helm plugin install apps/muster/helm');
  run(printedFor('us'));
  run(DOCUMENTED);
  expect(chartInUs()).toMatchObject(WITH_AGENT);
});

test("the post-renderer skips Helm's lines about a chart from a registry", async () => {
  const { folder, objectsOf } = await twoSites();
  const pulled = 'Pulled: registry.example.com/charts/web:1.0.0\nDigest: sha256:0123\n';
  folder.put('printed.yaml', `${pulled}---\n${folder.read('chart/templates/web.yaml')}`);
  expect(objectsOf('sites/us/generated/muster/helm/run sites/us < printed.yaml')).toMatchObject(WITH_AGENT);
});

test('a path stays one word in the printed commands', () => {
  const lines = helmLines(targetOf("a b'$(id)"));
  expect(lines.join('\n')).toContain(String.raw`--kustomize 'sites/a b'\''$(id)'`);
});

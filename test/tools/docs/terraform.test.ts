// @module-tag external
/** Runs examples/terraform.tf and the steps of docs/use/integrations.md with OpenTofu, against a real agent. */

import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { GuidePage } from '../../kubernetes/lab/guide-page.ts';

const PAGE = 'use/integrations.md';
/** OpenTofu would look for the provider in its own registry, but the package has it under Terraform's. */
const PROVIDER = 'terraform {\n required_providers { http = { source = "registry.terraform.io/hashicorp/http" } }\n}';
const run = promisify(execFile);

test('Terraform destroys nothing when a cluster leaves the list', { timeout: 20 * HANG_MS }, async (context) => {
  const tools = (await run('bash', ['scripts/install/opentofu.sh'])).stdout.trim();
  const agents = agentsOf(context);
  const cwd = await agents.directory();
  const member = async (id: string, env: string, ...flags: readonly string[]) =>
    agents.start(id, '--label', `env=${env}`, '--api-endpoint', 'http://127.0.0.1:1', ...flags);
  const us = await member('prod-us', 'prod');
  const eu = await member('prod-eu', 'prod', '--join', us.gossip);
  await us.waitFor(allHealthy('prod-eu', 'prod-us'), HANG_MS, 'both clusters');

  const example = await readFile('examples/terraform.tf', 'utf8');
  await writeFile(join(cwd, 'main.tf'), example.replace('127.0.0.1:7980', us.http));
  await writeFile(join(cwd, 'provider.tf'), PROVIDER);
  const shell = async (script: string) =>
    run('bash', ['-ec', `terraform() { "$TOOLS/bin/tofu" "$@"; }; ${script}`], {
      cwd,
      env: { HOME: cwd, PATH: process.env['PATH'], TOOLS: tools },
    });
  const apply = async () => shell('terraform apply -auto-approve -no-color');
  const managed = async () => (await shell('terraform state list')).stdout.match(/prod-\w+/g);
  await shell('terraform init -plugin-dir "$TOOLS/plugins"');
  await apply();
  expect(await managed()).toEqual(['prod-eu', 'prod-us']);

  eu.kill('SIGTERM');
  await eu.exited;
  await member('prod-eu', 'test', '--join', us.gossip);
  await eventually({
    what: 'prod-eu has left the list of production clusters',
    read: async () => us.memberlist(),
    until: (members) => members.some(({ state }) => state.labels['env'] === 'test'),
  });
  await expect(apply()).rejects.toThrow(/prevent_destroy/);
  expect(await managed()).toEqual(['prod-eu', 'prod-us']);

  await shell(new GuidePage(PAGE).inline('Terraform', 'state rm'));
  expect((await apply()).stdout).toContain('0 destroyed');
});

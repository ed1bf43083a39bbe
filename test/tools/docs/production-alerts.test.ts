import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { RULES_FILE } from '../../../scripts/alerts-table.ts';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

interface Rule {
  readonly alert?: string;
  readonly labels?: { readonly severity: string };
  expr: string;
}

/** Both meshes have a cluster of each name, and all of them fail. Only those of `acme` are production. */
const FAILURES = {
  lost: { muster_member_up: 0, muster_member_left: 0 },
  server: { muster_cluster_service_ready: 0 },
  api: { muster_cluster_api_ready: 0 },
};

function seriesOf(mesh: string, env: string): readonly object[] {
  return Object.entries(FAILURES).flatMap(([member, gauges]) => {
    const labels = `job="muster",mesh="${mesh}",instance="a",member="${member}"`;
    return Object.entries(gauges)
      .map(([name, value]) => ({ series: `${name}{${labels}}`, values: `${value}x9` }))
      .concat({ series: `muster_member_label{${labels},key="env",value="${env}"}`, values: '1x9' });
  });
}

test('monitoring.md: the recipe pages only for production, and keeps meshes apart', async (context) => {
  const recipe = codeBlock('operate/monitoring.md', 'Alerts', 'promql');
  const file = parse(readFileSync(RULES_FILE, 'utf8')) as { groups: [{ rules: Rule[] }] };
  for (const rule of file.groups[0].rules) {
    if (rule.alert?.startsWith('Cluster') === true && rule.labels?.severity === 'critical')
      rule.expr = recipe.replace('EXPR', rule.expr);
  }
  const check = {
    expr: 'count by (mesh, member) (ALERTS{severity="critical",alertstate="firing"})',
    eval_time: '2m',
    exp_samples: Object.keys(FAILURES).map((member) => ({ labels: `{mesh="acme",member="${member}"}`, value: 1 })),
  };
  const input = [...seriesOf('acme', 'prod'), ...seriesOf('trial', 'staging')];
  const tests = [{ interval: '15s', input_series: input, promql_expr_test: [check] }];
  const cwd = await agentsOf(context).directory();
  writeFileSync(join(cwd, 'rules.json'), JSON.stringify(file));
  writeFileSync(join(cwd, 'test.json'), JSON.stringify({ rule_files: ['rules.json'], tests }));

  const { status, stderr } = spawnSync('promtool', ['test', 'rules', 'test.json'], { cwd, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});

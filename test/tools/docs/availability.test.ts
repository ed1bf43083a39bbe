import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const PAGE = 'operate/monitoring.md';
const HEADING = 'Measure availability';

/** Gauges with one value a minute. Each member works for 48 minutes, and then has its fault for 16. */
type Gauges = Readonly<Record<string, string>>;

const ALIVE = { muster_member_up: '1x63' };
const WORKING = { ...ALIVE, muster_cluster_service_passing: '1x63' };
const FAILING = { ...ALIVE, muster_cluster_service_passing: '1x47 0x15' };
const LOST = { muster_member_up: '1x47 0x15', muster_cluster_service_passing: '1x47 stale' };
const SCALED_DOWN = { ...LOST, muster_cluster_service_maintenance: '_x48 1x15' };

/** What each of two scraped agents reports about a member, and the percentage that follows from it. */
const MEMBERS: Readonly<Record<string, readonly [Gauges, Gauges, number]>> = {
  working: [WORKING, WORKING, 100],
  failing: [FAILING, FAILING, 75],
  lost: [LOST, LOST, 75],
  'failing-from-one-cluster': [WORKING, FAILING, 87.5],
  'scaled-down-in-maintenance': [SCALED_DOWN, SCALED_DOWN, 100],
};

function seriesOf(member: string, instance: string, gauges: Gauges): readonly object[] {
  const labels = `job="muster",mesh="acme",instance="${instance}",member="${member}"`;
  return Object.entries(gauges).map(([name, values]) => ({ series: `${name}{${labels}}`, values }));
}

test('monitoring.md: availability counts a lost site as out, and leaves out maintenance', async (context) => {
  const members = Object.entries(MEMBERS);
  const input = members.flatMap(([id, [one, other]]) => [...seriesOf(id, 'a', one), ...seriesOf(id, 'b', other)]);
  const check = {
    // Averaging leaves rounding errors, and promtool compares exactly.
    expr: `round(${codeBlock(PAGE, HEADING, 'promql')}, 0.5)`,
    eval_time: '63m',
    exp_samples: members.map(([id, [, , value]]) => ({ labels: `{mesh="acme",member="${id}"}`, value })),
  };
  const tests = [{ interval: '1m', input_series: input, promql_expr_test: [check] }];
  const cwd = await agentsOf(context).directory();
  writeFileSync(join(cwd, 'rules.yaml'), codeBlock(PAGE, HEADING, 'yaml'));
  writeFileSync(join(cwd, 'test.json'), JSON.stringify({ rule_files: ['rules.yaml'], tests }));

  const { status, stderr } = spawnSync('promtool', ['test', 'rules', 'test.json'], { cwd, encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});

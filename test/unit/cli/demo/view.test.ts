import { describe, expect, it } from 'vitest';
import { endpointProblem, isPort, labelKeyProblem, labelValueProblem } from '../../../../src/base/metadata.ts';
import { demoClusters } from '../../../../src/cli/demo/clusters.ts';
import { allSeeAll, demoTable, type View, viewText } from '../../../../src/cli/demo/view.ts';
import { listed } from '../fixture.ts';

const [A, B] = demoClusters(2);
if (A === undefined || B === undefined) throw new Error('two clusters were asked for');
const view = (cluster: View['cluster'], members: View['members'], condition: View['condition'] = 'answers'): View => ({
  cluster,
  members,
  condition,
  process: condition === 'ended' ? 'ended' : 'running',
  isCut: false,
});
const both = [listed(A.name), listed(B.name)];
const oneDead = [listed(A.name), listed(B.name, { peerState: 'DEAD' })];

describe('the clusters of the demo', () => {
  it('are as many as requested, with unique names', () => {
    for (const wanted of [1, 12, 13, 50]) {
      expect(new Set(demoClusters(wanted).map(({ name }) => name)).size).toBe(wanted);
    }
  });

  it('have one primary and one standby', () => {
    const roles = demoClusters(50).flatMap(({ name, labels: { role } }) => (role ? `${name} ${role}` : []));
    expect(roles).toEqual(['prod-eu-west primary', 'prod-us-east standby']);
  });

  it('have valid metadata', () => {
    for (const { apiEndpoint, apiPort, labels } of demoClusters(50)) {
      expect(endpointProblem(apiEndpoint)).toBeUndefined();
      expect(isPort(apiPort)).toBe(true);
      expect(Object.keys(labels).slice(0, 4)).toEqual(['env', 'region', 'provider', 'tier']);
      for (const [key, value] of Object.entries(labels)) {
        expect(labelKeyProblem(key) ?? labelValueProblem(value)).toBeUndefined();
      }
    }
  });
});

describe('allSeeAll', () => {
  it('is true when every agent lists every member as HEALTHY', () => {
    expect(allSeeAll([view(A, both), view(B, both)])).toBe(true);
  });

  it.each<[string, readonly View[]]>([
    ['one lists too few', [view(A, both), view(B, both.slice(1))]],
    ['one lists a dead member', [view(A, oneDead), view(B, both)]],
    ['one was not asked yet', [view(A, both), view(B, [], 'asked')]],
    ['one does not answer', [view(A, both), view(B, both, 'silent')]],
    ['one has ended', [view(A, both), view(B, both, 'ended')]],
  ])('is false when %s', (_what, views) => {
    expect(allSeeAll(views)).toBe(false);
  });
});

describe("the summary of an agent's memberlist", () => {
  it('names the members that are not healthy', () => {
    expect(viewText(view(A, both))).toBe('shows 2 HEALTHY');
    expect(viewText(view(A, oneDead))).toBe('shows 1 HEALTHY, 1 FAILED (prod-us-east)');
    expect(viewText(view(A, [listed('x', { peerState: 'DEAD', left: true })]))).toBe('shows 1 STOPPED (x)');
    expect(viewText(view(A, [listed('x', { category: 'UNUSABLE' })]))).toBe('shows 1 UNUSABLE (x)');
    expect(viewText(view(A, both, 'silent'))).toBe('not responding');
  });
});

describe('the table of the demo', () => {
  it('shows how many agents disagree about a member, and ignores the list of an agent that has ended', () => {
    const three = demoClusters(3);
    const names = three.map(({ name }) => name);
    const all = names.map((name) => listed(name));
    const less = all.map((member) => (member.id === B.name ? listed(B.name, { peerState: 'DEAD' }) : member));
    const [first, second, third] = three;
    if (first === undefined || second === undefined || third === undefined) throw new Error('three were asked for');
    const lines = demoTable([view(first, less), view(second, all), view(third, all)], { color: false, chosen: 0 });
    expect(lines[2]).toMatch(/prod-us-east .* DEAD 1\/2 +3 HEALTHY$/);
    const after = demoTable([view(first, less), view(second, all, 'ended'), view(third, less)], {
      color: false,
      chosen: 0,
    });
    expect(after[2]).toMatch(/prod-us-east .* ended +DEAD +-$/);
    expect(after[1]).toMatch(/prod-eu-west .* HEALTHY +2 HEALTHY, 1 FAILED$/);
  });
});

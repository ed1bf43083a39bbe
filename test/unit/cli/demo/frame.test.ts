import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { frameLines, type Scene } from '../../../../src/cli/demo/frame.ts';
import { changed, entries, fleetViews, showing } from './fixture.ts';

const KEYS = { chosen: 0, details: 'prod-eu-west: its page is http://127.0.0.1:41234/, its pid 1', help: false };
const EVENTS = Array.from(
  { length: 9 },
  (_, at) => `12:00:0${at} event ${at}, with a line that is longer than narrow terminals are`,
);
const plain = (scene: Partial<Scene>, columns = 100, rows = 30): string[] =>
  frameLines({ views: fleetViews(5), events: EVENTS, keys: KEYS, ...scene }, { columns, rows, color: false });

describe('the screen of the demo', () => {
  it('marks the chosen cluster and shows the newest events', () => {
    const lines = plain({ keys: { ...KEYS, chosen: 2 } });
    expect(lines.find((line) => line.startsWith('▸'))).toMatch(
      /^▸ 3 prod-ap-tokyo +core +UNKNOWN +running +HEALTHY +5 HEALTHY$/,
    );
    expect(lines.filter((line) => /^ {2}[ \d]/.test(line))).toHaveLength(5);
    expect(lines.findIndex((line) => line.includes('event 8'))).toBeGreaterThan(
      lines.findIndex((line) => line.includes('event 7')),
    );
    expect(lines.at(-1)).toMatch(/^↑↓ choose .* q quit$/);
  });

  it('shows the help for the keys in place of the events', () => {
    const text = plain({ keys: { ...KEYS, help: true } }).join('\n');
    for (const key of ['s server', 'k kill', 'p pause', 'c cut off', 'r restart', 'l relabel'])
      expect(text).toContain(`\n${key}`);
    expect(text).not.toContain('event 8');
  });

  it.each([
    [5, 100, 30],
    [5, 80, 24],
    [5, 40, 20],
    [50, 120, 50],
    [50, 80, 24],
    [50, 40, 16],
    [1, 20, 14],
  ])('with %i nodes fits into %i × %i characters', (nodes, columns, rows) => {
    for (const chosen of [0, Math.floor(nodes / 2), nodes - 1]) {
      const lines = plain({ views: fleetViews(nodes), keys: { ...KEYS, chosen } }, columns, rows);
      expect(lines.length).toBeLessThan(rows);
      expect(Math.max(...lines.map((line) => stringWidth(line)))).toBeLessThanOrEqual(columns);
      expect(lines.filter((line) => line.startsWith('▸'))).toHaveLength(1);
      expect(lines.at(-1)).toMatch(/\? help( +q quit)?$/);
    }
  });

  it('says how many clusters of a long list are hidden', () => {
    const lines = plain({ views: fleetViews(50), keys: { ...KEYS, chosen: 25 } }, 80, 24);
    const shown = lines.filter((line) => /^[▸ ] +\d+ /.test(line)).length;
    const [, above, below] = /… (\d+) more above, (\d+) below/.exec(lines.join('\n')) ?? [];
    expect(Number(above) + shown + Number(below)).toBe(50);
    expect(shown).toBeGreaterThan(8);
  });

  it('shows the fault of a cluster, its state at the other agents, and the memberlist of its own agent', () => {
    const suspected = showing(fleetViews(3), [0], 'prod-ap-tokyo', { peerState: 'SUSPECTED_DEAD' });
    expect(plain({ views: changed(suspected, 2, { isCut: true }) })[5]).toMatch(
      /cut off +SUSPECTED_DEAD 1\/2 +3 HEALTHY$/,
    );
    expect(plain({ views: changed(suspected, 2, { isCut: true, process: 'paused' }) })[5]).toMatch(
      /paused, cut off +SUSPECTED_DEAD 1\/2 +not responding$/,
    );
    expect(plain({ views: changed(suspected, 2, { process: 'ended', condition: 'ended' }) })[5]).toMatch(
      /ended +SUSPECTED_DEAD 1\/2 +-$/,
    );
  });

  it('shows the labels of a cluster as the other agents have them', () => {
    const relabelled = showing(fleetViews(3), [0, 1], 'prod-ap-tokyo', {
      state: { labels: { tier: 'edge' } },
    });
    expect(plain({ views: relabelled })[5]).toMatch(/prod-ap-tokyo +edge /);
  });

  it('shows a failed server beside its healthy agent, and the services of an agent that is not cut off', () => {
    const failed = showing(fleetViews(3), [0, 1, 2], 'prod-ap-tokyo', { service: { status: 'NOT_READY' } });
    const cut = changed(failed, 0, { isCut: true, services: entries(['prod-eu-west']) });
    const lines = plain({ views: changed(cut, 1, { services: entries(['prod-us-east', 'prod-eu-west']) }) }, 80, 24);
    expect(lines[5]).toMatch(/prod-ap-tokyo .* NOT_READY +running +HEALTHY +3 HEALTHY$/);
    expect(lines).toContain('Clients get the standby prod-us-east in 1 of 3 clusters');
    expect(lines).toContain('/services at prod-us-east: prod-us-east prod-eu-west');
    expect(plain({ views: changed(failed, 0, { services: [] }) })).toContain('/services at prod-eu-west: none');
  });

  it.each([
    [{ responds: false }, 'URL fails'],
    [{ heldBack: true }, 'held back'],
    [{}, 'READY'],
  ])('shows a READY service with %j as "%s"', (marks, text) => {
    const views = showing(fleetViews(3), [0, 1, 2], 'prod-ap-tokyo', { service: { status: 'READY', ...marks } });
    expect(plain({ views })[5]).toMatch(new RegExp(` ${text} +running `));
  });

  it('shows all five services in 80 columns', () => {
    const services = fleetViews(5).map(({ cluster }) => cluster.name);
    expect(plain({ views: changed(fleetViews(5), 0, { services: entries(services) }) }, 80)).toContain(
      `/services: ${services.join(' ')}`,
    );
  });

  it('marks the outbound cluster, and names its relays in a line that stays when its agent ends', () => {
    const views = showing(fleetViews(5), [3], 'prod-sa-paulo', { state: { relays: ['staging-eu', 'prod-eu-west'] } });
    const lines = plain({ views });
    expect(lines[6]).toMatch(/^ {2}4 prod-sa-paulo\* /);
    expect(lines[8]).toBe('  * prod-sa-paulo only dials out, reached via prod-eu-west and staging-eu');
    expect(plain({})[8]).toBe('  * prod-sa-paulo only dials out, and has no relay');
    expect(plain({ views: changed(views, 3, { condition: 'ended' }) })[8]).toBe('  * prod-sa-paulo only dials out');
    expect(plain({ views: fleetViews(3) }).join()).not.toContain('*');
  });

  it('has colours only when they are enabled', () => {
    const scene = { views: fleetViews(2), events: ['12:00:00 x is DEAD everywhere'], keys: KEYS };
    const size = { columns: 100, rows: 30 };
    expect(frameLines(scene, { ...size, color: false }).join('')).not.toContain('\u001B');
    expect(frameLines(scene, { ...size, color: true }).join('\n')).toContain(
      'x is \u001B[31mDEAD\u001B[39m everywhere',
    );
  });
});

// @module-tag long
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../../sim/run/run.ts';
import { parseScenario } from '../../../../sim/scenario/parse.ts';

const parse = (text: string): ReturnType<typeof parseScenario> =>
  parseScenario(`nodes 4\nrun 12s\n${text}`, 'test.txt');

/** Runs four nodes with these lines. */
function run(text: string): { readonly roles: Record<string, string>; readonly met: readonly boolean[] } {
  const parsed = parse(text);
  if (!parsed.ok) throw new Error(parsed.error.join('\n'));
  const roles: Record<string, string> = {};
  const { violations, expectations } = runScenario(parsed.value, {
    seed: 1,
    settles: false,
    onStep: ({ host }) => {
      roles[host.name] = host.role;
    },
  });
  expect(violations).toEqual([]);
  return { roles, met: expectations.map(({ met }) => met) };
}

describe('roles in a scenario', () => {
  it('hosts relay unless they are outbound, opt out or are replicas', () => {
    expect(run('outbound n2..last\nno-relay n1\nat 1s replica app1\nat 1s join new1').roles).toEqual({
      n0: 'relay',
      n1: 'no-relay',
      n2: 'outbound',
      n3: 'outbound',
      app1: 'no-relay',
      new1: 'relay',
    });
  });

  it('a host joins or restarts as outbound', () => {
    const { roles, met } = run(
      'at 2s join new1 as outbound\nat 3s restart n3 as outbound\nexpect agreed within 8s after restart',
    );
    expect(roles).toMatchObject({ n0: 'relay', n3: 'outbound', new1: 'outbound' });
    expect(met).toEqual([true]);
  });

  it('an outbound host is no bootstrap node', () => {
    expect(() => run('outbound all')).toThrow('n0 is outbound, so it cannot be a bootstrap node');
  });

  it.each([
    ['outbound n1\noutbound n2', "one line 'outbound'"],
    ['no-relay n9', 'a host from n0 to n3'],
    ['outbound new1\nat 1s join new1', "a newcomer joins with 'as outbound'"],
    ['at 1s restart n1 as hub', 'one of relay, no-relay, outbound'],
    ['expect failed calls 0 from 5s to 5s', 'a period that ends after its start'],
  ])('%j is an error', (text, message) => {
    expect(parse(text)).toEqual({ ok: false, error: [expect.stringContaining(message)] });
  });
});

describe('the expectations shown, stable and failed calls', () => {
  it('are met or not, and fail if the run ends before their time', () => {
    const expected = {
      'shown healthy all at 4s': true,
      'shown dead n3 by n0 at 4s': false,
      'shown healthy n3 at 11s': false,
      'shown healthy n0 by n3 at 11s': false,
      'shown healthy n0 at 20s': false,
      'stable n2 from 0s': false,
      'stable all from 3s': true,
      'stable all from 20s': false,
      'failed calls 0 from 3s to 5s': true,
      'failed calls 0 from 5s to 12s': false,
      'failed calls 0 from 20s to 30s': false,
    };
    const lines = Object.keys(expected).map((text) => `expect ${text}`);
    expect(run(['outbound n2', 'at 4s relabel n2', 'at 5s crash n3', ...lines].join('\n')).met).toEqual(
      Object.values(expected),
    );
  });
});

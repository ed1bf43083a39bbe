import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { SteadyHealth } from '../../../../src/base/steady-health.ts';
import { combined } from '../../../../src/checks/probes/api-server/health.ts';

const READY = { status: 'READY', message: '' } as const;
const REFUSED = { status: 'UNREACHABLE', message: 'connection refused' } as const;
const FAILING = { status: 'NOT_READY', message: 'the health check returned 500' } as const;
const UNKNOWN = { status: 'UNKNOWN', message: 'the health check returned 401' } as const;

describe('health of an API server', () => {
  it('has the first result at once', () => {
    expect(new SteadyHealth().take(REFUSED, unixMillis(1))).toEqual({ ...REFUSED, since: 1 });
  });

  it('stays over a restart of the agent until two results in a row differ', () => {
    const known = { ...REFUSED, since: unixMillis(1) };
    expect(new SteadyHealth(known).take(REFUSED, unixMillis(5))).toEqual(known);
    const health = new SteadyHealth(known);
    expect(health.take(READY, unixMillis(5))).toEqual(known);
    expect(health.take(READY, unixMillis(6))).toEqual({ ...READY, since: 5 });
  });

  it('changes although an API server fails in two ways in turn', () => {
    const health = new SteadyHealth();
    health.take(READY, unixMillis(1));
    health.take(FAILING, unixMillis(2));
    for (const at of [3, 5, 7]) {
      expect(health.take(REFUSED, unixMillis(at))).toEqual({ ...REFUSED, since: 2 });
      expect(health.take(FAILING, unixMillis(at + 1))).toEqual({ ...REFUSED, since: 2 });
    }
  });

  it('changes after two results in a row, and dates from the first of them', () => {
    const health = new SteadyHealth();
    health.take(READY, unixMillis(1));
    expect(health.take(REFUSED, unixMillis(2))).toEqual({ ...READY, since: 1 });
    expect(health.take(REFUSED, unixMillis(3))).toEqual({ ...REFUSED, since: 2 });
  });

  it('ignores a single failure', () => {
    const health = new SteadyHealth();
    health.take(READY, unixMillis(1));
    for (const at of [2, 4, 6]) {
      expect(health.take(REFUSED, unixMillis(at))).toEqual({ ...READY, since: 1 });
      expect(health.take(READY, unixMillis(at + 1))).toEqual({ ...READY, since: 1 });
    }
  });

  it.each([
    [READY, UNKNOWN],
    [UNKNOWN, READY],
    [UNKNOWN, FAILING],
    [FAILING, UNKNOWN],
  ])('changes from $0.status to $1.status after two results in a row', (before, after) => {
    const health = new SteadyHealth();
    health.take(before, unixMillis(1));
    expect(health.take(after, unixMillis(2))).toEqual({ ...before, since: 1 });
    expect(health.take(after, unixMillis(3))).toEqual({ ...after, since: 2 });
  });

  it('does not stay READY while refusals and failures take turns', () => {
    const health = new SteadyHealth();
    health.take(READY, unixMillis(1));
    health.take(UNKNOWN, unixMillis(2));
    expect(health.take(FAILING, unixMillis(3))).toEqual({ ...FAILING, since: 3 });
  });

  it('keeps its date when it fails in another way', () => {
    const health = new SteadyHealth();
    health.take(REFUSED, unixMillis(1));
    const reset = { ...REFUSED, message: 'connection reset' };
    health.take(reset, unixMillis(2));
    expect(health.take(reset, unixMillis(3))).toEqual({ ...reset, since: 1 });
  });
});

describe('results inside the cluster and at the published address', () => {
  it('are the published one if there is no other', () => {
    expect(combined(REFUSED, undefined)).toEqual(REFUSED);
  });

  it('say where the API server answers if it answers in one place only', () => {
    expect(combined(REFUSED, READY)).toEqual({
      status: 'UNREACHABLE',
      message: 'responds inside the cluster, but not at the address that others use: connection refused',
    });
    expect(combined(READY, FAILING)).toEqual({
      status: 'NOT_READY',
      message: 'responds at the address that others use, but not inside the cluster: the health check returned 500',
    });
  });

  it.each([
    [UNKNOWN, READY, 'READY'],
    [READY, UNKNOWN, 'READY'],
    [UNKNOWN, FAILING, 'NOT_READY'],
    [UNKNOWN, REFUSED, 'UNREACHABLE'],
    [FAILING, UNKNOWN, 'NOT_READY'],
    [REFUSED, UNKNOWN, 'UNREACHABLE'],
    [UNKNOWN, undefined, 'UNKNOWN'],
  ])('are UNKNOWN only if nothing else is known: %j and %j', (published, inside, status) => {
    expect(combined(published, inside).status).toBe(status);
  });

  it('name the remedy inside the cluster if both refuse the check', () => {
    expect(combined({ ...UNKNOWN, message: 'the health check returned 403' }, UNKNOWN)).toEqual(UNKNOWN);
  });

  it('are the published one if both fail', () => {
    expect(combined(REFUSED, FAILING)).toEqual(REFUSED);
  });
});

import { describe, expect, it } from 'vitest';
import { memberChanges } from '../../../../src/cli/members/changes.ts';
import { timeOfDay } from '../../../../src/cli/terminal/time.ts';
import { FORBIDDEN, HOSTILE, judgedAlone, NOON } from '../fixture.ts';

describe('changes of a memberlist', () => {
  it('lists every member at first', () => {
    const after = [judgedAlone('a'), judgedAlone('b', { peerState: 'DEAD', left: true })];
    expect(memberChanges([], after)).toEqual(['a listed HEALTHY', 'b listed LEFT']);
  });

  it('shows a changed state', () => {
    const lines = memberChanges([judgedAlone('prod-eu')], [judgedAlone('prod-eu', { peerState: 'SUSPECTED_DEAD' })]);
    expect(lines).toEqual(['prod-eu HEALTHY -> SUSPECTED_DEAD']);
  });

  it('uses the sentences of the log, with the cause, only with --explain', () => {
    const after = [judgedAlone('a', { peerState: 'DEAD', lastError: 'connection refused' })];
    expect(memberChanges([judgedAlone('a')], after)).toEqual(['a HEALTHY -> DEAD']);
    expect(memberChanges([judgedAlone('a')], after, true)).toEqual(['a is DEAD (connection refused)']);
  });

  it('explains that a service moves last, and says that it is back only if it is still listed', () => {
    const [ready, last, gone] = [
      {},
      { responds: false, cause: 'its URL returned 503' },
      { status: 'UNKNOWN' as const },
    ].map((change) => [judgedAlone('a', { service: { status: 'READY', url: 'https://a.example', ...change } })]);
    const explained = (before: typeof ready, after: typeof ready) => memberChanges(before ?? [], after ?? [], true);
    expect(explained(ready, last)).toEqual(['a: service is listed last (its URL returned 503)']);
    expect(explained(last, ready)).toEqual(['a: service is back in its place']);
    expect(explained(last, gone)).toEqual(['a: service is UNKNOWN']);
  });

  it('shows LEFT for a DEAD member that turns out to have left', () => {
    const lines = memberChanges(
      [judgedAlone('a', { peerState: 'DEAD' })],
      [judgedAlone('a', { peerState: 'DEAD', left: true })],
    );
    expect(lines).toEqual(['a DEAD -> LEFT']);
  });

  it('shows a member that is no longer listed', () => {
    expect(memberChanges([judgedAlone('a'), judgedAlone('b', { peerState: 'DEAD' })], [judgedAlone('a')])).toEqual([
      'b no longer listed, was DEAD',
    ]);
  });

  it('shows changed metadata and addresses', () => {
    const after = judgedAlone('a', {
      address: '10.0.0.9:7946',
      state: { apiEndpoint: '', apiPort: 8_443, labels: { env: 'dev' } },
    });
    expect(memberChanges([judgedAlone('a')], [after])).toEqual([
      'a API endpoint https://api.a.example.com:6443 -> none',
      'a auth port 443 -> 8443',
      'a labels env=prod -> env=dev',
      'a address 10.0.3.7:7946 -> 10.0.0.9:7946',
    ]);
  });

  it('shows an upgrade, and an auth server that fails', () => {
    const after = judgedAlone('a', { state: { kubernetesVersion: 'v1.31.0' }, authServer: { status: 'UNREACHABLE' } });
    expect(memberChanges([judgedAlone('a')], [after])).toEqual([
      'a Kubernetes none -> v1.31.0',
      'a auth server NONE -> UNREACHABLE',
    ]);
  });

  it('shows nothing when only the version and lastSeen have changed', () => {
    const after = judgedAlone('a', { version: 8, lastSeen: new Date(NOON).toISOString() });
    expect(memberChanges([judgedAlone('a')], [after])).toEqual([]);
  });

  it('has no control or invisible characters', () => {
    const lines = memberChanges([], [judgedAlone(HOSTILE)]);
    expect(lines).toHaveLength(1);
    expect(lines[0]).not.toMatch(FORBIDDEN);
  });
});

it('timeOfDay writes hours, minutes and seconds with two digits', () => {
  expect(timeOfDay(new Date(2026, 10, 21, 9, 5, 7))).toBe('09:05:07');
});

import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../src/cli/kubeconfig/entries.ts';
import type { ListedMember } from '../../../../src/remote/agent-api.ts';
import { FORBIDDEN, HOSTILE, listed } from '../fixture.ts';

const entriesIn = (...members: readonly ListedMember[]) => entriesOf(members, { name: 'acme', members });
const withEndpoint = (apiEndpoint: string) => listed('a', { state: { apiEndpoint } });

describe('the entries of a kubeconfig', () => {
  it('include an outbound cluster only with an endpoint, and else name muster login', () => {
    const { entries, warnings } = entriesIn(
      listed('a', { address: 'a.outbound.invalid:7946', outbound: true, state: { apiEndpoint: '' } }),
      listed('b', { address: 'b.outbound.invalid:7946', outbound: true }),
    );
    expect(entries.map(({ server }) => server)).toEqual(['https://api.b.example.com:6443']);
    expect(warnings).toEqual([expect.stringMatching(/^a is left out: it only dials out .*"muster login"/)]);
  });

  it.each([
    'prod-eu',
    'a.example.com',
    'arn:aws:eks:eu-west-1:1:cluster/prod',
    'me@home',
    'münchen',
    '08',
    'yes',
    'दिल्ली',
  ])('include the member %s', (id) => {
    const { apiEndpoint } = listed(id).state;
    const valid = listed(id, { state: { apiEndpoint: 'https://api.example.com:6443/k8s' } });
    expect(apiEndpoint).toContain(id);
    expect(entriesIn(valid)).toEqual({
      entries: [{ name: id, server: 'https://api.example.com:6443/k8s', mesh: 'acme', isPublic: true }],
      warnings: [],
    });
  });

  it.each([
    ['', 'a is left out: it has no API endpoint'],
    ['javascript:alert(1)', 'a is left out: its API endpoint must be an absolute http:// or https:// URL'],
    ['ftp://a', 'must be an absolute http:// or https:// URL'],
    ['https://user:secret@host', 'must not hold credentials'],
    ['https://a"\n  x: y', 'must be an absolute'],
    [`https://${'a'.repeat(2_100)}`, 'is longer than 2048 bytes'],
    [HOSTILE, 'must be an absolute'],
  ])('leave out a member with the endpoint %j, with a warning that has no credentials', (endpoint, warning) => {
    const { entries, warnings } = entriesIn(withEndpoint(endpoint), listed('b'));
    expect(entries.map(({ name }) => name)).toEqual(['b']);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
    expect(warnings[0]).not.toContain('secret');
  });

  it('include a cluster whose API server fails, with a warning', () => {
    const failing = listed('a', { apiServer: { status: 'UNREACHABLE' } });
    const unknown = listed('b', { apiServer: { status: 'UNKNOWN', message: 'the health check returned 401' } });
    const { entries, warnings } = entriesIn(failing, unknown);
    expect(entries.map(({ name }) => name)).toEqual(['a', 'b']);
    expect(warnings).toEqual(['the API server of a is UNREACHABLE']);
  });

  it.each([
    HOSTILE,
    '"><script>alert(1)</script>',
    'a b',
    "a'b",
    'a"b',
    '$(reboot)',
    '`reboot`',
    'a;b',
    '-o',
    '.',
    '\u202Eevil',
    'a\u200Bb',
    'a\u3164b',
  ])('leave out a member with the name %j', (id) => {
    const member = listed(id, { state: { apiEndpoint: 'https://api.example.com' } });
    const { entries, warnings } = entriesIn(member);
    expect(entries).toEqual([]);
    expect(warnings).toEqual([
      expect.stringMatching(/ is left out: its name has characters that are special in a shell$/),
    ]);
    expect(warnings[0]).not.toMatch(FORBIDDEN);
  });

  it('leave out unverified members if the mesh uses certificates, also when a selector matches only them', () => {
    const [own, forged] = [listed('own', { verified: true }), listed('forged', { verified: false })];
    expect(entriesOf([forged], { name: 'acme', members: [own, forged] })).toEqual({
      entries: [],
      warnings: ['forged is left out: its record has no valid signature, so its API endpoint may be forged'],
    });
    expect(entriesIn(forged).entries).toHaveLength(1);
  });
});

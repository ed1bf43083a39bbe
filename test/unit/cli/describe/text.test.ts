import { describe, expect, it } from 'vitest';
import { descriptionLines } from '../../../../src/cli/describe/text.ts';
import { zonedTime } from '../../../../src/cli/terminal/time.ts';
import type { ListedMember } from '../../../../src/remote/agent-api.ts';
import { selfSigned } from '../../../helpers/platform/certificates.ts';
import { changed, FORBIDDEN, HOSTILE, judgedAlone, listOf, NOON } from '../fixture.ts';

const PLAIN = { asOf: NOON, color: false, relays: listOf().relays };
const minutesAgo = (minutes: number): string => new Date(NOON - minutes * 60_000).toISOString();
const shown = (minutes: number): string => `${zonedTime(new Date(NOON - minutes * 60_000))}, ${minutes}m ago`;

/** The value of a line, without its name. */
function valueOf(name: string, changes: Parameters<typeof judgedAlone>[1]): string | undefined {
  const line = descriptionLines(judgedAlone('prod-eu', changes), [], PLAIN).find((text) => text.startsWith(`${name}:`));
  return line?.slice(name.length + 1).trim();
}

describe('the description of a member', () => {
  it('has a line for each field and label, and the latest events', () => {
    const member = judgedAlone('prod-eu', {
      since: minutesAgo(5),
      lastSeen: minutesAgo(3),
      reachability: 'direct',
      state: { authUrl: 'https://auth.prod-eu.example.com' },
    });
    Object.assign(member.state.labels, { region: 'eu' });
    expect(descriptionLines(member, [changed({ kind: 'joined' })], PLAIN)).toEqual([
      'Name:              prod-eu',
      'Health:            HEALTHY',
      `Agent:             HEALTHY since ${shown(5)}`,
      'API server:        READY',
      'API endpoint:      https://api.prod-eu.example.com:6443',
      'CA of API server:  none',
      'Sign-in server:    UNKNOWN',
      'Sign-in port:      443',
      'Sign-in URL:       https://auth.prod-eu.example.com',
      'Labels:            env=prod',
      '                   region=eu',
      'Gossip address:    10.0.3.7:7946',
      'Verified:          no',
      'Certificate:       none',
      'Path:              direct',
      `Last seen:         ${shown(3)}`,
      'Events:',
      `  ${zonedTime(new Date(NOON))} prod-eu joined`,
    ]);
  });

  it.each<[Partial<ListedMember>, string, string, string]>([
    [{ peerState: 'DEAD' }, 'FAILED', 'Agent', `DEAD since ${shown(9)}`],
    [{ peerState: 'DEAD', left: true }, 'STOPPED', 'Agent', `DEAD (left) since ${shown(9)}`],
    [{ peerState: 'SUSPECTED_DEAD' }, 'SUSPECTED', 'Agent', `SUSPECTED_DEAD since ${shown(9)}`],
    [{ apiServer: { status: 'READY', since: minutesAgo(4) } }, 'HEALTHY', 'API server', `READY since ${shown(4)}`],
    [{ apiServer: { status: 'UNKNOWN' } }, 'HEALTHY', 'API server', 'UNKNOWN'],
    [{ apiServer: { status: 'UNKNOWN', message: 'no token' } }, 'WARNING', 'API server', 'UNKNOWN (no token)'],
    [
      { apiServer: { status: 'UNREACHABLE', since: minutesAgo(4), message: 'connection refused' } },
      'DEGRADED',
      'API server',
      `UNREACHABLE since ${shown(4)} (connection refused)`,
    ],
  ])('has each status under its own heading: %j', (changes, health, heading, status) => {
    const values = ['Health', heading].map((name) => valueOf(name, { since: minutesAgo(9), ...changes }));
    expect(values).toEqual([health, status]);
  });

  it('says whether the member has signed its record', () => {
    expect(valueOf('Verified', { verified: true })).toBe('yes, signed by the member');
  });

  it('names each certificate authority with its expiry', async () => {
    const { cert } = await selfSigned('authority');
    const pem = `${cert.trim()}\n`;
    expect(valueOf('CA of API server', { state: { certificateAuthority: pem } })).toMatch(
      /^CN=authority; valid until \d{4}-\d\d-\d\d /,
    );
    const broken = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
    expect(valueOf('CA of API server', { state: { certificateAuthority: broken } })).toBe('not a valid certificate');
  });

  it('has no control or invisible characters', () => {
    const hostile = judgedAlone(HOSTILE, {
      address: HOSTILE,
      apiServer: { status: 'NOT_READY', message: HOSTILE },
      state: { apiEndpoint: HOSTILE, authUrl: HOSTILE, labels: { [HOSTILE]: HOSTILE }, musterVersion: HOSTILE },
    });
    const lines = descriptionLines(hostile, [changed({ id: HOSTILE, kind: HOSTILE })], PLAIN);
    for (const line of lines) expect(line).not.toMatch(FORBIDDEN);
  });
});

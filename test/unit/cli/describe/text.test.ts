import { describe, expect, it } from 'vitest';
import { descriptionLines } from '../../../../src/cli/describe/text.ts';
import { dateTime } from '../../../../src/cli/terminal/time.ts';
import type { ListedMember } from '../../../../src/remote/agent-api.ts';
import { selfSigned } from '../../../helpers/certificates.ts';
import { changed, FORBIDDEN, HOSTILE, judgedAlone, listOf, NOON } from '../fixture.ts';

const PLAIN = { asOf: NOON, color: false, relays: listOf().relays };
const minutesAgo = (minutes: number): string => new Date(NOON - minutes * 60_000).toISOString();
const shown = (minutes: number): string => `${dateTime(new Date(NOON - minutes * 60_000))}, ${minutes}m ago`;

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
      `Status:            healthy since ${shown(5)}`,
      'Kubernetes:        unknown',
      'API endpoint:      https://api.prod-eu.example.com:6443',
      'CA of API server:  none',
      'Sign-in server:    unknown: nothing is published about it',
      'Auth port:         443',
      'Auth URL:          https://auth.prod-eu.example.com',
      'Labels:            env=prod',
      '                   region=eu',
      'Gossip address:    10.0.3.7:7946',
      'Verified:          no',
      'Certificate:       none',
      'Reachability:      direct',
      'Path:              direct',
      `Last seen:         ${shown(3)}`,
      'Muster version:    unknown',
      'Events:',
      `  ${dateTime(new Date(NOON))} prod-eu joined`,
    ]);
  });

  it.each<[Partial<ListedMember>, string]>([
    [{ peerState: 'DEAD' }, `agent DEAD since ${shown(9)}`],
    [{ peerState: 'DEAD', left: true }, `left the mesh on ${shown(9)}`],
    [{ peerState: 'SUSPECTED_DEAD' }, `agent SUSPECTED_DEAD since ${shown(9)}`],
    [{ apiServer: { status: 'READY', since: minutesAgo(4) } }, `healthy since ${shown(4)}`],
    [{ apiServer: { status: 'UNKNOWN' } }, `healthy since ${shown(9)}; its API server is not checked`],
    [
      { apiServer: { status: 'UNKNOWN', message: 'it answers 401' } },
      `agent healthy since ${shown(9)}; API server unknown: it answers 401`,
    ],
    [
      { apiServer: { status: 'UNREACHABLE', since: minutesAgo(4), message: 'connection refused' } },
      `API server unreachable since ${shown(4)}: connection refused`,
    ],
  ])('says the status in words: %j', (changes, status) => {
    expect(valueOf('Status', { since: minutesAgo(9), ...changes })).toBe(status);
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

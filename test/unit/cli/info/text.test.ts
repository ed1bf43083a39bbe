import { describe, expect, it } from 'vitest';
import { infoLines } from '../../../../src/cli/info/info.ts';
import { zonedTime } from '../../../../src/cli/terminal/time.ts';
import { FORBIDDEN, HOSTILE, info, NOON } from '../fixture.ts';

const PLAIN = { asOf: NOON, color: false };

/** The readiness line of a node that is not ready for this reason. */
function readyLine(reason?: string): string | undefined {
  const readiness = { status: 'not_ready' as const, ...(reason === undefined ? {} : { reason }) };
  return infoLines(info({ readiness }), PLAIN)[2];
}

describe('the node info as text', () => {
  it('has a line for each field', () => {
    expect(infoLines(info(), PLAIN)).toEqual([
      'name           prod-eu',
      'mesh           fleet',
      'ready          yes',
      'agents         3 HEALTHY',
      'gossip         10.0.3.7:7946',
      'http           127.0.0.1:8080',
      'API endpoint   https://api.prod-eu.example.com:6443',
      'API server     READY',
      'labels         env=prod',
      `started        ${zonedTime(new Date(NOON - 300_000))}, 5m ago`,
      'software       Muster 1.2.3, Node.js v20.20.2',
    ]);
  });

  it('lists the problems of the node after its readiness', () => {
    const lines = infoLines(
      info({
        readiness: {
          status: 'not_ready',
          reason: 'first_round_pending',
          isolated: true,
          waitingFor: ['a:1', 'b:2'],
          duplicateIds: [{ id: 'prod-eu', addresses: ['a:1', 'c:3'] }],
          warnings: ['It expires.'],
        },
        members: { total: 5, healthy: 2, suspected: 1, dead: 1, left: 1, indirect: 1 },
      }),
      PLAIN,
    );
    expect(lines.slice(2, 8)).toEqual([
      'ready          no: it has not contacted the addresses to join yet',
      'isolated       this agent cannot reach any other, so its list may be outdated',
      'waiting for    a:1, b:2',
      'duplicate id   two agents use the id prod-eu, at a:1 and c:3: give one of them another --node-id, or its own invitation',
      'warning        It expires.',
      'agents         2 HEALTHY, 1 SUSPECTED_DEAD, 1 DEAD, 1 DEAD (left); 1 reachable only through others',
    ]);
  });

  it('shows an unknown reason as it is, and no reason when there is none', () => {
    expect(readyLine('toString')).toBe('ready          no: toString');
    expect(readyLine()).toBe('ready          no');
  });

  it('has no control or invisible characters', () => {
    const hostile = info({
      id: HOSTILE,
      mesh: HOSTILE,
      gossipAddress: HOSTILE,
      httpAddress: HOSTILE,
      state: { apiEndpoint: HOSTILE, apiPort: 1, labels: { [HOSTILE]: HOSTILE } },
      readiness: {
        status: 'not_ready',
        reason: HOSTILE,
        waitingFor: [HOSTILE],
        duplicateIds: [{ id: HOSTILE, addresses: [HOSTILE] }],
      },
      software: { muster: HOSTILE, node: HOSTILE },
    });
    for (const line of infoLines(hostile, PLAIN)) expect(line).not.toMatch(FORBIDDEN);
  });
});

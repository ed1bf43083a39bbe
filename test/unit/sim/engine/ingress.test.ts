// @module-tag long
import { expect, it } from 'vitest';
import type { Ingress } from '../../../../sim/engine/ingress.ts';
import { invariant } from '../../../../src/base/invariant.ts';
import type { UrlOutcome } from '../../../../src/platform/net/url-probe.ts';
import { Clusters } from '../../../helpers/sim/sim-clusters.ts';

/** Sends requests from `web` to the working server of `app`. */
function request(count: number, share: number, firewall: Ingress['firewall'] = 'passes') {
  const clusters = new Clusters(1, ['web1']).start(['app1']).do({ kind: 'loss', share, hosts: ['app1'] });
  const { ingress, trace } = clusters.world;
  const host = clusters.world.host('web1');
  invariant(host.life !== undefined, 'the reader runs');
  const requester = ingress.requesterOf(host, host.life);
  const outcomes: UrlOutcome[] = [];
  let lost = 0;
  ingress.firewall = firewall;
  ingress.listen(({ wasLost }) => {
    lost += Number(wasLost);
  });
  for (let sent = 0; sent < count; sent += 1)
    requester.probe('https://app.example.com', 2_000, ({ outcome }) => outcomes.push(outcome), false);
  clusters.run(2);
  return { outcomes, lost, hash: trace.hash };
}

it.each([
  ['passes', 'response'],
  ['drops', 'timeout'],
  ['rejects', 'noConnection'],
] as const)('ingress: behind a firewall that %s, a request ends with %s', (firewall, outcome) => {
  expect(request(1, 0, firewall)).toMatchObject({ outcomes: [outcome], lost: 0 });
});

it('ingress: at 20 % loss, about one request in six times out, and gossip runs as without the requests', () => {
  const { outcomes, lost, hash } = request(1_000, 0.2);
  expect(outcomes.filter((outcome) => outcome === 'timeout')).toHaveLength(lost);
  expect(lost / 1_000).toBeCloseTo(1 / 6, 1);
  expect(hash).toBe(request(0, 0.2).hash);
});

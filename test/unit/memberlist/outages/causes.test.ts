import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { judgedJson } from '../../../../src/memberlist/json/memberlist-json.ts';
import { NOON } from '../../http/fixture.ts';
import { Rig, watched } from '../rig.ts';

const health = (status: 'READY' | 'NOT_READY', message: string) => ({
  service: { status, message, since: unixMillis(NOON) },
});
const WITHDRAWN = { service: undefined };

/** The sentence about `eu`, which the member and the events must share. */
function sentence(sites: Rig) {
  const ofMember = sites.list.port.members().map(judgedJson)[0]?.service?.cause;
  expect(sites.list.accountOf(nodeId('eu')).cause).toBe(ofMember);
  return ofMember;
}

describe('the account of a failure', () => {
  it.each([
    ['the health check returned 500', 'its server returned 500'],
    ['connection refused', 'its health check failed with "connection refused"'],
    ['the health check is not responding', 'its health check was overdue'],
    ['its public URL returned 503', 'its public check failed'],
  ])('of a single agent that doubts with "%s" is "%s", whether or not its URL fails', (message, expected) => {
    for (const status of [200, 502]) {
      const sites = watched();
      sites.publish('eu', health('READY', message));
      sites.run(10, { eu: status });
      expect(sentence(sites)).toBe(status === 200 ? undefined : expected);
      sites.publish('eu', WITHDRAWN);
      expect(sentence(sites)).toBe(expected);
    }
  });

  it.each([
    [503, 'its URL returned 503'],
    [{ status: 200, certificate: 'expired' }, 'its URL had an expired certificate'],
    [{ status: 200, certificate: 'otherName' }, 'its URL had a certificate for another host name'],
    ['timeout', 'its URL did not respond to this agent'],
    ['noConnection', 'this agent could not connect to its URL'],
  ] as const)('of a URL that gives %j is "%s", until it works', (eu, expected) => {
    const sites = watched();
    sites.run(25, { eu });
    expect(sentence(sites)).toBe(expected);
    sites.run(10, { eu: 200 });
    expect(sentence(sites)).toBeUndefined();
  });

  it('is the latest observed cause, while the history changes only when contact is lost or the member publishes', () => {
    const sites = watched();
    const sentences = [];
    const recorded = [];
    for (const step of [
      () => sites.run(15, { eu: 502 }),
      () => sites.run(15, { eu: 503 }),
      () => Object.assign(sites, { isIsolated: true }).run(15),
      () => Object.assign(sites, { isIsolated: false }).publish('eu', WITHDRAWN),
      () => sites.publish('eu', health('NOT_READY', 'the health check returned 500')),
      () => sites.publish('eu', health('NOT_READY', 'connection refused')),
    ]) {
      step();
      sites.run(1);
      sentences.push(sentence(sites));
      recorded.push(sites.outage('eu'));
    }
    expect([...new Set(sentences)]).toEqual([
      'its URL returned 502',
      'its URL returned 503',
      'its agent did not respond, and its URL returned 503',
      'its server returned 500',
      'its server failed the health check: connection refused',
    ]);
    expect([...new Set(recorded)]).toEqual([
      'its URL returned 502',
      'its agent did not respond, and its URL returned 503',
      'its server returned 500',
    ]);
    expect(sites.history.timelineOf('eu')?.periods).toHaveLength(1);
  });

  it("names the proxy's 502 once the server has recovered from its 500, and the history keeps the 500", () => {
    const sites = watched();
    sites.publish('eu', health('NOT_READY', 'the health check returned 500'));
    sites.run(60, { eu: 500 });
    sites.urls['eu'] = 502;
    sites.publish('eu');
    sites.run(5);
    expect(sentence(sites)).toBe('its URL returned 502');
    expect(sites.outage('eu')).toBe('its server returned 500');
  });

  it('does not take a doubt that has passed for the cause of a later outage', () => {
    const sites = watched();
    sites.publish('eu', health('READY', 'connection refused'));
    sites.run(2);
    sites.publish('eu');
    sites.run(60);
    sites.publish('eu', WITHDRAWN);
    expect(sentence(sites)).toBe('its agent did not confirm that its server works');
  });

  it('comes from the stored history in a new pod, but only for a failure that was going on', () => {
    const old = watched();
    old.run(20, { eu: 502 });
    const rig = new Rig(['own'], { startsAt: old.seconds + 5 });
    rig.history.adopt(old.history.toStore());
    for (const id of ['eu', 'us']) rig.publish(id, WITHDRAWN);
    expect(['eu', 'us'].map((id) => rig.list.accountOf(nodeId(id)).cause)).toEqual([
      'its URL returned 502',
      'its agent did not confirm that its server works',
    ]);
  });

  it('stays in the history to store if a request ends after the node has stopped', () => {
    const sites = watched();
    sites.run(15, { eu: 502 });
    sites.urls['eu'] = { status: 503, tookMs: 4_000 };
    sites.run(2);
    sites.stop();
    expect(sites.history.toStore().members.get('eu')?.periods).toMatchObject([{ cause: 'its URL returned 502' }]);
  });

  it('says which members are a last resort, and which entries are listed as one', () => {
    const sites = watched({}, ['eu', 'own']);
    const entries = () => sites.list.services(sites.query).services.map(({ id, lastResort }) => [id, lastResort]);
    sites.publish('eu', health('NOT_READY', 'its public URL returned 302'));
    expect(sites.list.port.members().map(({ service }) => service?.lastResort)).toEqual([true, undefined]);
    expect(entries()).toEqual([['own', undefined]]);
    sites.publish('own', health('NOT_READY', 'connection refused'));
    expect(entries()).toEqual([['eu', true]]);
  });
});

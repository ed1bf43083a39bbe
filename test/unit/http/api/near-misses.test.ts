import { describe, expect, it } from 'vitest';
import { member, nodeStatus, setUp } from '../fixture.ts';

const LIST = '/api/v1alpha1/memberlist';
const HTML = { accept: 'text/html' };
const warning = (written: string, meant: string): string =>
  `299 - "the parameter ${written} is ignored; did you mean ${meant}?"`;

function twoMembers() {
  const node = setUp();
  node.port.list = [member('prod-eu', { decoded: { labels: { env: 'prod' } } }), member('dev')];
  return node;
}

describe('a query parameter that resembles a filter', () => {
  it.each([
    ['labelselector', 'labelSelector'],
    ['label_selector', 'labelSelector'],
    ['lableSelector', 'labelSelector'],
    ['selector', 'labelSelector'],
    ['peerstate', 'peerState'],
    ['state', 'peerState'],
    ['ID', 'id'],
    ['Watch', 'watch'],
    ['kubernetesversions', 'kubernetesVersion'],
    ['labelSelector%E2%80%8B', 'labelSelector'],
    ['labelSelector%22%0D%0A%5C', 'labelSelector'],
  ])('%s still selects all members, with a warning that names %s', async (written, meant) => {
    const answer = await twoMembers().app.inject(`${LIST}?${written}=env%3Dprod`);
    expect([answer.statusCode, answer.json<unknown[]>().length]).toEqual([200, 2]);
    expect(answer.headers['warning']).toBe(warning(written, meant));
  });

  it.each(['labelSelector=env', '_=1', 'q=a&sort=name&group=env', 'utm_source=chat', 'limit=5&page=2&t=1'])(
    'is not found in %s',
    async (query) => {
      expect((await twoMembers().app.inject(`${LIST}?${query}`)).headers).not.toHaveProperty('warning');
    },
  );

  it('is named in a watch', async () => {
    const answer = await twoMembers().app.inject({ method: 'HEAD', url: `${LIST}?watch=true&peerstate=DEAD` });
    expect(answer.headers['warning']).toBe(warning('peerstate', 'peerState'));
  });

  it('is named in service discovery', async () => {
    const answer = await twoMembers().app.inject('/api/v1alpha1/sd/prometheus?peerstate=DEAD');
    expect([answer.statusCode, answer.headers['warning']]).toEqual([200, warning('peerstate', 'peerState')]);
  });

  it('is named in a 304, and after the warning that the list is outdated', async () => {
    const { app, port } = twoMembers();
    port.currentStatus = nodeStatus({ isolated: true });
    const answer = await app.inject({ url: `${LIST}?peerstate=DEAD`, headers: { 'if-none-match': '*' } });
    expect(answer.statusCode).toBe(304);
    expect(answer.headers['warning']).toMatch(
      /^299 - "this agent cannot reach [^"]+", 299 - "the parameter peerstate /,
    );
  });

  it('is named at most four times', async () => {
    const query = Array.from({ length: 100 }, (_, at) => `peerstate${at}=DEAD`).join('&');
    const answer = await twoMembers().app.inject(`${LIST}?${query}`);
    expect(String(answer.headers['warning']).match(/299 - /g)).toHaveLength(4);
  });

  it('is named as text on the page of that request alone', async () => {
    const { app } = twoMembers();
    const plain = await app.inject({ url: LIST, headers: HTML });
    const headers = { ...HTML, 'if-none-match': String(plain.headers.etag) };
    const missed = await app.inject({ url: `${LIST}?%3Cb%3Elabelselector=env%3Dprod`, headers });
    expect(missed.statusCode).toBe(200);
    expect(missed.body).toContain('The parameter %3Cb%3Elabelselector in the address is ignored.');
    expect(missed.body).toContain('Did you mean labelSelector?');
    expect((await app.inject({ url: LIST, headers: HTML })).body).not.toContain('is ignored');
  });
});

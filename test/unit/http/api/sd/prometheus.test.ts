import { describe, expect, it } from 'vitest';
import { member, nodeStatus, setUp } from '../../fixture.ts';

const PATH = '/api/v1alpha1/sd/prometheus';
const at = (apiEndpoint: string) => ({ decoded: { apiEndpoint } });

describe('service discovery for Prometheus', () => {
  it.each([{ isolated: true }, { leaving: true }, { firstRoundTried: false }, { waitingFor: ['hub:7946'] }])(
    'answers 503 while it lists only itself and the node status is %j, so that Prometheus keeps its targets',
    async (status) => {
      const { app, port } = setUp();
      port.list = [member('prod-eu')];
      expect((await app.inject(PATH)).json()).toHaveLength(1);
      port.currentStatus = nodeStatus(status);
      const answer = await app.inject(PATH);
      expect([answer.statusCode, answer.json()]).toMatchObject([503, { code: 'MEMBERLIST_UNRELIABLE' }]);
    },
  );

  it.each([
    { status: { isolated: true }, query: '', expected: [200, 2] },
    { status: { isolated: true }, query: '?id=prod-us', expected: [200, 1] },
    { status: { isolated: true }, query: '?labelSelector=env%3Dnone', expected: [200, 0] },
    { status: { isolated: true }, query: '?peerState=HEALTHY&peerState=DEAD', expected: [200, 2] },
    { status: { isolated: true }, query: '?peerState=HEALTHY', expected: [503, undefined] },
    { status: { isolated: true, leaving: true }, query: '', expected: [503, undefined] },
  ])('answers 200 with dead peers only if the list is whole: $status $query', async ({ status, query, expected }) => {
    const { app, port } = setUp();
    port.list = [member('prod-eu'), member('prod-us', { state: 'DEAD' })];
    port.currentStatus = nodeStatus(status);
    const answer = await app.inject(`${PATH}${query}`);
    expect([answer.statusCode, answer.json<readonly unknown[]>().length]).toEqual(expected);
  });

  it('lists each member as a target with its fields as labels', async () => {
    const { app, port } = setUp();
    const labels = { env: 'prod', 'topology.kubernetes.io/region': 'eu-west-1' };
    port.list = [member('prod-eu', { decoded: { apiPort: 8443, labels } })];
    const answer = await app.inject(PATH);
    // Prometheus accepts no other content type.
    expect(answer.headers['content-type']).toBe('application/json; charset=utf-8');
    expect(answer.json()).toEqual([
      {
        targets: ['api.prod-eu.example.com:6443'],
        labels: {
          __meta_muster_id: 'prod-eu',
          __meta_muster_address: '10.0.3.7:7946',
          __meta_muster_peer_state: 'HEALTHY',
          __meta_muster_api_endpoint: 'https://api.prod-eu.example.com:6443',
          __meta_muster_api_port: '8443',
          __meta_muster_scheme: 'https',
          __meta_muster_path: '/',
          __meta_muster_label_env: 'prod',
          __meta_muster_label_topology_kubernetes_io_region: 'eu-west-1',
        },
      },
    ]);
  });

  it.each([
    ['https://api.example.com', 'api.example.com:443', 'https', '/'],
    ['http://api.example.com/k8s', 'api.example.com:80', 'http', '/k8s'],
    ['https://api.example.com:443', 'api.example.com:443', 'https', '/'],
    ['https://[2001:db8::1]:6443', '[2001:db8::1]:6443', 'https', '/'],
  ])('the endpoint %s gives the target %s', async (endpoint, target, scheme, path) => {
    const { app, port } = setUp();
    port.list = [member('a', at(endpoint))];
    expect((await app.inject(PATH)).json()).toMatchObject([
      { targets: [target], labels: { __meta_muster_scheme: scheme, __meta_muster_path: path } },
    ]);
  });

  it('lists an outbound cluster only with an endpoint, and never its placeholder', async () => {
    const { app, port } = setUp();
    port.list = [
      member('a', { address: 'a.outbound.invalid:7946', outbound: true, ...at('') }),
      member('b', { address: 'b.outbound.invalid:7946', outbound: true }),
    ];
    const answer = await app.inject(PATH);
    expect(answer.json()).toMatchObject([
      { targets: ['api.b.example.com:6443'], labels: { __meta_muster_outbound: 'true' } },
    ]);
    expect(answer.body).not.toContain('.invalid');
  });

  it('lists the URLs of the services with target=service, also those of dead members', async () => {
    const { app, port } = setUp();
    port.list = [
      member('a', { state: 'DEAD', decoded: { apiEndpoint: '', serviceUrl: 'https://shop.example.com/dex' } }),
      member('b'),
      member('c', { decoded: { serviceUrl: 'http://c.example.com:8080' } }),
      member('evil', { decoded: { apiEndpoint: '', serviceUrl: 'https://user:secret@host' } }),
    ];
    const read = async (query: string) => app.inject(`${PATH}${query}`);
    const endpoints = (await read('')).json<unknown>();
    expect(endpoints).toMatchObject([{ targets: ['api.b.example.com:6443'] }, { targets: ['api.c.example.com:6443'] }]);
    const services = await read('?target=service');
    expect(services.json()).toMatchObject([
      { targets: ['shop.example.com:443'], labels: { __meta_muster_scheme: 'https', __meta_muster_path: '/dex' } },
      { targets: ['c.example.com:8080'], labels: { __meta_muster_api_endpoint: 'https://api.c.example.com:6443' } },
    ]);
    expect(services.headers.warning).toBeUndefined();
    expect((await read('?target=service&id=a')).body).not.toMatch(/api_endpoint|c\.example/);
    expect((await read('?target=api')).json()).toEqual(endpoints);
  });

  it.each(['services', 'api&target=service'])('refuses target=%s', async (target) => {
    const answer = await setUp().app.inject(`${PATH}?target=${target}`);
    expect([answer.statusCode, answer.json()]).toMatchObject([400, { code: 'INVALID_INPUT' }]);
  });

  it('keeps the first of two labels whose names become equal', async () => {
    const { app, port } = setUp();
    port.list = [member('a', { decoded: { labels: { a_b: '2', 'a.b': '1', 'a-b': '0' } } })];
    expect((await app.inject(PATH)).json()).toMatchObject([{ labels: { __meta_muster_label_a_b: '0' } }]);
  });

  it.each([
    ['', ['dead', 'healthy', 'suspect']],
    ['?peerState=DEAD', ['dead']],
    ['?labelSelector=env%3Dprod', ['suspect']],
  ])('the query %j lists matching members with an endpoint, also dead ones', async (query, ids) => {
    const { app, port } = setUp();
    port.list = [
      member('dead', { state: 'DEAD', left: true }),
      member('healthy'),
      member('suspect', { state: 'SUSPECTED_DEAD', decoded: { labels: { env: 'prod' } } }),
      member('without', at('')),
    ];
    const groups = (await app.inject(`${PATH}${query}`)).json<{ labels: Record<string, string> }[]>();
    expect(groups.map(({ labels }) => labels['__meta_muster_id'])).toEqual(ids);
  });

  it.each(['javascript:alert(1)', 'data:text/html,x', 'https://user:secret@host', 'https://a"b', 'nonsense'])(
    'leaves out a member with the invalid endpoint %j',
    async (endpoint) => {
      const { app, port } = setUp();
      port.list = [member('evil', at(endpoint)), member('good')];
      const groups = (await app.inject(PATH)).json<{ labels: Record<string, string> }[]>();
      expect(groups.map(({ labels }) => labels['__meta_muster_id'])).toEqual(['good']);
    },
  );

  it('has text from a hostile peer only in the label values of its own target', async () => {
    const { app, port } = setUp();
    const evil = '"}]<script>\n\u202e\u001b[31m';
    const long = 'x'.repeat(2_048);
    const labels = { [evil]: evil, [long]: long };
    port.list = [
      member(evil, { address: evil, decoded: { apiEndpoint: 'https://evil.example.com', labels } }),
      member('good'),
    ];
    const groups = (await app.inject(PATH)).json<{ targets: string[]; labels: Record<string, string> }[]>();
    expect(groups.map(({ targets }) => targets)).toEqual([['evil.example.com:443'], ['api.good.example.com:6443']]);
    expect(groups[0]?.labels['__meta_muster_id']).toBe(evil);
    for (const name of groups.flatMap((group) => Object.keys(group.labels))) {
      expect(name).toMatch(/^__meta_muster_[A-Za-z0-9_]+$/);
    }
  });

  it('refuses an invalid label selector', async () => {
    const { app } = setUp();
    const answer = await app.inject(`${PATH}?labelSelector=%21%21`);
    expect(answer.statusCode).toBe(400);
    expect(answer.json()).toMatchObject({ code: 'BAD_LABEL_SELECTOR' });
  });
});

import { expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { MEMBERLIST, member, NOON, nodeStatus, outboundMember, relayMember, setUp } from '../fixture.ts';
import { getList, getPage, names, rows, text, textOf } from '../html.ts';

const service = { status: 'READY', since: unixMillis(NOON), message: '' } as const;
const MEMBERS = [
  member('a', { isLocal: true, decoded: { service, serviceUrl: 'https://a.example', relaysGossip: true } }),
  member('b', { decoded: { service, serviceUrl: 'https://b.example', serviceMaintenance: '<b>move' } }),
  member('c', { decoded: { service, serviceUrl: 'http://10.0.0.256' } }),
  outboundMember('d', [], { decoded: { hasAuthServer: false } }),
];

test('the pages say which services clients get, and show URLs and the reason for a maintenance', async () => {
  const { app, port } = setUp();
  port.list = MEMBERS;
  const { body } = await getList(app, '?sort=name');
  expect(text(body)).toMatch(/clients get: a \. They do not get b, c\./);
  expect(rows(body).map((cells) => cells[2])).toEqual([
    'ready https://a.example',
    'maintenance: &lt;b&gt;move https://b.example',
    'invalid URL http://10.0.0.256',
    'none',
  ]);
  expect(text((await getPage(app, '/members/b')).body)).toContain('Service maintenance: &lt;b&gt;move');
  expect(names((await getList(app, '?q=maintenance')).body)).toEqual(['b']);
});

test('the page of a cut-off agent says so once, and which last known services respond', async () => {
  const { app, port } = setUp();
  const remembered = [true, false, undefined].map((responds, at) =>
    Object.assign(member(`m${at}`, { state: 'DEAD', decoded: { service, serviceUrl: 'https://m.example' } }), {
      lastKnown: true,
      responds,
    }),
  );
  port.list = [...MEMBERS.slice(0, 1), ...remembered];
  port.currentStatus = nodeStatus({ isolated: true, waitingFor: ['m0:7946'] });
  const { body } = await getList(app, '?sort=name');
  expect(text(body).match(/is isolated|is alone|No other cluster/g)).toEqual(['is isolated']);
  expect(text(body)).toContain('m1 is last.');
  expect(rows(body).map((cells) => cells[2]?.split(' https')[0])).toEqual([
    'ready',
    'last known, responds',
    'last known, URL failed',
    'last known',
  ]);
});

test('a member that an isolated agent has not suspected yet is unusable only if its URL fails', async () => {
  const { app, port } = setUp();
  port.list = [true, false, undefined].map((responds, at) =>
    Object.assign(member(`m${at}`, { decoded: { service, serviceUrl: 'https://m.example' } }), {
      lastKnown: true,
      responds,
    }),
  );
  expect(names((await getList(app, '?q=unusable')).body)).toEqual(['m1']);
});

test('the pages show a READY service whose URL has failed with the cause, and not as last known', async () => {
  const { app, port } = setUp();
  port.list = [
    member('m', {
      decoded: { service, serviceUrl: 'https://m.example' },
      responds: false,
      cause: 'its URL returned 500',
    }),
  ];
  const { body } = await getList(app, '?q=unusable');
  expect(text(body)).toContain('clients get: m , because there is no better one.');
  expect(text((await getList(app)).body).match(/its URL [\w ]+/g)).toEqual(['its URL returned 500']);
  expect(rows(body)[0]?.[2]).toBe('URL failed https://m.example');
  expect(text((await getPage(app, '/members/m')).body)).toContain('listed last: its URL returned 500');
});

test('the pages mention sign-in servers only in a mesh that has one', async () => {
  const { app, port } = setUp();
  port.list = MEMBERS;
  const pages = [await getList(app), await getPage(app, '/members/a'), await getPage(app, '/members/d')];
  for (const { body } of pages) expect(text(body)).not.toMatch(/(?:auth|sign-in) (?:server|port)/i);
  port.list = [...MEMBERS, relayMember('e')];
  expect(text((await getPage(app, '/members/a')).body)).toContain('It has no sign-in server');
  expect((await getPage(app, '/members/e')).body).toContain('Sign-in port');
});

test('the pages show the state of an agent, and leave out Kubernetes and the policy if the mesh uses neither', async () => {
  const { app, port } = setUp();
  const decoded = { apiEndpoint: '', policy: { keys: ['1Nu+Th2d'], held: 'a8d2f844d7bf8118' } };
  port.list = [member('a', { isLocal: true, decoded }), member('b', { state: 'DEAD', decoded })];
  const [list, own] = [(await getList(app)).body, textOf((await getPage(app, '/members/b')).body, 'dl')];
  expect(rows(list).map((cells) => cells[1])).toEqual(['Failed agent DEAD', 'Healthy']);
  expect(list).not.toContain('>Policy<');
  expect(own).toContain('Agent DEAD');
  expect(own).not.toMatch(/Policy|Kubernetes|API/);
});

const serviceUrl = 'https://z.example';

test.each([
  [{ serviceUrl, lacksServiceCheck: true }, 'unusable', 'set serviceCheckUrl or --service-check-url'],
  [{ serviceUrl }, 'unusable', 'Its server is starting or failing its health check'],
  [{ service }, 'unusable', 'set serviceUrl or --service-url'],
  [{ service, serviceUrl: 'http://10.0.0.256' }, 'unusable', 'neither an IP address nor a name'],
  [{ service, serviceUrl, serviceMaintenance: 'new disks' }, 'maintenance', 'is in maintenance: new disks'],
] as const)('the pages count, rank and explain the service %j, and its health stays', async (decoded, word, cause) => {
  const { app, port } = setUp();
  port.list = [...MEMBERS.slice(0, 1), member('z', { decoded })];
  const { body } = await getList(app);
  expect(body).toContain('<h1>1 of 2 clusters healthy</h1>');
  expect(body).not.toContain('z: healthy');
  expect(names(body)).toEqual(['z', 'a this agent']);
  expect(text(body)).toContain(cause);
  expect(text((await getPage(app, '/members/z')).body)).toContain(cause);
  const category = word.toUpperCase();
  expect(body).toContain(`href="?category=${category}#members"`);
  for (const query of [`?q=${word}`, `?category=${category}`])
    expect(names((await getList(app, query)).body)).toEqual(['z']);
  expect((await app.inject(`${MEMBERLIST}?category=${category}`)).json()).toMatchObject([
    { id: 'z', category, health: 'HEALTHY', problems: [] },
  ]);
});

test('among members with warnings, one whose service is not usable comes first', async () => {
  const { app, port } = setUp();
  const decoded = { serviceUrl, overridesRefused: true } as const;
  port.list = [member('a', { isLocal: true, decoded: { ...decoded, service } }), member('z', { decoded })];
  expect(names((await getList(app)).body)).toEqual(['z', 'a this agent']);
});

test.each([443, 8443])(
  'the page of a member without an auth server leaves out the default port %i',
  async (apiPort) => {
    const { app, port } = setUp();
    port.list = [member('a', { isLocal: true, decoded: { apiEndpoint: '', apiPort } })];
    expect(text((await getPage(app, '/members/a')).body)).not.toContain(`port ${apiPort}`);
  },
);

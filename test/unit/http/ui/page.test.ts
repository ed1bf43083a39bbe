import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { ASSETS_PATH } from '../../../../src/http/ui/asset-routes.ts';
import { isFound } from '../../../../src/http/ui/pages/search.ts';
import { type FakePort, MEMBERLIST, member, NOON, nodeStatus, setUp } from '../fixture.ts';
import { getList, getPage, hrefs, names, rows, text, textOf } from '../html.ts';

const HOSTILE = `"><script>alert('x')</script>&amp;`;

const api = (name: string): string => `https://api.${name}.example.com:6443`;

const API_DOWN = {
  status: 'UNREACHABLE',
  since: unixMillis(NOON - 3_600_000),
  message: 'connection refused',
} as const;

function fleet(port: FakePort): void {
  port.list = [
    member('a', { decoded: { labels: { env: 'prod', region: 'eu' } }, lastSeen: NOON - 9_000, version: 3 }),
    member('b', { decoded: { labels: { env: 'dev' } }, state: 'SUSPECTED_DEAD', version: 9, lastSeen: NOON - 30_000 }),
    member('c', { decoded: { labels: { env: 'prod' } }, state: 'DEAD', version: 5 }),
    member('prod-eu', { isLocal: true, lastSeen: NOON, decoded: { labels: { env: 'prod', region: 'us' } } }),
  ];
}

function hostile(port: FakePort): void {
  const decoded = { apiEndpoint: HOSTILE, labels: { [HOSTILE]: HOSTILE, '\u202egpj': '\u2066x', ok: '\ud800' } };
  port.list = [member(HOSTILE, { address: HOSTILE, state: 'DEAD', lastError: `a-${HOSTILE}`, decoded })];
  port.past = [
    {
      seq: 1,
      at: port.list[0]?.lastSeen ?? (0 as never),
      kind: 'changed',
      id: port.list[0]?.id ?? ('' as never),
      changes: [{ field: 'label', key: HOSTILE, from: HOSTILE, to: HOSTILE }],
    },
  ];
}

describe('the memberlist page', () => {
  it('lists the clusters, the worst first, with state, endpoint, labels and age', async () => {
    const { app, port } = setUp();
    port.list = [
      member('prod-eu', {
        isLocal: true,
        lastSeen: NOON,
        version: 42,
        decoded: { labels: { env: 'prod', canary: '' } },
      }),
      member('prod-us', { state: 'SUSPECTED_DEAD', lastSeen: NOON - 7_400, address: '10.0.0.2:7946' }),
      member('test-1', {
        state: 'DEAD',
        since: NOON - 26 * 3_600_000,
        lastSeen: NOON - 130_000,
        decoded: { apiEndpoint: '' },
      }),
      member('test-2', { state: 'DEAD', left: true, lastSeen: NOON - 26 * 3_600_000 }),
      member('test-3', { decoded: { apiServer: API_DOWN } }),
    ];
    const { body } = await getList(app);
    expect(rows(body)).toEqual([
      ['test-1', 'Failed agent DEAD', 'none', 'no sign-in', 'none', '2 min ago'],
      [`test-3 ${api('test-3')}`, 'Degraded API server down', 'direct', 'no sign-in', 'none', '1 s ago'],
      [`prod-us ${api('prod-us')}`, 'Suspected agent SUSPECTED_DEAD', 'none', 'no sign-in', 'none', '7 s ago'],
      [`test-2 ${api('test-2')}`, 'Stopped', 'none', 'no sign-in', 'none', '26 h ago'],
      [`prod-eu this agent ${api('prod-eu')}`, 'Healthy', 'local', '', 'env= prod canary=', 'now'],
    ]);
    expect(body).toContain('<time datetime="2026-11-21T11:59:52.600Z" title="11:59:52 UTC">7 s ago');
  });

  it('shows the mesh, the node and the time', async () => {
    const { app } = setUp();
    const { body } = await getList(app);
    expect(textOf(body, 'title')).toBe('No other cluster yet · fleet · Muster');
    expect(textOf(body, 'header')).toBe('Muster mesh fleet as seen by prod-eu As of 12:00:00 UTC');
    expect(textOf(body, 'footer')).toContain('Muster 1.2.3');
  });

  it('shows a notice for each condition of the node status', async () => {
    const { app, port } = setUp();
    expect((await getList(app)).body).not.toContain('class="notice"');
    port.currentStatus = nodeStatus({
      isolated: true,
      leaving: true,
      waitingFor: ['<seed>'],
      duplicateIds: [{ id: nodeId('prod-eu'), addresses: ['10.0.0.1:1', '10.9.9.9:1'] }],
    });
    const seen = text((await getList(app)).body);
    expect(seen).not.toContain('This agent is isolated');
    expect(seen).toContain('This agent is leaving');
    expect(seen).toContain('waiting for &lt;seed&gt;. Check that an agent');
    expect(seen).toContain('Two live agents use the id prod-eu, at 10.0.0.1:1 and 10.9.9.9:1.');
    port.currentStatus = nodeStatus({ firstRoundTried: false });
    expect(text((await getList(app)).body)).toContain('This agent has only just started.');
  });

  it('says only that it reconnects when a replica stops', async () => {
    const { app, port } = setUp();
    port.currentStatus = nodeStatus({ leaving: true, isStoppingReplica: true, isolated: true });
    const { body } = await getList(app);
    expect(text(body)).toContain('This page is reconnecting.');
    expect(body.match(/class="notice"/g)).toHaveLength(1);
  });

  it('names an outdated record, and calls the whole list outdated only if the node is stalled', async () => {
    const { app, port } = setUp();
    const outdatedIds = [nodeId('<eu>')];
    const code = async () => (await app.inject('/api/v1alpha1/memberlist')).headers['x-warning-code'];
    port.currentStatus = nodeStatus({ outdatedIds });
    expect(text((await getList(app)).body)).toMatch(/The entry of &lt;eu&gt; is outdated.*MTU/);
    expect(await code()).toBeUndefined();
    port.currentStatus = nodeStatus({ outdatedIds, stalled: true });
    const seen = text((await getList(app)).body);
    expect(seen).toMatch(/cannot sync with any.*MTU/);
    expect(seen).toContain('Last known:');
    expect(await code()).toBe('STALLED');
  });

  it('shows a notice for each problem that will stop the node', async () => {
    const { app, port } = setUp();
    port.problems = ['The certificate expires at <noon>: renew it.'];
    expect(text((await getList(app)).body)).toContain(
      'The certificate expires at &lt;noon&gt;: renew it. &quot;muster doctor&quot; on the host of this agent shows whether the problem is solved.',
    );
  });
});

describe('searching, sorting and grouping on the memberlist page', () => {
  it.each([
    ['ready', 'Ready', true],
    ['ready', 'API server not ready', false],
    ['not ready', 'API server not ready', true],
    ['NOT_READY', 'API server not ready', true],
    ['not ready', 'Ready, not confirmed', false],
  ])('the search "%s" in "%s" gives %s', (search, phrase, wanted) => {
    expect(isFound(search, { names: [], phrases: [phrase] })).toBe(wanted);
  });

  it.each([
    ['q=B', ['b']],
    ['q=env%3Dprod+eu', ['a', 'prod-eu this agent']],
    ['q=api.c.example', ['c']],
    ['q=nobody', []],
    ['q=failed', ['c']],
    ['q=us', ['prod-eu this agent']],
    ['q=this+agent', ['prod-eu this agent']],
    ['q=&labelSelector=&sort=&group=', ['c', 'b', 'a', 'prod-eu this agent']],
    ['labelSelector=env%3Dprod', ['c', 'a', 'prod-eu this agent']],
    ['labelSelector=env%3Dprod&peerState=DEAD&peerState=SUSPECTED_DEAD', ['c']],
    ['category=FAILED,SUSPECTED', ['c', 'b']],
    ['path=local', ['prod-eu this agent']],
    ['sort=name', ['a', 'b', 'c', 'prod-eu this agent']],
    ['sort=seen', ['b', 'a', 'c', 'prod-eu this agent']],
    ['sort=-seen', ['prod-eu this agent', 'c', 'a', 'b']],
    ['sort=-version', ['b', 'prod-eu this agent', 'c', 'a']],
    ['group=env', ['dev 1, 1 suspected', 'b', 'prod 3, 1 failed', 'c', 'a', 'prod-eu this agent']],
    ['group=region', ['eu 1', 'a', 'us 1', 'prod-eu this agent', 'without region 2, 1 failed, 1 suspected', 'c', 'b']],
  ])('%s', async (query, wanted) => {
    const { app, port } = setUp();
    fleet(port);
    expect(names((await getList(app, `?${query}`)).body)).toEqual(wanted);
  });

  it('keeps an invalid selector in the form, as text, and shows the list without it', async () => {
    const { app, port } = setUp();
    fleet(port);
    const ask = async (query: string) =>
      app.inject({ url: `${MEMBERLIST}?${query}`, headers: { accept: 'text/html' } });
    const { statusCode, headers, body } = await ask('q=B&labelSelector=%22%3E%3Cb%3E');
    expect([statusCode, headers.etag, headers['cache-control']]).toEqual([400, undefined, 'no-store']);
    expect(body).toContain('name="labelSelector" value="&quot;&gt;&lt;b&gt;"');
    expect(textOf(body, 'p', 'id="find-problem"')).toContain('at character 1');
    expect(names(body)).toEqual(['b']);
    expect(textOf((await ask('q=B')).body, 'p', 'id="find-problem"')).toBe('');
  });

  it('offers to show all members when none matches', async () => {
    const { app, port } = setUp();
    fleet(port);
    const { body } = await getList(app, '?q=nobody');
    expect(text(body)).toContain('No member matches. Remove a condition above, or show all 4');
  });

  it('keeps the other query parameters in each link', async () => {
    const { app, port } = setUp();
    fleet(port);
    const { body } = await getList(app, '?q=a&labelSelector=env%3Dprod&peerState=DEAD&sort=name&group=region');
    const links = hrefs(body);
    const all = '?q=a&amp;labelSelector=env%3Dprod&amp;peerState=DEAD&amp;sort=name&amp;group=region';
    expect(links).toContain(all.replace('q=a&amp;', ''));
    expect(links).toContain(all.replace('labelSelector=env%3Dprod&amp;', ''));
    expect(links).toContain(all.replace('&amp;peerState=DEAD', ''));
    expect(links).toContain(all.replace('&amp;sort=name', ''));
    const form = /<form.*<\/form>/s.exec(body)?.[0] ?? '';
    for (const kept of ['name="q" value="a"', 'value="env=prod"', 'type="hidden" name="peerState" value="DEAD"']) {
      expect(form).toContain(kept);
    }
    expect(form).toContain('<option value="name" selected>');
    expect(form).toContain('<option selected>region</option>');
  });

  it('links each label to a selector that includes it once', async () => {
    const { app, port } = setUp();
    fleet(port);
    const { body } = await getList(app, '?labelSelector=env%3Dprod');
    const chips = [...body.matchAll(/<a class="chip([^"]*)" href="([^"]*)"><bdi>/g)].map(([, on, href]) => [on, href]);
    expect(chips).toContainEqual([' on', '?labelSelector=env%3Dprod']);
    expect(chips).toContainEqual(['', '?labelSelector=env%3Dprod%2Cregion%3Deu']);
  });

  it.each([
    ['sort=size', 'BAD_SORT', 'sort: must be one of state, name'],
    ['category=fine', 'BAD_FILTER', 'category: must be one of'],
    ['health=HEALTHY', 'BAD_FILTER', 'by category instead'],
    ['group=a%20b', 'BAD_GROUP', 'group: the label key must be'],
    [`q=${'m+'.repeat(100)}m`, 'BAD_SEARCH', 'q: has more than 200 characters'],
  ])('refuses %s and says why', async (query, code, message) => {
    const { app } = setUp();
    const answer = await app.inject({ url: `${MEMBERLIST}?${query}`, headers: { accept: 'text/html' } });
    expect(answer.statusCode).toBe(400);
    expect(textOf(answer.body, 'p', 'id="problem"')).toContain(message);
    expect(answer.body).toContain(code);
  });
});

describe('the cost of the memberlist page', () => {
  const headers = { accept: 'text/html' };

  it('is shared by equal requests within a revision and second', async () => {
    const { app, port, clock } = setUp();
    const ask = async () =>
      Promise.all(Array.from({ length: 20 }, async () => app.inject({ url: MEMBERLIST, headers })));
    const bodies = new Set((await ask()).map(({ body }) => body));
    expect(bodies.size).toBe(1);
    expect(port.asked).toBe(1);
    clock.wall += 1_000;
    await ask();
    expect(port.asked).toBe(2);
    port.list = [...port.list, member('new')];
    expect(names((await getList(app)).body)).toContain('new');
    port.currentStatus = nodeStatus({ isolated: true });
    expect(textOf((await getList(app)).body, 'h1')).toBe('Last known: 2 of 2 healthy');
  });

  it('does not multiply a long query by the number of members, labels or conditions', async () => {
    const { app, port } = setUp();
    const labels = { env: 'prod', region: 'eu-west-1', team: 'platform' };
    port.list = Array.from({ length: 100 }, (_, index) => member(`m${index}`, { decoded: { labels } }));
    const plain = (await getList(app)).body.length;
    const conditions = Array.from({ length: 256 }, (_, index) => `!${'k'.repeat(20)}${index}`).join();
    const { body } = await getList(app, `?q=${'m+'.repeat(99)}m&labelSelector=${conditions}`);
    expect(names(body)).toHaveLength(100);
    expect(body.length).toBeLessThan(plain + 30 * conditions.length);
    const chips = [...body.matchAll(/<li><a class="chip[^>]*>/g)].map(([tag]) => tag);
    expect(new Set(chips)).toEqual(new Set(['<li><a class="chip">']));
  });
});

describe('pages with text from a hostile peer', () => {
  it.each(['list', 'grouped', 'member', 'events'])('escape it (%s)', async (which) => {
    const { app, port } = setUp();
    hostile(port);
    const urls = {
      list: MEMBERLIST,
      grouped: `${MEMBERLIST}?group=ok&q=script`,
      member: `/members/${encodeURIComponent(HOSTILE)}`,
      events: '/api/v1alpha1/events',
    };
    const { body } = await getPage(app, urls[which as keyof typeof urls]);
    expect(body.match(/<script/g)).toHaveLength(2);
    expect(body).not.toContain('alert(&#39;x&#39;)</');
    expect(body).toContain('&quot;&gt;&lt;script&gt;alert(&#39;x&#39;)&lt;/script&gt;&amp;amp;');
  });

  it('isolate bidirectional control characters', async () => {
    const { app, port } = setUp();
    port.list = [member('\u202eevil', { decoded: { labels: { '\u202ekey': '\u202evalue' } } })];
    const { body } = await getList(app);
    const loose = body.replaceAll(/<bdi[^>]*>.*?<\/bdi>/gs, '').replaceAll(/="[^"]*"/g, '');
    expect(body).toContain('\u202e');
    expect(loose).not.toMatch(/[\u202a-\u202e\u2066-\u2069]/);
  });

  it.each([
    'javascript:alert(1)',
    'JAVASCRIPT:alert(1)',
    'data:text/html,x',
    '//evil.example.com',
    'https://user:secret@host',
    ' https://host',
  ])('have no link and no command for the endpoint %j', async (apiEndpoint) => {
    const { app, port } = setUp();
    port.list = [member('a', { decoded: { apiEndpoint } })];
    const { body } = await getList(app);
    const own = (await getPage(app, '/members/a')).body;
    for (const href of [...hrefs(body), ...hrefs(own)]) expect(href).toMatch(/^(?:[?#]|\/(?:api|members)\/)/);
    expect(rows(body)[0]?.[0]).toBe(`a ${apiEndpoint.trim()}`);
    expect(own).not.toContain('--server');
  });

  it.each(['javascript:alert(1)', '//evil.example.com', 'https://user:secret@host', ''])(
    'have no link to the auth server %j',
    async (authUrl) => {
      const { app, port } = setUp();
      const pages = async () => [await getList(app), await getPage(app, '/members/a')].map(({ body }) => text(body));
      port.list = [member('a', { decoded: { hasAuthServer: true } })];
      const without = await pages();
      port.list = [member('a', { decoded: { authUrl, hasAuthServer: true } })];
      expect(await pages()).toEqual(without);
      expect((await getList(app)).body).not.toContain('noopener');
    },
  );

  it('link http and https endpoints', async () => {
    const { app, port } = setUp();
    port.list = [member('a', { decoded: { apiEndpoint: 'http://a.example.com' } }), member('b')];
    const links = hrefs((await getList(app)).body);
    expect(links).toContain('http://a.example.com');
    expect(links).toContain('https://api.b.example.com:6443');
  });
});

describe('the content security policy of a page', () => {
  it('allows only its own styles and scripts', async () => {
    const { app } = setUp();
    const { body, headers } = await getList(app);
    const policy = String(headers['content-security-policy']);
    const nonces = ['script', 'style'].map((kind) => new RegExp(`${kind}-src 'nonce-([^']+)'`).exec(policy)?.[1] ?? '');
    for (const nonce of nonces) expect(nonce).toMatch(/^[0-9a-f]{32}$/);
    expect(policy.split(/; ?/).filter(Boolean)).toEqual([
      "default-src 'none'",
      `script-src 'nonce-${nonces[0]}'`,
      `style-src 'nonce-${nonces[1]}'`,
      "img-src 'self'",
      "connect-src 'self'",
      "form-action 'self'",
      "base-uri 'none'",
      "frame-ancestors 'none'",
    ]);
    const [scripts, styles] = [body.match(/<script[^>]*>/g) ?? [], body.match(/<link rel="stylesheet"[^>]*>/g) ?? []];
    expect(scripts).toStrictEqual([
      `<script nonce="${nonces[0]}">`,
      expect.stringContaining(`nonce="${nonces[0]}" src="/assets/`),
    ]);
    for (const tag of styles) expect(tag).toContain(`nonce="${nonces[1]}" href="/assets/`);
    expect(body).not.toMatch(/<style|<img|\sstyle=|\son\w+=|http-equiv/i);
    expect(headers).toMatchObject({ 'x-content-type-options': 'nosniff', 'referrer-policy': 'same-origin' });
    expect((await getList(app, '?sort=seen')).headers['content-security-policy']).not.toContain(nonces[0]);
  });

  it('is not sent with a 304: the browser would apply the new nonces to the cached page', async () => {
    const { app } = setUp();
    const { headers } = await getList(app);
    const again = await app.inject({
      url: MEMBERLIST,
      headers: { accept: 'text/html', 'if-none-match': String(headers.etag) },
    });
    expect(again.statusCode).toBe(304);
    expect(again.headers).not.toHaveProperty('content-security-policy');
  });
});

describe('the link to the JSON', () => {
  it.for(['', '/tools/muster'])('gives a browser the filtered list below the base path "%s"', async (basePath) => {
    const { app, port } = setUp({ basePath });
    fleet(port);
    const address = `${basePath}${MEMBERLIST}?labelSelector=env%3Dprod&peerState=HEALTHY&sort=name`;
    const href = hrefs((await getPage(app, address)).body).at(-1) ?? '';
    const { pathname, search } = new URL(href.replaceAll('&amp;', '&'), `http://localhost${address}`);
    const response = await app.inject({ url: pathname + search, headers: { accept: 'text/html' } });
    expect(response.json()).toMatchObject([{ id: 'a' }, { id: 'prod-eu' }]);
    expect(response.headers['warning']).toBeUndefined();
  });

  it('says that the search does not apply to it', async () => {
    const { app } = setUp();
    expect(textOf((await getList(app, '?q=eu')).body, 'footer')).toContain('without the search');
    expect(textOf((await getList(app)).body, 'footer')).not.toContain('search');
  });

  it('is the only use of the parameter format, whose other values are ignored', async () => {
    expect((await getList(setUp().app, '?format=yaml')).body).toContain('<h1>');
  });
});

describe('the assets', () => {
  it('may be cached only under the fingerprint of this release', async () => {
    const { app } = setUp();
    const own = await app.inject(`${ASSETS_PATH}/page.js`);
    const other = await app.inject('/assets/0123456789ab/page.js');
    expect(own.headers['cache-control']).toContain('immutable');
    expect(other.headers['cache-control']).toBe('no-store');
    expect(other.body).toBe(own.body);
    expect((await app.inject('/assets/0123456789ab/unknown.js')).statusCode).toBe(404);
  });
});

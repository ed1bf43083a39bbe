import type { IncomingMessage, ServerResponse } from 'node:http';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { type Look, TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { Stage } from '../lab/stage.ts';

const LOOKS: readonly Look[] = [
  { width: 1_280, scheme: 'light' },
  { width: 1_280, scheme: 'dark' },
  { width: 375, scheme: 'light' },
  { width: 375, scheme: 'dark' },
];
const PERSON = { username: 'alice@example.com', role: 'view', until: '2026-11-21T20:00:00Z' };

/** The clock of the pages stands still, because the age of a pod decides whether it is a problem. */
const NOW = Date.UTC(2026, 10, 21, 12);

const ago = (seconds: number): string => new Date(NOW - seconds * 1_000).toISOString();
const waiting = (reason: string, message: string) => ({
  containerStatuses: [{ state: { waiting: { reason, message } } }],
});

function pod(name: string, phase: string, seconds: number, status: object = {}) {
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: ago(seconds) }];
  const metadata = { uid: name, name, namespace: 'shop', creationTimestamp: ago(99_999), resourceVersion: '9' };
  return { metadata, status: { phase, conditions, ...status } };
}

type Pod = ReturnType<typeof pod>;

const BROKEN: readonly Pod[] = [
  pod(
    'cart-7c9f',
    'Pending',
    300,
    waiting('ImagePullBackOff', 'Back-off pulling image "registry.example.com/cart:2.1"'),
  ),
  pod('mail-0', 'Pending', 4_000, {
    conditions: [
      { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3 nodes are available' },
    ],
  }),
  pod('report-x2', 'Failed', 90, { reason: 'Evicted', message: 'The node was low on resource: memory.' }),
  pod('old-job', 'Failed', 200_000, { reason: 'Evicted' }),
  pod('starts-now', 'Pending', 5, waiting('ContainerCreating', '')),
];
const CRASHING = pod(
  'checkout-5d',
  'Running',
  40,
  waiting('CrashLoopBackOff', 'back-off 5m0s restarting failed container'),
);

/** The gateway of an auth server, and the API server of a cluster behind it. */
class FakeCluster {
  signIn: readonly [status: number, body: object] = [200, PERSON];
  pods: readonly Pod[] = [];
  /** The status of each; undefined if the role does not show them. */
  nodes: Readonly<Record<string, string>> | undefined = {};
  crashing: readonly Pod[] = [];
  readonly asked: string[] = [];
  readonly #watches = new Set<ServerResponse>();

  readonly answer = ({ url = '' }: IncomingMessage, response: ServerResponse): void => {
    const { pathname, searchParams } = new URL(url, 'http://localhost');
    const path = pathname.replace('/clusters/prod-us-east', '');
    this.asked.push(path);
    if (searchParams.get('watch') === 'true') {
      response.flushHeaders();
      this.#watches.add(response);
      return;
    }
    const [status, body] = this.#answerTo(path, Number(searchParams.get('limit')));
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };

  tell(type: string, object: Pod): void {
    for (const watch of this.#watches) watch.write(`${JSON.stringify({ type, object })}\n`);
  }

  #answerTo(path: string, limit: number): readonly [number, object] {
    const [, node = ''] = /^\/api\/v1\/nodes\/(.+)$/.exec(path) ?? [];
    const lastTransitionTime = ago(700);
    if (path === '/sign-in') return this.signIn;
    if (path.endsWith('/selfsubjectaccessreviews')) {
      // The role does not hold yet, it holds, it shows nodes or not, and events.
      const answers = [false, true, this.nodes !== undefined, true];
      const allowed = answers[this.asked.filter((each) => each === path).length - 1];
      return [201, { status: { allowed } }];
    }
    if (path === '/version') return [200, { gitVersion: 'v1.34.1' }];
    if (path === '/api/v1/nodes') {
      const columnDefinitions = [{ name: 'Name' }, { name: 'Status' }];
      return [200, { columnDefinitions, rows: Object.entries(this.nodes ?? {}).map((cells) => ({ cells })) }];
    }
    if (node !== '') {
      const condition = { type: 'Ready', status: 'Unknown', reason: 'NodeStatusUnknown', lastTransitionTime };
      const message = 'Kubelet stopped posting node status.';
      return [200, { metadata: { uid: node, name: node }, status: { conditions: [{ ...condition, message }] } }];
    }
    if (path.endsWith('/events')) {
      const items = this.crashing.map(({ metadata }) => ({ involvedObject: metadata, lastTimestamp: ago(60) }));
      return [200, { items }];
    }
    if (path.endsWith('/pods')) return [200, { metadata: { resourceVersion: '7' }, items: this.pods.slice(0, limit) }];
    const found = this.crashing.find(({ metadata: { name } }) => path.endsWith(`/shop/pods/${name}`));
    return found === undefined ? [404, { message: 'not found' }] : [200, found];
  }
}

let browser: TestBrowser;
let stage: Stage;
let cluster: FakeCluster;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});

beforeEach(() => {
  cluster = new FakeCluster();
  stage.show(5);
  stage.port.list = stage.port.list.map((shown) => ({
    ...shown,
    decoded: { ...shown.decoded, authUrl: 'https://auth.example.com' },
  }));
  stage.gateway = cluster.answer;
});

afterEach(async () => {
  await browser.closePages();
  stage.reset();
});

afterAll(async () => Promise.all([browser.close(), stage.close()]));

async function open(look?: Look): Promise<TestPage> {
  return browser.open(stage.url('/members/prod-us-east'), { ...look, now: NOW });
}

const textOf = async ({ page }: TestPage): Promise<string> =>
  (await page.locator('#now div').innerText()).replaceAll(/\s+/g, ' ');

describe('the page of a member shows people who have signed in', () => {
  test.each(LOOKS)('what is wrong in its cluster now, at $width, $scheme', async (look) => {
    Object.assign(cluster, { pods: BROKEN, crashing: [CRASHING], nodes: { n1: 'Ready', n2: 'NotReady' } });
    const page = await open(look);
    await page.page.getByText('CrashLoopBackOff').waitFor();
    await page.keep(`cluster-${look.width}-${look.scheme}`);
    expect(await textOf(page)).toContain('Kubernetes v1.34.1. You are alice@example.com with the role view.');
    expect(await page.page.locator('#now .name').allInnerTexts()).toEqual([
      'Node n2',
      'shop/checkout-5d',
      'shop/report-x2',
      'shop/cart-7c9f',
      'shop/mail-0',
    ]);
    expect(await page.page.locator('#now .age').allInnerTexts()).toContain('5 min ago');
    expect(await page.tooWide()).toEqual([]);
    expect(await page.findings()).toEqual([]);
    expect(page.complaints).toEqual([]);
  });

  test('each change at once', async () => {
    const page = await open();
    await page.page.getByText('Nothing is wrong.').waitFor();
    await page.keep('cluster-peace');
    const [broken] = BROKEN as [Pod];
    cluster.tell('ADDED', broken);
    await page.page.getByText('ImagePullBackOff').waitFor();
    cluster.tell('DELETED', broken);
    await page.page.getByText('Nothing is wrong.').waitFor();
    expect(page.complaints).toEqual([]);
  });

  test('a change within 30 s if a proxy holds the watch back', async () => {
    const { page } = await open();
    await page.getByText('Nothing is wrong.').waitFor();
    cluster.pods = BROKEN;
    await page.clock.fastForward(30_000);
    await page.getByText('ImagePullBackOff').waitFor();
    expect(await page.locator('#now li').count()).toBe(3);
  });

  test('only the latest problems of a cluster with very many, and the number of the others', async () => {
    const many = Array.from({ length: 10_000 }, (_, index) =>
      pod(`p${index}`, 'Failed', 100 + index, { reason: 'Evicted' }),
    );
    cluster.pods = many;
    const page = await open();
    await page.page.getByText('and at least 480 more').waitFor();
    expect(await page.page.locator('#now li').count()).toBe(20);
    for (const one of many.slice(500)) cluster.tell('MODIFIED', one);
    await page.page.getByText('and at least 9980 more').waitFor();
    await page.keep('cluster-many');
    expect(page.complaints).toEqual([]);
  });

  test('their own namespaces, and no nodes, if their role shows no more', async () => {
    cluster.signIn = [200, { ...PERSON, role: 'edit', namespaces: ['shop', 'mail'] }];
    cluster.nodes = undefined;
    const page = await open();
    await page.page.getByText('No pod has a problem. The role edit may not list nodes.').waitFor();
    expect(await textOf(page)).toContain('with the role edit in shop, mail.');
    expect(cluster.asked).toContain('/api/v1/namespaces/mail/pods');
    expect(cluster.asked).not.toContain('/api/v1/pods');
    expect(page.complaints).toEqual([]);
  });

  test('a link to a new login if the session was ended', async () => {
    cluster.signIn = [401, { kind: 'Status', status: 'Failure', code: 401, reason: 'LOGIN_ENDED', message: 'Ended.' }];
    const { page } = await open();
    const link = await page.getByRole('link', { name: 'Log in again' }).getAttribute('href');
    expect(link).toMatch(/^\/login\/new\?page=%2Fmembers%2F/);
  });

  test.each([
    ['no-grant', 403, 'You may not sign in.', 'You may not sign in. Ask the people who run this cluster.'],
    ['ended', 401, 'Unauthorized', 'Your session in this cluster has ended. Reload the page to continue.'],
    ['unreachable', 502, 'prod-us has not answered', 'prod-us has not answered. This page tries again every 30 s.'],
  ])('what to do if the cluster can not be read: %s', async (name, code, message, advice) => {
    cluster.signIn = [code, { kind: 'Status', status: 'Failure', code, message }];
    const page = await open();
    await page.page.getByText(advice).waitFor();
    await page.keep(`cluster-${name}`);
    expect(await page.findings()).toEqual([]);
  });

  test('nothing of the cluster without scripts', async () => {
    const page = await open({ scripts: false });
    expect(await page.page.getByText('Current problems in this cluster').isVisible()).toBe(false);
  });
});

// @module-tag long
import { readFile } from 'node:fs/promises';
import { AjvCompiler } from '@fastify/ajv-compiler';
import { describe, expect, it } from 'vitest';
import { OPENAPI_COPY, openApiCopy } from '../../../../scripts/openapi-copy.ts';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import {
  CERTIFICATES_PATH,
  EVENTS_PATH as EVENTS,
  LOCAL_INFO_PATH as INFO,
  OUTAGES_PATH,
} from '../../../../src/memberlist/json/paths.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { EventSourceClient } from '../../../helpers/http/event-source.ts';
import { served, toldBy } from '../../../unit/http/api/watch/served.ts';
import { MEMBERLIST, member, NOON, nodeStatus, setUp } from '../../../unit/http/fixture.ts';
import { setUpSecured, WRITE_PATH } from '../../../unit/http/secured.ts';

const DOCUMENT = '/api/v1alpha1/openapi.json';

interface Content {
  readonly headers?: object;
  readonly content?: Record<string, { readonly schema: object }>;
}
interface Operation {
  readonly operationId: string;
  readonly security: readonly object[];
  readonly parameters?: readonly { readonly name: string; readonly in: string; readonly schema: object }[];
  readonly requestBody?: Content;
  readonly responses: Record<string, Content>;
}
interface Document {
  readonly openapi: string;
  readonly info: { readonly title: string; readonly version: string };
  readonly paths: Record<string, Record<string, Operation>>;
}
type App = ReturnType<typeof setUp>['app'];

async function documentOf(app: App): Promise<Document> {
  const answer = await app.inject(DOCUMENT);
  expect(answer.statusCode).toBe(200);
  expect(answer.headers['content-type']).toBe('application/json; charset=utf-8');
  return JSON.parse(JSON.stringify(answer.json(), closing(answer.json()))) as Document;
}

interface Schema {
  readonly $ref?: string;
  readonly 'x-extensible-enum'?: readonly string[];
}

/**
 * Resolves references, and leaves no room for later releases: a response of today must have only the listed fields and
 * values.
 */
function closing({ components }: { readonly components: { readonly schemas: Record<string, object> } }) {
  return (_key: string, part: Schema | null): unknown => {
    const name = part?.$ref?.split('/').at(-1);
    if (name !== undefined) {
      const isOpenRequest = /^(?:Submitted|ArgoRequest)/.test(name);
      return { ...components.schemas[name], ...(isOpenRequest ? {} : { additionalProperties: false }) };
    }
    const values = part?.['x-extensible-enum'];
    return values === undefined ? part : { type: 'string', enum: values };
  };
}

/** All objects in a JSON value. */
function objectsIn(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  if (typeof value !== 'object' || value === null) return [];
  return [value as Record<string, unknown>, ...Object.values(value).flatMap(objectsIn)];
}

const compile = AjvCompiler()({}, { customOptions: { coerceTypes: false, removeAdditional: false } });

/** The validation errors of a value; `undefined` when it is valid. */
function problems(schema: object, value: unknown): unknown {
  const { $schema: _version, ...plain } = structuredClone(schema) as { readonly $schema?: string };
  const validate = compile({ schema: plain });
  return validate(structuredClone(value)) === true ? undefined : validate.errors;
}

/** How an answer differs from the OpenAPI document; `undefined` when it matches. */
function answerProblems({ responses }: Operation, answer: Awaited<ReturnType<App['inject']>>): unknown {
  const described = responses[String(answer.statusCode)] ?? responses['default'];
  if (answer.body === '') return described?.content === undefined ? undefined : 'the body is missing';
  const type = String(answer.headers['content-type']).split(';')[0] ?? '';
  const schema = described?.content?.[type]?.schema;
  if (schema === undefined) return `${answer.statusCode} as ${type} is not described`;
  return problems(schema, type === 'application/json' ? answer.json() : answer.body);
}

/** An app with members in several states and several kinds of events. */
function setUpFull() {
  const made = setUp();
  made.port.list = [
    member('a', { isLocal: true, decoded: { labels: { env: 'prod' } } }),
    member('b', { state: 'DEAD', left: true }),
  ];
  made.port.past = [
    { seq: 1, at: unixMillis(NOON), kind: 'left', id: nodeId('b'), from: 'HEALTHY', to: 'DEAD', changes: [] },
    { seq: 2, at: unixMillis(NOON), kind: 'isolated', id: nodeId('a'), changes: [] },
  ];
  return made;
}

const METADATA = '/api/v1alpha1/local/metadata';
const JOIN = '/api/v1alpha1/local/join';
const FORGET = '/api/v1alpha1/members/{id}';
const DIRECTIVES = '/api/v1alpha1/directives';
const SD = '/api/v1alpha1/sd/prometheus';
const SERVICES = '/api/v1alpha1/services';
const ARGO = '/api/v1/getparams.execute';
const TOLD = { apiEndpoint: 'https://api.example.com', apiPort: 443, labels: { env: 'prod' } };

/** Requests to every operation: its path in the document, the value of `{id}`, and the expected status. */
const REQUESTS: readonly {
  readonly method?: 'PUT' | 'PATCH' | 'POST' | 'DELETE';
  readonly path: string;
  readonly id?: string;
  readonly query?: string;
  readonly accept?: string;
  readonly body?: object;
  readonly status: number;
}[] = [
  { path: MEMBERLIST, status: 200 },
  { path: MEMBERLIST, accept: 'text/html', status: 200 },
  { path: MEMBERLIST, query: 'peerState=none', status: 400 },
  { path: MEMBERLIST, query: 'labelSelector=,', status: 400 },
  { path: MEMBERLIST, query: 'watch=maybe', status: 400 },
  { path: CERTIFICATES_PATH, status: 200 },
  { path: EVENTS, status: 200 },
  { path: EVENTS, accept: 'text/html', status: 200 },
  { path: OUTAGES_PATH, status: 200 },
  { path: OUTAGES_PATH, query: 'id=us', status: 200 },
  { path: INFO, status: 200 },
  { path: SERVICES, status: 200 },
  { path: SERVICES, query: 'watch=maybe', status: 400 },
  { path: SD, status: 200 },
  { path: SD, query: 'peerState=none', status: 400 },
  { method: 'POST', path: ARGO, body: { applicationSetName: 'a', input: {} }, status: 200 },
  { method: 'POST', path: ARGO, body: { input: { parameters: { labelSelector: 'env=prod' } } }, status: 200 },
  { method: 'POST', path: ARGO, body: { input: { parameters: { labelSelector: ',' } } }, status: 400 },
  { path: METADATA, status: 200 },
  { method: 'PUT', path: METADATA, body: TOLD, status: 200 },
  { method: 'PUT', path: METADATA, body: { ...TOLD, apiPort: 0 }, status: 400 },
  { method: 'PATCH', path: METADATA, body: { apiPort: 8443, labels: { env: null } }, status: 200 },
  { method: 'PATCH', path: METADATA, body: { labels: { env: 1 } }, status: 400 },
  { method: 'PATCH', path: METADATA, body: { labels: { '': '' } }, status: 400 },
  { method: 'PATCH', path: METADATA, body: { labels: { env: '-' } }, status: 400 },
  { method: 'POST', path: JOIN, body: { targets: ['a:1'] }, status: 202 },
  { method: 'POST', path: JOIN, body: { targets: ['dns://a:1', '[::1]:1', 'dns+srv://_a._tcp.b'] }, status: 202 },
  { method: 'POST', path: JOIN, body: { targets: [] }, status: 400 },
  { method: 'POST', path: JOIN, body: { targets: [''] }, status: 400 },
  { method: 'POST', path: '/api/v1alpha1/local/leave', status: 200 },
  { method: 'DELETE', path: FORGET, id: 'dead', status: 204 },
  { method: 'DELETE', path: FORGET, id: 'nobody', status: 404 },
  { path: DIRECTIVES, status: 200 },
  { method: 'POST', path: DIRECTIVES, body: { directives: [{ kind: 'block' }] }, status: 409 },
  { path: DOCUMENT, status: 200 },
  { path: '/ws', status: 426 },
  { path: '/healthz', status: 200 },
  { path: '/livez', status: 200 },
  { path: '/readyz', status: 200 },
  { path: '/readyz/linked', status: 200 },
  { path: '/metrics', status: 200 },
];

describe('the OpenAPI document', () => {
  it('has version 3.1 and describes every route except those for browsers and the auth server', async () => {
    const { app } = setUpSecured();
    const registered = new Set<string>();
    app.addHook('onRoute', ({ method, url }) => {
      for (const one of [method].flat()) {
        if (one !== 'HEAD') registered.add(`${one} ${url.replaceAll(/:(\w+)/g, '{$1}')}`);
      }
    });
    const document = await documentOf(app);
    expect(document).toMatchObject({ openapi: '3.1.0', info: { title: 'Muster', version: '1.2.3' } });
    const described = Object.entries(document.paths).flatMap(([path, operations]) =>
      Object.keys(operations).map((method) => `${method.toUpperCase()} ${path}`),
    );
    const undescribed = [...registered].filter((route) => !described.includes(route) && !/ \/assets\//.test(route));
    expect(undescribed.toSorted()).toEqual([
      'GET /',
      'GET /api/v1alpha1/local/directives',
      'GET /api/v1alpha1/local/extension',
      'GET /api/v1alpha1/local/state',
      'GET /api/v1alpha1/try',
      'GET /login',
      'GET /members/*',
      `POST ${WRITE_PATH}`,
      'POST /login',
      'POST /logout',
      `PUT ${WRITE_PATH}`,
      'PUT /api/v1alpha1/local/addresses',
      'PUT /api/v1alpha1/local/directives',
      'PUT /api/v1alpha1/local/extension',
      'PUT /api/v1alpha1/local/policy',
      'PUT /api/v1alpha1/local/sign-in',
      'PUT /api/v1alpha1/local/tunnels',
    ]);
    const requests = REQUESTS.map(({ method = 'GET', path }) => `${method} ${path}`);
    expect(described.toSorted()).toEqual([...new Set(requests)].toSorted());
  });

  it('lists the parameters', async () => {
    const { paths } = await documentOf(setUp().app);
    const named = (path: string, method: string) =>
      paths[path]?.[method]?.parameters?.map((parameter) => `${parameter.in} ${parameter.name}`);
    const filters = [
      'query labelSelector',
      'query id',
      'query peerState',
      'query apiServer',
      'query category',
      'query problem',
      'query authServer',
      'query service',
      'query policy',
      'query path',
      'query kubernetesVersion',
      'query musterVersion',
      'query certificateExpiresWithin',
    ];
    expect(named(MEMBERLIST, 'get')).toEqual([...filters, 'query format', 'query watch']);
    expect(named(SD, 'get')).toEqual([...filters, 'query target']);
    expect(named(FORGET, 'delete')).toEqual(['path id']);
  });

  it('requires no token when authentication is off', async () => {
    const { paths } = await documentOf(setUp().app);
    expect(Object.values(paths).flatMap((path) => Object.values(path).flatMap(({ security }) => security))).toEqual([]);
  });

  it('lists the status codes of /ws', async () => {
    const { paths } = await documentOf(setUp().app);
    expect(Object.keys(paths['/ws']?.['get']?.responses ?? {})).toEqual(['101', '426', 'default']);
  });

  it('says which routes need a token: the document itself does not', async () => {
    const { paths } = await documentOf(setUpSecured().app);
    expect(paths[MEMBERLIST]?.['get']?.security).toEqual([{ bearer: [] }]);
    expect(paths['/ws']?.['get']?.security).toEqual([{ bearer: [] }]);
    expect(paths['/livez']?.['get']?.security).toEqual([]);
    expect(paths[DOCUMENT]?.['get']?.security).toEqual([]);
  });

  it.each(REQUESTS)('matches the answer to $method $path $query $body: $status', async (request) => {
    const { method = 'GET', path, id = '', query, accept, body, status } = request;
    const { app, clock } = setUpFull();
    const operation = (await documentOf(app)).paths[path]?.[method.toLowerCase()];
    // The generator for Argo CD does not answer before.
    clock.wall += 30_000;
    if (operation === undefined) throw new Error(`${method} ${path} is not described`);
    const type = Object.keys(operation.requestBody?.content ?? {})[0] ?? '';
    const answer = await app.inject({
      method,
      url: `${path.replace('{id}', id)}?${query ?? ''}`,
      headers: { ...(accept === undefined ? {} : { accept }), ...(body === undefined ? {} : { 'content-type': type }) },
      ...(body === undefined ? {} : { payload: JSON.stringify(body) }),
    });
    expect(answer.statusCode).toBe(status);
    expect(answerProblems(operation, answer)).toBeUndefined();
    if (body === undefined) return;
    const taken = problems(operation.requestBody?.content?.[type]?.schema ?? {}, body) === undefined;
    // The document has no pattern of selectors: it would be so long that the generator for Python fails.
    expect(taken).toBe(status < 300 || path === ARGO);
  });

  it('matches the answers of a node that is not ready', async () => {
    const { app, port } = setUp();
    const { paths } = await documentOf(app);
    port.currentStatus = nodeStatus({
      leaving: true,
      isolated: true,
      waitingFor: ['a:1'],
      duplicateIds: [{ id: nodeId('prod-eu'), addresses: ['a:1', 'b:2'] }],
    });
    for (const [path, status] of [
      ['/readyz', 503],
      [INFO, 200],
    ] as const) {
      const operation = paths[path]?.['get'];
      const answer = await app.inject(path);
      expect(answer.statusCode).toBe(status);
      expect(operation && answerProblems(operation, answer)).toBeUndefined();
    }
  });

  it('does not match an answer that lacks a field', async () => {
    const { paths } = await documentOf(setUp().app);
    const schema = paths[MEMBERLIST]?.['get']?.responses['200']?.content?.['application/json']?.schema ?? {};
    expect(problems(schema, [{ id: 'a' }])).not.toBeUndefined();
  });
});

describe('the OpenAPI document for generators', () => {
  it('is the same as the copy in the repository: run npm run docs', async () => {
    expect(JSON.parse(await readFile(OPENAPI_COPY, 'utf8'))).toEqual(await openApiCopy());
  });

  it('gives each operation an id of its own, each object a name, and each integer a size', async () => {
    const document = (await openApiCopy()) as Document;
    const ids = Object.values(document.paths).flatMap((path) => Object.values(path).map((each) => each.operationId));
    expect(new Set(ids.filter((id) => /^[a-z][A-Za-z]+$/.test(id))).size).toBe(ids.length);
    expect(objectsIn(document.paths).filter((part) => 'properties' in part)).toEqual([]);
    const integers = objectsIn(document).filter(({ type }) => type === 'integer');
    expect(new Set(integers.map(({ format }) => format))).toEqual(new Set(['int32', 'int64']));
    expect(document).toHaveProperty('components.schemas.Member.properties.version.format', 'int64');
  });

  it('names the Warning header where it is sent', async () => {
    const { app, port } = setUp();
    port.currentStatus = nodeStatus({ isolated: true });
    const { paths } = await documentOf(app);
    expect((await app.inject(MEMBERLIST)).headers).toHaveProperty('warning');
    expect(paths[MEMBERLIST]?.['get']?.responses['200']?.headers).toHaveProperty('Warning');
  });

  it('matches the events of a watch', async () => {
    const { app, port, watch } = await served();
    const { paths } = await documentOf(app);
    const schema = paths[MEMBERLIST]?.['get']?.responses['200']?.content?.['text/event-stream']?.schema ?? {};
    port.put(member('b'));
    port.currentStatus = nodeStatus({ isolated: true });
    const client = watch();
    await toldBy(client, 3);
    port.remove('b');
    await toldBy(client, 4);
    await app.close();
    await eventually({ what: 'the end', read: () => client.events.at(-1)?.event, until: (type) => type === 'ENDED' });
    expect(client.events.map(({ event }) => event)).toEqual(expect.arrayContaining(['ADDED', 'SYNCED', 'DELETED']));
    for (const { data } of client.events) expect(problems(schema, data)).toBeUndefined();
    expect(problems(schema, { type: 'SYNCED', other: 1 })).not.toBeUndefined();
  });

  it('matches the events of a watch of the services', async () => {
    const { app, port, address } = await served();
    const { paths } = await documentOf(app);
    const schema = paths[SERVICES]?.['get']?.responses['200']?.content?.['text/event-stream']?.schema ?? {};
    const service = { status: 'READY', since: unixMillis(NOON), message: '' } as const;
    port.put(member('b', { decoded: { serviceUrl: 'https://b.example.com', service } }));
    const client = new EventSourceClient(`http://${address}${SERVICES}?watch=true`);
    await toldBy(client, 1);
    port.putStatus({ isolated: true });
    await toldBy(client, 2);
    port.putStatus({ leaving: true });
    expect(await toldBy(client, 3)).toEqual(['LIST b', 'BOOKMARK', 'ENDED unavailable']);
    for (const { data } of client.events) expect(problems(schema, data)).toBeUndefined();
    expect(problems(schema, { type: 'LIST', services: [{}] })).not.toBeUndefined();
  });
});

describe('the page for trying the API', () => {
  it('loads only its own assets and runs only its own script', async () => {
    const { app } = setUp();
    const { body, headers, statusCode } = await app.inject('/api/v1alpha1/try');
    expect(statusCode).toBe(200);
    const nonce = /<script type="module" nonce="([0-9a-f]{32})">/.exec(body)?.[1];
    expect(headers['content-security-policy']).toContain(`script-src 'nonce-${nonce}'`);
    const loaded = [...body.matchAll(/<(?:script|link)[^>]*\s(?:src|href)="([^"]*)"/g)].map(([, address]) => address);
    expect(loaded.length).toBeGreaterThan(0);
    for (const address of loaded) expect(address).toMatch(/^\/assets\//);
    expect(body).not.toMatch(/<img|https?:\/\/(?!www\.w3\.org)/);
  });
});

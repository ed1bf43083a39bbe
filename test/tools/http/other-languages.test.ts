import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { documentText } from '../../../src/cli/terminal/document.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { SEED } from '../../helpers/general/seed.ts';
import { EventSourceClient } from '../../helpers/http/event-source.ts';
import { type AgentProcess, allHealthy, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import { Agents } from '../../helpers/node/agents.ts';
import { AWKWARD_LABELS, AWKWARD_TEXTS, awkwardText } from '../../helpers/platform/awkward-texts.ts';
import { buildPrograms, CLIENTS, PARSERS, type Programs, TOKEN } from './programs/build.ts';

interface Member extends MemberJson {
  readonly outbound?: boolean;
  readonly problems: readonly { readonly kind: string }[];
  readonly service?: { readonly url: string; readonly status: string };
}

const LABELS = Object.fromEntries(AWKWARD_LABELS.map((text) => [text, text]));
const LABEL_FLAGS = AWKWARD_LABELS.map((text) => `--label=${text}=${text}`);
const SERVICE_URL = 'https://127.0.0.1:1/shop';
/** The fields whose values are from a list, besides the type of an event. */
const CHOICES = new Set(['peerState', 'status', 'kind', 'severity', 'health', 'reachability', 'to']);

const agents = new Agents();
let programs: Programs;
let folder: string;
/** It knows every kind of member, and YAML 1.1 would read its id as false. */
let hub: AgentProcess;
/** It has reached nobody, so its list has a warning. */
let lonely: AgentProcess;

/** Passes on the responses of the hub as a later release might send them, to clients that have the token. */
const later = createServer(({ url = '', headers }, response) => {
  if (headers.authorization !== `Bearer ${TOKEN}`) response.statusCode = 401;
  hub
    .get(url)
    .then(async (real) => response.setHeader('content-type', 'application/json').end(asLater(await real.text())))
    .catch(() => response.destroy());
});

/** Adds a field to each object, and replaces all values that are from a list. */
function asLater(json: string): string {
  return JSON.stringify(JSON.parse(json), (key, value: unknown) => {
    if (CHOICES.has(key) || key === 'type') return 'NEW';
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject && key !== 'labels' && key !== 'added' ? { ...value, added: { items: [1] } } : value;
  });
}

async function startMesh(): Promise<void> {
  await Promise.all(['no', 'dead', 'left', 'store'].map(async (id) => agents.certify(id)));
  lonely = await agents.start('lonely', '--join', await closedAddress());
  const service = ['--service-url', SERVICE_URL, '--service-check-url', `http://${lonely.http}/livez`];
  hub = await agents.start('no', '--api-endpoint', `https://${await closedAddress()}`, ...service, ...LABEL_FLAGS);
  const [dead, left] = await Promise.all([
    agents.start('dead', '--join', hub.gossip),
    agents.start('left', '--join', hub.gossip),
    agents.start('store', '--join', hub.gossip, '--outbound'),
  ]);
  await hub.waitFor(allHealthy('no', 'dead', 'left', 'store'), HANG_MS, 'all members');
  dead.kill('SIGKILL');
  left.kill('SIGTERM');
  const kinds = [
    { id: 'dead', peerState: 'DEAD' },
    { id: 'left', left: true },
    { id: 'no', service: { url: SERVICE_URL, status: 'READY' }, state: { labels: LABELS } },
    { id: 'store', outbound: true, peerState: 'HEALTHY' },
  ];
  await vi.waitFor(async () => expect(await hub.memberlist()).toMatchObject(kinds), {
    timeout: 120_000,
    interval: 500,
  });
}

beforeAll(async () => {
  folder = await agents.directory();
  [programs] = await Promise.all([buildPrograms(folder), startMesh(), once(later.listen(0, '127.0.0.1'), 'listening')]);
});

afterAll(async () => {
  later.close().closeAllConnections();
  await agents.dispose();
});

/** A member as the programs print it. */
function describeMember({
  id,
  version,
  since,
  peerState,
  outbound = false,
  left = false,
  state,
  problems,
  service,
}: Member): string {
  const labels = Object.entries(state.labels)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`);
  const ofService = service === undefined ? '-' : `${service.url},${service.status}`;
  return [
    id,
    version,
    Date.parse(since),
    peerState,
    outbound,
    left,
    labels,
    problems.map(({ kind }) => kind),
    ofService,
  ].join(' ');
}

/** What the programs must print about the agent at a URL. */
async function describeAgent(url: string): Promise<readonly string[]> {
  const get = async (path: string) => fetch(`${url}${path}`, { headers: { authorization: `Bearer ${TOKEN}` } });
  const list = await get(MEMBERLIST);
  const info = (await (await get('/api/v1alpha1/local/info')).json()) as {
    id: string;
    version: number;
    members: { total: number };
  };
  return [
    `warning ${list.headers.get('warning') ?? ''}`,
    ...((await list.json()) as readonly Member[]).map(describeMember),
    `info ${info.id} ${info.version} ${info.members.total}`,
    'first change 1',
  ];
}

function describeEvent(json: string): string {
  const {
    type,
    member,
    count,
    incomplete = false,
  } = JSON.parse(json) as { type: string; member?: Member; count: number; incomplete?: boolean };
  return `${type} ${member === undefined ? `${count} ${incomplete}` : describeMember(member)}`;
}

/** The data of the events of a watch, up to SYNCED. */
async function firstEvents(agent: AgentProcess): Promise<readonly string[]> {
  const watch = new EventSourceClient(`http://${agent.http}${MEMBERLIST}?watch=true`);
  const read = () => watch.events.findIndex(({ event }) => event === 'SYNCED');
  await eventually({ what: 'SYNCED', read, until: (index) => index >= 0 });
  watch.close();
  return watch.events.slice(0, read() + 1).map(({ data }) => JSON.stringify(data));
}

describe('a client made by openapi-generator', () => {
  let events: readonly string[];
  let writable: AgentProcess;

  beforeAll(async () => {
    writable = await agents.start('writable');
    const real = (await Promise.all([hub, lonely].map(firstEvents))).flat();
    events = [...real, ...real.map(asLater)];
    await writeFile(join(folder, 'events.jsonl'), events.map((line) => `${line}\n`).join(''));
  });

  it.for(CLIENTS)('%s: writes, and reads every kind of member, warnings, events, and a later release', async (name) => {
    const urls = [hub.http, lonely.http, `127.0.0.1:${(later.address() as AddressInfo).port}`].map(
      (at) => `http://${at}`,
    );
    const state = async () => (await Promise.all(urls.map(describeAgent))).flat();
    await writable.send('PATCH', '/api/v1alpha1/local/metadata', { labels: null });
    let before: readonly string[];
    let printed: string;
    // Only a run during which no member has changed has a known result.
    do {
      before = await state();
      printed = await programs.clients[name](join(folder, 'events.jsonl'), `http://${writable.http}`, ...urls);
    } while (!isDeepStrictEqual(before, await state()));

    expect(printed.split('\n')).toEqual(['wrote writable', ...before, ...events.map(describeEvent), '']);
    expect(printed).toMatch(/^warning 299 - ".*may lack members"$.*^store \d{13,} \d+ NEW true .*^SYNCED 1 true$/ms);
    expect(await writable.memberlist()).toMatchObject([{ state: { labels: { by: name.split(' ')[0] } } }]);
  });
});

const ask = async (...args: readonly string[]) => outputOf([...args, '--http', `http://${hub.http}`]);

describe('what Muster prints for programs', async () => {
  /** By the name of a file, whose ending says the format. */
  let outputs: Readonly<Record<string, string>>;
  const texts = [...AWKWARD_TEXTS, ...(await fc.sample(awkwardText, { numRuns: 3_000, seed: SEED }))];
  const dataOf = (half: string) => [
    ...[...texts, half].map((text) => ({ [text]: text })),
    { version: Number.MAX_SAFE_INTEGER, none: null, isSet: false },
  ];

  /** The values as YAML 1.2 and JavaScript read them. */
  function valuesOf(name: string): readonly unknown[] {
    const text = outputs[name] ?? '';
    if (name.endsWith('.yaml')) return parseAllDocuments(text).map((document): unknown => document.toJS());
    return (name.endsWith('.json') ? [text] : text.trim().split('\n')).map((part): unknown => JSON.parse(part));
  }

  beforeAll(async () => {
    const dir = join(folder, 'mesh');
    const invite = async (id: string, ...flags: readonly string[]) => outputOf(['invite', id, '--dir', dir, ...flags]);
    await outputOf(['init', 'on', '--dir', dir]);
    outputs = {
      'texts.yaml': documentText(dataOf('a\uD800'), 'yaml'),
      'texts.json': documentText(dataOf('a\uD800'), 'json'),
      'members.yaml': await ask('members', '-o', 'yaml'),
      'members.json': await ask('members', '-o', 'json'),
      'info.yaml': await ask('info', '-o', 'yaml'),
      'events.jsonl': await ask('events', '-o', 'json'),
      'kubeconfig.yaml': await ask('kubeconfig'),
      'config.yaml': await outputOf([
        'agent',
        '--print-config',
        '--node-id=no',
        '--mesh=017',
        '--data-dir=a\u2028b',
        ...LABEL_FLAGS,
      ]),
      'manifest.yaml': await outputOf(['auth-server', '--print-manifest', '--auth-grantable-roles=no,017']),
      'invitation.yaml': await invite('no', '--host=127.0.0.1', ...LABEL_FLAGS),
      'values.yaml': await invite(
        'off',
        '--outbound',
        '--secret-file',
        join(folder, 'made-secret'),
        '--secret-name=1e3',
        ...LABEL_FLAGS,
      ),
      'secret.yaml': await readFile(join(folder, 'made-secret'), 'utf8'),
      // Its times have no quotes, as in all releases, so each parser returns its own type for them.
      'clusters.yaml': (await readFile(join(dir, 'clusters.yaml'), 'utf8')).replaceAll(
        /^ *not(Before|After): .*\n/gm,
        '',
      ),
    };
    for (const [name, text] of Object.entries(outputs)) await writeFile(join(folder, `printed-${name}`), text);
  });

  it('has the values that were given', () => {
    expect(valuesOf('texts.yaml')).toEqual([dataOf('a\uFFFD')]);
    expect(valuesOf('texts.json')).toEqual([dataOf('a\uFFFD')]);
    expect(valuesOf('info.yaml')).toMatchObject([{ id: 'no', state: { labels: LABELS } }]);
    for (const name of ['config.yaml', 'invitation.yaml']) {
      expect(valuesOf(name)).toMatchObject([{ nodeId: 'no', cluster: { labels: LABELS } }]);
    }
    expect(valuesOf('clusters.yaml')).toMatchObject([
      { clusters: [{ labels: LABELS }, { id: 'off', labels: LABELS }] },
    ]);
  });

  it.for(PARSERS)('has the same values for %s', async (parser) => {
    const names = Object.keys(outputs);
    const printed = await programs.parsers[parser](...names.map((name) => join(folder, `printed-${name}`)));
    const parsed = JSON.parse(printed) as readonly unknown[];
    for (const [at, name] of names.entries()) expect.soft(parsed[at], name).toEqual(valuesOf(name));
  });
});

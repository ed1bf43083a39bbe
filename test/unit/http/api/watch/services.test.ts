import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { unixMillis } from '../../../../../src/base/brands.ts';
import type { HttpAppOptions } from '../../../../../src/http/app.ts';
import { SERVICES_PATH } from '../../../../../src/memberlist/json/paths.ts';
import { JudgedMemberlist } from '../../../../../src/memberlist/judged-list.ts';
import type { SourceMember } from '../../../../../src/memberlist/verdict/source-member.ts';
import { eventually } from '../../../../helpers/general/eventually.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';
import { EventSourceClient } from '../../../../helpers/http/event-source.ts';
import { member, NOON, setUp } from '../../fixture.ts';
import { setUpSecured } from '../../secured.ts';
import { served, toldBy } from './served.ts';

const WATCH = `${SERVICES_PATH}?watch=true`;
const HEARTBEAT_MS = 15_000;

function serving(id: string, labels: Readonly<Record<string, string>> = {}): SourceMember {
  const service = { status: 'READY', since: unixMillis(NOON), message: '' } as const;
  return member(id, { decoded: { serviceUrl: `https://${id}.example.com`, service, labels } });
}

/** An agent that lists a primary and a standby. Its heartbeats come only when the test moves the timers. */
async function agent(options: Partial<HttpAppOptions> = {}) {
  freeze('setInterval', 'clearInterval');
  const reads = vi.spyOn(JudgedMemberlist.prototype, 'services');
  onTestFinished(() => reads.mockRestore());
  const set = await served(options);
  set.port.put(serving('primary', { role: 'primary' }));
  set.port.put(serving('standby', { role: 'standby' }));

  /** Starts a watch, and waits for its first event. */
  async function watch(query = 'prefer=role=primary'): Promise<EventSourceClient> {
    const client = new EventSourceClient(`http://${set.address}${WATCH}&${query}`);
    onTestFinished(() => client.close());
    await toldBy(client, 1);
    return client;
  }

  async function untilEnded(reason: string, count: number, meanwhile = (): unknown => undefined): Promise<void> {
    const read = async () => {
      meanwhile();
      return (await set.metrics.watchesEnded.get()).values.find(({ labels }) => labels.reason === reason)?.value;
    };
    await eventually({ what: `watches have ended with ${reason}`, read, until: (ended) => ended === count });
  }

  return { ...set, watch, reads, untilEnded };
}

describe('a watch of /services', () => {
  it('sends what a poll gets, in the order of prefer, and again after each change', async () => {
    const { app, port, watch } = await agent();
    const [client, other] = [await watch(), await watch('prefer=role=standby')];
    const polled = await app.inject(`${SERVICES_PATH}?prefer=role=primary&watch=false`);
    expect(client.events).toEqual([{ event: 'LIST', data: { type: 'LIST', services: polled.json() } }]);
    port.put(member('primary'));
    await Promise.all([toldBy(client, 2), toldBy(other, 2)]);
    port.put(serving('primary', { role: 'primary' }));
    expect(await toldBy(client, 3)).toEqual(['LIST primary,standby', 'LIST standby', 'LIST primary,standby']);
    expect(await toldBy(other, 3)).toEqual(['LIST standby,primary', 'LIST standby', 'LIST standby,primary']);
  });

  it('sends nothing for a change that leaves its list as it is, but a changed label', async () => {
    const { port, watch } = await agent();
    const [client, all] = [await watch('labelSelector=role=primary'), await watch()];
    port.remove('standby');
    await toldBy(all, 2);
    port.put(serving('primary', { role: 'primary', zone: 'a' }));
    await toldBy(all, 3);
    expect(await toldBy(client, 2)).toEqual(['LIST primary', 'LIST primary']);
    expect(client.events[1]?.data.services).toMatchObject([{ labels: { zone: 'a' } }]);
  });

  it('reads the list once for all watchers of a query, and once for 300 changes that come together', async () => {
    const { port, watch, reads } = await agent();
    const clients = await Promise.all(Array.from({ length: 40 }, async () => watch()));
    reads.mockClear();
    for (let index = 0; index < 300; index += 1) port.put(serving(`site-${index}`));
    expect(reads).not.toHaveBeenCalled();
    for (const client of clients) {
      await toldBy(client, 2);
      expect(client.events.map(({ data }) => data.services?.length)).toEqual([2, 302]);
    }
    expect(reads).toHaveBeenCalledOnce();
  });

  it('lets the event loop turn between the reads of different queries', async () => {
    const { port, watch, reads } = await agent();
    for (let index = 0; index < 8; index += 1) await watch(`prefer=key-${index}`);
    reads.mockClear();
    port.remove('primary');
    const counts = new Set<number>();
    for (; reads.mock.calls.length < 8; await nextTurn()) counts.add(reads.mock.calls.length);
    expect(counts.size).toBeGreaterThanOrEqual(4);
  });

  it('has the warning of a poll in each event, and announces its beginning and end', async () => {
    const { app, port, watch } = await agent();
    const client = await watch();
    port.putStatus({ isolated: true });
    await toldBy(client, 2);
    const { headers } = await app.inject(SERVICES_PATH);
    const warning = { warning: /"(.+)"/.exec(String(headers['warning']))?.[1], warningCode: 'ISOLATED' };
    expect((await watch()).events[0]?.data).toMatchObject({ type: 'LIST', ...warning });
    port.putStatus({});
    await toldBy(client, 3);
    expect(client.events.slice(1).map(({ data }) => data)).toEqual([
      { type: 'BOOKMARK', ...warning },
      { type: 'BOOKMARK' },
    ]);
  });

  it('sends a heartbeat every 15 s, which counts as reading until the client has gone', async () => {
    const { watch, reads, untilEnded, port } = await agent();
    const client = await watch();
    reads.mockClear();
    vi.advanceTimersByTime(HEARTBEAT_MS);
    expect(await toldBy(client, 2)).toEqual(['LIST primary,standby', 'BOOKMARK']);
    expect(reads.mock.calls).toEqual([[{ prefer: [{ key: 'role', value: 'primary' }], selector: [] }]]);

    client.close();
    await untilEnded('client', 1);
    reads.mockClear();
    vi.advanceTimersByTime(HEARTBEAT_MS);
    port.remove('primary');
    await watch('');
    expect(reads.mock.calls).toEqual([[{ prefer: undefined, selector: [] }]]);
  });

  it.each([
    ['joining', 'MEMBERLIST_UNRELIABLE', { incomplete: true }, {}],
    ['stopping', 'AGENT_UNAVAILABLE', { leaving: true }, {}],
    ['revoked', 'AGENT_UNAVAILABLE', {}, { isRevoked: () => true }],
    ['expired', 'AGENT_UNAVAILABLE', {}, { expiry: () => 'The certificate has expired.' }],
  ] as const)('ends when the agent is %s, and so does a new one', async (_cause, code, status, changes) => {
    const { app, port, watch } = await agent();
    const client = await watch();
    Object.assign(port, changes).putStatus(status);
    await eventually({ what: 'the end', read: () => client.ended, until: Boolean });
    expect(client.told()).toEqual(['LIST primary,standby', 'ENDED unavailable']);
    expect((await app.inject(WATCH)).json()).toMatchObject({ statusCode: 503, code });
    expect((await watch()).told()).toEqual(['ENDED unavailable']);
    const statusOf = async (url: string, accept: string) => (await app.inject({ url, headers: { accept } })).statusCode;
    expect(await statusOf(WATCH, 'text/event-stream, application/json')).toBe(503);
    expect(await statusOf(SERVICES_PATH, 'text/event-stream')).toBe(503);
    expect(await statusOf(`${WATCH}&labelSelector=,`, 'text/event-stream')).toBe(400);

    Object.assign(port, { isRevoked: () => false, expiry: undefined }).putStatus({});
    expect((await watch()).told()).toEqual(['LIST primary,standby']);
  });

  it('ends when the server closes', async () => {
    const { app, watch } = await agent();
    const client = await watch();
    await app.close();
    expect(await toldBy(client, 2)).toEqual(['LIST primary,standby', 'ENDED shutdown']);
  });

  it('ends if its client does not read, while others go on', async () => {
    const { port, watch, untilEnded } = await agent();
    await (await watch()).pause();
    let version = 0;
    await untilEnded('slow_reader', 1, () => {
      version += 1;
      port.put(serving('primary', { role: 'primary', filler: String(version).repeat(1 << 20) }));
      vi.advanceTimersByTime(HEARTBEAT_MS);
    });
    expect((await watch('labelSelector=role=standby')).told()).toEqual(['LIST standby']);
  });

  it('shares the limit on watches with the memberlist', async () => {
    const { address, watch } = await agent({ watching: { maxWatchers: 2 } });
    const members = new EventSourceClient(`http://${address}/api/v1alpha1/memberlist?watch=true`);
    onTestFinished(() => members.close());
    await toldBy(members, 1);
    expect((await watch()).told()).toEqual(['ENDED too_many_watchers']);
  });

  it('allows a client 32 different queries at a time, and further watchers of those', async () => {
    const { watch, untilEnded } = await agent();
    const first = await watch('prefer=key-0');
    for (let index = 1; index < 32; index += 1) await watch(`prefer=key-${index}`);
    expect((await watch()).told()).toEqual(['ENDED too_many_watchers']);
    expect((await watch('prefer=key-1')).events[0]?.event).toBe('LIST');
    first.close();
    await untilEnded('client', 1);
    expect((await watch()).told()).toEqual(['LIST primary,standby']);
  });

  it.each([
    ['watch=maybe', {}, 400, 'BAD_WATCH'],
    ['watch=true&watch=true', {}, 400, 'BAD_WATCH'],
    ['watch=true&labelSelector=,', {}, 400, 'BAD_LABEL_SELECTOR'],
    ['watch=true&labelselector=a', {}, 400, 'INVALID_INPUT'],
    ['watch=true', { accept: 'application/json' }, 406, 'NOT_ACCEPTABLE'],
  ])('refuses %s with the headers %j', async (query, headers, statusCode, code) => {
    const response = await setUp().app.inject({ url: `${SERVICES_PATH}?${query}`, headers });
    expect(response.json()).toMatchObject({ statusCode, code });
  });

  it('needs read access', async () => {
    expect((await setUpSecured().app.inject(WATCH)).statusCode).toBe(401);
  });
});

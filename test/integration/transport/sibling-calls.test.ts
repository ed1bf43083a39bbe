import { once } from 'node:events';
import { connect } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { callSibling, SIBLING_PROTOCOL } from '../../../src/transport/alpn/sibling.ts';
import type { SiblingRequest } from '../../../src/wire/sibling-messages.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa, makeCertificate, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { MetricsText } from '../../helpers/platform/metrics-text.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';

const RESPONSE = { instance: 'there', name: 'pods', isSettled: true, service: 'ready' } as const;
const LINE = '{"ask":"service"}\n';
const ca = await makeCa();
const names = [{ type: 6 as const, value: 'spiffe://acme/node/app' }];
const older = await makeCertificate({ issuer: ca, names });
const app = await makeCertificate({ issuer: ca, names, from: new Date(Date.now() - 60_000) });
const other = await makeNodeCertificate('acme', 'other', ca);

async function replica(flags: object = { siblings: 'pods' }, key = app) {
  const [port = 0] = await reservePorts(1);
  const tlsFlags = { gossipTlsCert: key.cert, gossipTlsKey: key.key, gossipTlsCa: ca.cert };
  const log: string[] = [];
  const node = localNode({
    id: 'app',
    mesh: 'acme',
    bind: `127.0.0.1:${port}`,
    join: [await closedAddress()],
    flags: { replicated: true, ...tlsFlags, ...flags },
    log: (line) => void log.push(line),
  });
  const requests: SiblingRequest[] = [];
  const { siblings } = node;
  if (siblings !== undefined) {
    siblings.serve = (request, respond) => {
      requests.push(request);
      respond(RESPONSE);
    };
  }
  await node.start();
  onTestFinished(async () => node.stop());
  const call = async (id = 'app', credentials = app) => {
    const tls = await openMeshTls({ id, credentials, ca });
    onTestFinished(() => tls.close());
    return callSibling({ host: '127.0.0.1', port }, { ask: 'service', instance: 'here' }, { tls });
  };
  /** Returns what has arrived when the replica closes the connection. */
  const send = async (text: string, credentials: Partial<Issued> = app, protocol = SIBLING_PROTOCOL) => {
    const socket = connect({
      host: '127.0.0.1',
      port,
      ...credentials,
      ALPNProtocols: [protocol],
      rejectUnauthorized: false,
    });
    let received = '';
    socket
      .on('data', (bytes) => {
        received += bytes;
      })
      .write(text);
    await once(socket, 'close').catch(() => undefined);
    return received;
  };
  return { port, log, requests, call, send };
}

test.each([false, true])('sibling calls: a replica responds to its own member; outbound: %s', async (outbound) => {
  const { call, requests } = await replica({ siblings: 'pods', ...(outbound && { outbound }) });
  expect(await call()).toEqual({ ok: true, value: RESPONSE });
  expect(requests).toEqual([{ ask: 'service', instance: 'here', address: '127.0.0.1' }]);
});

test('sibling calls: another member, another CA, a replaced key and no certificate get no response', async () => {
  const { send, requests } = await replica();
  const foreign = await makeNodeCertificate('acme', 'app', await makeCa());
  await Promise.all([other, foreign, older, {}].map(async (credentials) => send(LINE, credentials)));
  expect(requests).toEqual([]);
  expect(JSON.parse(await send(LINE))).toEqual(RESPONSE);
});

test('sibling calls: a caller believes neither another member nor an older certificate', async () => {
  const { call, requests } = await replica(undefined, older);
  expect(await call('other', other)).toMatchObject({ error: { kind: 'other_member' } });
  expect(await call()).toMatchObject({ error: { cause: expect.stringContaining('was replaced') } });
  expect(requests).toEqual([]);
});

test('sibling calls: a request that is invalid, too long or unfinished only closes its connection', async () => {
  const { send, requests } = await replica();
  const texts = ['null\n', '{\n', '{"ask":"service","address":"localhost"}\n', ' '.repeat(3_000) + LINE, '{"ask"'];
  expect(await Promise.all(texts.map(async (text) => send(text)))).toEqual(texts.map(() => ''));
  expect(requests).toEqual([]);
});

test('sibling calls: the port of an outbound replica serves no gossip, and may be in use', async () => {
  const flags = { siblings: 'pods', outbound: true };
  const { port, send } = await replica(flags);
  expect(await send('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', other, 'h2')).toBe('');
  const second = await replica({ ...flags, gossipBind: `127.0.0.1:${port}` });
  expect(second.log.join()).toContain('SIBLINGS_CANNOT_CALL');
});

test('sibling calls: without the setting, a replica takes none, and an outbound one opens no port', async () => {
  expect(await (await replica({})).call()).toMatchObject({ error: { kind: 'unsupported' } });
  expect(await (await replica({ outbound: true })).call()).toMatchObject({ error: { kind: 'refused' } });
});

const refusals = (text: MetricsText) => text.value('muster_handshake_failures_total', { reason: 'refused' });

test('sibling calls: an outbound replica that listens for them still serves its relay', async () => {
  const flags = { gossipTlsCert: other.cert, gossipTlsKey: other.key, gossipTlsCa: ca.cert };
  const metrics = createMetrics({ version: 'test', process: false });
  const relay = localNode({ id: 'other', mesh: 'acme', flags, metrics });
  await relay.start();
  onTestFinished(async () => relay.stop());
  await replica({ siblings: 'pods', outbound: true, join: [relay.address] });
  const read = async () => new MetricsText(await metrics.registry.metrics());
  const until = (text: MetricsText) => refusals(text) + text.value('muster_handshake_duration_seconds_count') > 0;
  await eventually({ what: 'the relay has called its member', read, until });
  expect(refusals(await read())).toBe(0);
});

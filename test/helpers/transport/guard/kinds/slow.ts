import * as fc from 'fast-check';
import pLimit from 'p-limit';
import { eventually } from '../../../general/eventually.ts';
import { callHeaders, METHODS, PREFACE, settings } from '../frames.ts';
import { kind } from '../kind.ts';

const CHUNKED =
  'POST /api/v1alpha1/local/join HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n';
const OPENINGS = {
  nothing: '',
  'an HTTP/2 preface': PREFACE.toString('latin1'),
  'an HTTP/2 connection': Buffer.concat([PREFACE, settings()]).toString('latin1'),
  'an open call': Buffer.concat([PREFACE, settings(), callHeaders(1, METHODS[2])]).toString('latin1'),
  'half a header': 'GET /livez HTTP/1.1\r\nHost: x\r\nX: ',
  'half a body':
    'POST /api/v1alpha1/local/join HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9999\r\n\r\n{',
  'half a chunked body': CHUNKED + '1\r\n \r\n'.repeat(1_000),
  'a packet of chunks': CHUNKED + '1\r\n \r\n'.repeat(10_000),
  'a packet of requests': 'GET /livez HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(2_000),
  'a page': 'GET /api/v1alpha1/memberlist HTTP/1.1\r\nHost: x\r\nAccept: text/html\r\n\r\n',
  'many lists': 'GET /api/v1alpha1/memberlist?labelSelector=!a HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(20),
  'a watch': 'GET /api/v1alpha1/memberlist?watch=true HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n',
} as const;
/** Connections that start together. */
const AT_ONCE = 16;

const inputs = fc.record({
  port: fc.constantFrom('gossip' as const, 'http' as const),
  sends: fc.constantFrom(...(Object.keys(OPENINGS) as (keyof typeof OPENINGS)[])),
  connections: fc.constantFrom(1, 50, 400),
  reads: fc.boolean(),
});

/** Connections that send nothing or an incomplete request, or do not read the answers. */
export const slow = kind({
  name: 'silent connections and slow readers',
  inputs: () => inputs,
  recorded: [
    { port: 'gossip', sends: 'an HTTP/2 preface', connections: 400, reads: true },
    { port: 'http', sends: 'nothing', connections: 400, reads: true },
    { port: 'http', sends: 'many lists', connections: 50, reads: false },
    { port: 'http', sends: 'half a chunked body', connections: 400, reads: true },
    { port: 'http', sends: 'a packet of chunks', connections: 400, reads: true },
    { port: 'http', sends: 'a packet of requests', connections: 400, reads: false },
  ],
  play: async ({ stranger }, { port, sends, connections, reads }) => {
    const limit = pLimit(AT_ONCE);
    const connect = async () => stranger.connect(port, { reads });
    const lines = await Promise.all(Array.from({ length: connections }, async () => limit(connect)));
    // All at once, so that the agent finds bytes on all connections in one turn of its event loop.
    await Promise.all(lines.map(async (line) => line.write(Buffer.from(OPENINGS[sends], 'latin1'))));
    // A client that floods is refused for a moment, which would spare the agent the next input.
    await eventually({
      what: 'the client is served again',
      read: async () => stranger.request('GET /livez').catch(() => 0),
      until: (status) => status > 0,
    });
  },
});

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { connectionKey } from '../../../src/http/middleware/connections.ts';
import { createServer, listen } from '../../../src/http/middleware/server.ts';
import { parseHostPort } from '../../../src/platform/net/address.ts';
import { Connections } from '../../../src/platform/net/connections.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';

it('[::]: the TLS connection of an IPv4 client counts once, and has its plain address', async () => {
  const certificate = await selfSigned('dual-stack');
  const closed: string[] = [];
  const limits = { connections: 1, heldBytes: 1 << 20 };
  const connections = new Connections(limits, (reason) => void closed.push(reason), connectionKey);
  const app = createServer({ logger: pino({ level: 'silent' }), certificate, connections });
  onTestFinished(async () => app.close());
  app.get('/', async ({ ip }) => ip);
  const port = parseHostPort(await listen(app, { host: '::', port: 0 }))?.port;
  const request = get({ host: '127.0.0.1', port, ca: certificate.cert, agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  expect([await text(response), closed]).toEqual(['127.0.0.1', []]);
});

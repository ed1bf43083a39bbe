import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { unixMillis } from '../../src/base/brands.ts';
import type { Issued } from '../../test/helpers/platform/certificates.ts';
import { FakeCluster } from '../../test/helpers/sign-in/fake-cluster.ts';

export interface StandInApiServer {
  readonly url: string;
  /** Ends the responses to `/held`, which stay open until then. */
  readonly release: () => void;
  readonly isHolding: () => boolean;
  readonly sessions: () => number;
  readonly close: () => void;
}

/** Keeps the objects of an auth server. A client with a token gets the id of the cluster at `/id` and `/held`. */
export async function startApiServer(id: string, certificate: Issued): Promise<StandInApiServer> {
  const cluster = new FakeCluster();
  const held: ServerResponse[] = [];
  const server = createServer({ ...certificate, keepAliveTimeout: 90_000 }, (request, response) => {
    const [path] = (request.url ?? '').split('?', 1);
    cluster.serverTime = unixMillis(Date.now());
    if (path === '/readyz' || path === '/version') response.end('{"gitVersion":"v1.34.0"}');
    else if (path !== '/id' && path !== '/held') cluster.serve(request, response).catch(() => response.destroy());
    else if (request.headers.authorization === undefined) response.writeHead(401).end();
    else if (path === '/id') response.end(id);
    else {
      response.write(id);
      held.push(response);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    release: () => {
      for (const response of held.splice(0)) response.end();
    },
    isHolding: () => held.length > 0,
    sessions: () => [...cluster.objects.keys()].filter((path) => path.includes('/signins/')).length,
    close: () => server.close().closeAllConnections(),
  };
}

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestProject } from 'vitest/node';
import { ApiServer } from './api-server.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** A request to this URL returns the `url` and `folder` of the shared API server, once that is ready. */
    sharedApiServer: string;
  }
}

/**
 * The global set-up behind `sharedApiServer`. The API server starts when the first test file asks for it, so a run
 * without such a file does not pay for it.
 *
 * @returns the teardown
 */
export default async function shareApiServer(project: TestProject): Promise<() => Promise<void>> {
  let started: Promise<ApiServer> | undefined;

  async function stop(): Promise<void> {
    // The files that asked for it have reported a failed start.
    const api = await started?.catch(() => undefined);
    started = undefined;
    await api?.stop();
  }

  const server = createServer((_request, response) => {
    started ??= ApiServer.start();
    started.then(
      ({ url, folder }) => response.end(JSON.stringify({ url, folder })),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  project.provide('sharedApiServer', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  // In watch mode, a file would otherwise find the objects of its previous run.
  project.onTestsRerun(stop);
  return async () => {
    server.close().closeAllConnections();
    await stop();
  };
}

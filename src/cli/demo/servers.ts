import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { kubernetesVersionOf } from './clusters.ts';

export interface DemoServers {
  /** The base URL. A cluster's API server is at `/NAME`, and its login server at `/NAME/login`. */
  readonly url: string;
  /** Switches a cluster's login server between failing and working, as a POST to its URL does. */
  toggle(cluster: string): void;
  /** Calls the listener whenever a login server is switched, by a key or by a request. */
  onToggle(listener: (cluster: string, fails: boolean) => void): void;
  close(): void;
}

/** Stands in for the API servers and the login servers of all clusters, so that the agents have something to check. */
export async function startServers(): Promise<DemoServers> {
  const failing = new Set<string>();
  const listeners: Parameters<DemoServers['onToggle']>[0][] = [];
  const toggle = (cluster: string): boolean => {
    if (!failing.delete(cluster)) failing.add(cluster);
    for (const listener of listeners) listener(cluster, failing.has(cluster));
    return failing.has(cluster);
  };
  const server = createServer(({ method, url = '' }, response) => {
    const [, cluster = '', path] = url.split('/');
    const gitVersion = kubernetesVersionOf(cluster);
    if (gitVersion === undefined) response.writeHead(404).end('no such cluster\n');
    else if (path === 'version') response.end(JSON.stringify({ gitVersion }));
    else if (path === 'login' && method === 'POST') response.end(toggle(cluster) ? 'failing\n' : 'working\n');
    else if (path === 'login' && failing.has(cluster)) response.writeHead(500).end('failing');
    else response.end('ok');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    toggle,
    onToggle: (listener) => void listeners.push(listener),
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

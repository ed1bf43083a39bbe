import { checkServerIdentity } from 'node:tls';
import { ExplainedError, shortMessage } from '../../base/text.ts';
import type { Entry } from '../../kubernetes/kubeconfig/document.ts';
import { addressOf, isLoopback } from '../../net/address.ts';
import type { Invocation } from '../invocation.ts';
import type { FoundServer } from './trust.ts';

/**
 * Warns if the certificate of an auth server does not name the host at which it was reached: a load balancer may lead to another cluster.
 * That is no error, because aliases and IP addresses look the same.
 *
 * @param hasToken whether the server will get a static token, which it could use elsewhere
 * @throws {Error} if the person does not want to send it
 */
export async function checkHost(
  { server, info: { certificate } }: FoundServer,
  hasToken: boolean,
  { warn, confirm }: Invocation,
): Promise<void> {
  const { host } = addressOf(new URL(server.url));
  if (certificate === undefined || isLoopback(host) || checkServerIdentity(host, certificate) === undefined) return;
  const names = Array.from(
    (certificate.subjectaltname ?? '').matchAll(/(?:DNS|IP Address):([^,]+)/g),
    ([, name]) => name,
  );
  warn(
    `the cluster ${server.id} answers at ${server.url}, but its certificate is for ${shortMessage(names.join(', ')) || 'no host name'}, not for ${host}; if you meant another cluster, check the load balancer and DNS`,
  );
  if (hasToken && (await confirm(`Send your token to ${server.id}?`)) === 'no')
    throw new ExplainedError('the token was not sent');
}

/**
 * Warns if kubectl will refuse the auth server as its gateway on loopback, as after `kubectl port-forward`. For other hosts,
 * {@link checkHost} has warned.
 */
export function checkGateway(
  { server, info: { certificate } }: FoundServer,
  entries: readonly Entry[],
  { warn }: Invocation,
): void {
  const url = new URL(server.url);
  const { host } = addressOf(url);
  if (certificate === undefined || !isLoopback(host) || checkServerIdentity(host, certificate) === undefined) return;
  if (!entries.some(({ proxy }) => proxy !== undefined && new URL(proxy).host === url.host)) return;
  warn(
    `kubectl will refuse ${url.origin} as its gateway, because the certificate of ${server.id} is not for ${host}; log in at the address of a reachable cluster`,
  );
}

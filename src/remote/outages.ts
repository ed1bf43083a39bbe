import { setTimeout as delay } from 'node:timers/promises';
import type * as z from 'zod';
import { err, ok } from '../base/result.ts';
import { OUTAGES_PATH } from '../memberlist/json/paths.ts';
import { OUTAGES } from '../memberlist/json/response-shapes.ts';
import { isPermanent, type Requested } from '../platform/net/json-client.ts';
import type { NodeAccess } from './node-access.ts';
import { type RequestOptions, requestJson } from './request.ts';

const HISTORY = { shape: OUTAGES, name: 'the outages' };
const TOO_MANY_REQUESTS = 429;
/** The wait before the only repetition of a request that has met a rate limit. */
const RETRY_MS = 1_000;
/**
 * The time limit through a login. After a failure, the request would otherwise wait for each of the login's other
 * servers, whose history does not match the caller's memberlist.
 */
const BY_LOGIN_MS = 2_000;

/**
 * Fetches the history of outages that belongs to a memberlist which the caller has just read from `node`. The result
 * is undefined if the address does not offer a history, like a proxy that hides the route.
 *
 * @param id limits the outages to one member
 */
export async function fetchOutages(
  node: NodeAccess,
  id?: string,
  options: RequestOptions = {},
): Requested<z.infer<typeof OUTAGES> | undefined> {
  const { cluster } = node;
  const path = id === undefined ? OUTAGES_PATH : `${OUTAGES_PATH}?id=${encodeURIComponent(id)}`;
  const limits = node.read === undefined ? options : { signal: AbortSignal.timeout(BY_LOGIN_MS) };
  const request = async () => requestJson(node, { method: 'GET', path }, HISTORY, limits);

  let response = await request();
  if (!response.ok && response.error.status === TOO_MANY_REQUESTS) {
    await delay(RETRY_MS);
    response = await request();
  }
  if (!response.ok) return isPermanent(response.error) ? ok(undefined) : response;
  // A login may have switched to another cluster, whose history would not match the caller's memberlist.
  if (node.cluster !== cluster) return err({ message: 'the cluster that sent the list has not returned them' });
  return ok(response.value.value);
}

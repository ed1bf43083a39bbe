import type { Answered } from '../../kubernetes/client.ts';
import type { JsonRequest } from '../../net/json-client.ts';
import { DIRECTIVES_PATH } from '../../policy/api.ts';
import { FEED_PATH } from '../../policy/feed.ts';

/** How an agent of ae4f214 responds, which lacks the route. It takes the directives of a retired key from anybody. */
const NO_SUCH_ROUTE: ReadonlySet<number | undefined> = new Set([403, 404, 405]);

/** Gives an agent directives that its auth server holds. They are no new submissions, so their key may be retired. */
export async function handToAgent(send: (request: JsonRequest) => Answered<unknown>, body: object): Answered<unknown> {
  const sent = await send({ method: 'PUT', path: FEED_PATH, body });
  return sent.ok || !NO_SUCH_ROUTE.has(sent.error.status)
    ? sent
    : send({ method: 'POST', path: DIRECTIVES_PATH, body });
}

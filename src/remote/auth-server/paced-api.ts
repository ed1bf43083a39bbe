import { setTimeout as delay } from 'node:timers/promises';
import type { Result } from '../../base/result.ts';
import type { User } from '../../login/credentials/user.ts';
import type { JsonAnswer, JsonProblem, JsonRequest } from '../../net/json-client.ts';
import { AuthApi, type AuthServerPlace } from './auth-api.ts';

/** For each tunnel a gateway asks its agent, which by default serves it 200 requests at once and 100 a second. */
const BURST = 120;
const INTERVAL_MS = 12.5;

/** The monotonic time from which the last tunnel may open. */
let lastTurn = Number.NEGATIVE_INFINITY;

/** Keeps all requests of this process that go through a gateway below its rate limit. Each opens a tunnel. */
export class PacedApi extends AuthApi {
  readonly #isTunnelled: boolean;
  readonly #ended: AbortSignal;

  constructor(place: AuthServerPlace, user: User, ended: AbortSignal) {
    super(place, user, ended);
    this.#isTunnelled = place.proxy !== undefined;
    this.#ended = ended;
  }

  override async send(request: JsonRequest): Promise<Result<JsonAnswer, JsonProblem>> {
    if (this.#isTunnelled) await tunnelTurn(this.#ended);
    return super.send(request);
  }
}

/** Waits until this process may open the next tunnel. */
export async function tunnelTurn(ended: AbortSignal): Promise<void> {
  const now = performance.now();
  lastTurn = Math.max(lastTurn + INTERVAL_MS, now - BURST * INTERVAL_MS);
  if (lastTurn > now) await delay(lastTurn - now, undefined, { signal: ended }).catch(() => undefined);
}

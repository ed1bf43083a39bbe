import * as z from 'zod';
import { short, shortMessage } from '../base/text.ts';
import { failureReason } from '../net/failure-reason.ts';
import type { HttpResponse } from '../net/http-client.ts';
import { jsonIn } from '../net/json-client.ts';

/** Why a request to a node failed. */
export interface RequestProblem {
  /**
   * - `unreachable`: no connection, no answer in time, or a broken connection.
   * - `refused`: a retry would get the same answer, because the request is invalid or the server is not a Muster node.
   * - `failed`: the node reports an error that may be temporary.
   */
  readonly kind: 'unreachable' | 'refused' | 'failed';
  /** One line, safe to print. */
  readonly message: string;
}

/** A longer body is no error of Muster, and is not parsed. */
const MAX_ERROR_BYTES = 64 * 1024;
const ERROR_BODY = z.object({ message: z.string(), code: z.string().optional() });

/** Error codes whose message is shown without the node's address and the HTTP status. */
const SELF_EXPLANATORY_CODES: ReadonlySet<string | undefined> = new Set([
  'NO_SUCH_MEMBER',
  'MEMBER_NOT_DEAD',
  'LEAVING',
]);

const UNAUTHENTICATED = 401;

/** Status codes below 500 for which a retry may succeed: request timeout and too many requests. */
const RETRYABLE_STATUSES: ReadonlySet<number> = new Set([408, 429]);

/**
 * Converts an unsuccessful HTTP response.
 *
 * @param place the node's address, for messages
 */
export function refusal({ status, statusText, body }: HttpResponse, place: string): RequestProblem {
  const said = errorIn(body);
  const kind = status < 500 && !RETRYABLE_STATUSES.has(status) ? 'refused' : 'failed';
  if (said !== undefined && (status === 400 || SELF_EXPLANATORY_CODES.has(said.code)))
    return { kind, message: said.message };
  const name = short(`${status} ${statusText}`.trimEnd());
  const advice = status === UNAUTHENTICATED ? ' Set MUSTER_TOKEN to a valid one.' : '';
  return { kind, message: `${place} answers ${name}${said === undefined ? '' : `: ${said.message}${advice}`}` };
}

/** The server answered successfully, but with unexpected content. */
export function unexpectedAnswer(place: string, wanted: string, why: string): RequestProblem {
  return { kind: 'refused', message: `${place} does not answer with ${wanted}: ${why}` };
}

/** There was no answer, or only a part of one. */
export function unreachable(place: string, error: unknown): RequestProblem {
  return { kind: 'unreachable', message: `${place} can not be reached: ${failureReason(error, place)}` };
}

/** The error in the body of a Muster response, safe to print. */
function errorIn(body: Buffer | undefined): z.infer<typeof ERROR_BODY> | undefined {
  if (body === undefined || body.length > MAX_ERROR_BYTES) return undefined;
  const said = ERROR_BODY.safeParse(jsonIn(body)).data;
  return said && { ...said, message: shortMessage(said.message) };
}

import type * as z from 'zod';
import { err, ok, type Result } from '../base/result.ts';
import { short } from '../base/text.ts';
import { type HttpResponse, sendRequest } from '../net/http-client.ts';
import { asJson, jsonIn } from '../net/json-client.ts';
import type { NodeAccess, RawAnswer } from './agent/node-access.ts';
import { type RequestProblem, refusal, unexpectedAnswer, unreachable } from './problem.ts';

/** Default timeout for the whole answer. */
const TIMEOUT_MS = 5_000;
/** Maximum size of an answer, enough for about 30,000 members. */
const MAX_ANSWER_BYTES = 16 * 1024 * 1024;

/** A request to a node's HTTP API. */
export interface NodeRequest {
  readonly method?: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** Relative to the node's address. */
  readonly path: string;
  readonly query?: URLSearchParams;
  /** Sent as JSON. */
  readonly body?: object;
}

export interface RequestOptions {
  /** For the whole answer, in milliseconds. Default: 5 s. */
  readonly timeout?: number;
  /** Cancels the request. */
  readonly signal?: AbortSignal;
}

/** Describes a valid answer. */
export interface Expected<Value> {
  readonly shape: z.ZodType<Value>;
  /** In words that continue "does not answer with": `a memberlist`. */
  readonly name: string;
  /** What the items of a list are called in messages: `member`. */
  readonly item?: string;
}

/** A valid answer. Its strings are untrusted. */
export interface Answer<Value> {
  readonly value: Value;
  /** The answer as received, including fields that this version does not know. */
  readonly raw: unknown;
  /** The node's clock when it answered, in milliseconds since 1970, or the local clock if the answer has no `Date` header. */
  readonly asOf: number;
  /** The node's own warning about the answer, safe to print. */
  readonly warning: string | undefined;
}

/**
 * Sends a request and parses the JSON answer. Never throws, and never takes longer than the timeout. Redirects are not followed.
 *
 * @returns the validated answer, or why there is none
 */
export async function requestJson<Value>(
  node: NodeAccess,
  request: NodeRequest,
  expected: Expected<Value>,
  options: RequestOptions = {},
): Promise<Result<Answer<Value>, RequestProblem>> {
  const { path, query } = request;
  const answer = await (node.read?.(query?.size ? `${path}?${query.toString()}` : path, options.signal) ??
    receiveJson(node, request, expected.name, options));
  if (!answer.ok) return answer;
  const { raw, asOf, warning } = answer.value;
  const checked = expected.shape.safeParse(raw);
  if (checked.success) return ok({ value: checked.data, raw, asOf, warning: warningIn(warning) });
  return err(unexpectedAnswer(placeOf(node), expected.name, firstIssue(checked.error, expected.item)));
}

/** @param name of what is expected */
async function receiveJson(
  node: NodeAccess,
  request: NodeRequest,
  name: string,
  options: RequestOptions,
): Promise<Result<RawAnswer, RequestProblem>> {
  const sent = await send(node, request, options);
  if (!sent.ok) return sent;
  const { body, headers } = sent.value;
  const place = placeOf(node);
  if (body === undefined) return err(unexpectedAnswer(place, name, `more than ${MAX_ANSWER_BYTES / 1024 ** 2} MiB`));
  const raw = jsonIn(body);
  if (raw === undefined) return err(unexpectedAnswer(place, name, 'not JSON'));
  const date = Date.parse(headers.date ?? '');
  return ok({ raw, asOf: Number.isNaN(date) ? Date.now() : date, warning: headers.warning });
}

/** The address of a node, for messages. */
export function placeOf({ url }: NodeAccess): string {
  return short(url.href.replace(/\/$/, ''));
}

/** The URL of a request. A path in the node's address is prepended. */
function targetOf({ url: base }: NodeAccess, { path, query }: NodeRequest): URL {
  const url = new URL(base);
  url.pathname = base.pathname.replace(/\/+$/, '') + path;
  if (query !== undefined) url.search = query.toString();
  return url;
}

/** The `Authorization` header, if there is a token. */
function credentials({ token }: NodeAccess): Readonly<Record<string, string>> {
  return token === undefined ? {} : { authorization: `Bearer ${token}` };
}

/** Like {@link requestJson}, without parsing the answer. */
export async function send(
  node: NodeAccess,
  request: NodeRequest,
  { timeout = TIMEOUT_MS, signal }: RequestOptions = {},
): Promise<Result<HttpResponse, RequestProblem>> {
  const place = placeOf(node);
  const content = asJson(request.body, { 'accept-encoding': 'gzip', ...credentials(node) });
  const limits = { maxBytes: MAX_ANSWER_BYTES, timeoutMs: timeout, signal };
  try {
    const response = await sendRequest(targetOf(node, request), { method: request.method, ...content, ...limits });
    return response.status >= 200 && response.status < 300 ? ok(response) : err(refusal(response, place));
  } catch (error) {
    return err(unreachable(place, error));
  }
}

/** The text of a header such as `Warning: 299 - "text"`. */
function warningIn(header = ''): string | undefined {
  const text = /^299 \S+ "([^"]+)"/.exec(header)?.[1];
  return text === undefined ? undefined : short(text);
}

/** The first validation error with its path: `member 2: state.labels: …`. */
function firstIssue({ issues }: z.ZodError, item: string | undefined): string {
  const { path = [], message = '' } = issues[0] ?? {};
  const [index, ...field] = path;
  const where =
    item === undefined || index === undefined ? [path.join('.')] : [`${item} ${Number(index) + 1}`, field.join('.')];
  return short([...where, message].filter((part) => part !== '').join(': '));
}

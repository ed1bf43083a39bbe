import type { ErrorBody } from '../../http/middleware/errors.ts';
import { EVENT_STREAM, isOfEventSource, unavailableEvents } from '../../http/middleware/reconnection.ts';
import type { Reports } from './messages.ts';

const PHRASES = { 200: 'OK', 404: 'Not Found', 503: 'Service Unavailable' } as const;

export interface PlainRequest {
  readonly path: string;
  /** The query, with its question mark. */
  readonly query: string;
  /** The `Accept` header. It is read only for a watch. */
  readonly accept: string | undefined;
  /** Whether the client is on loopback. */
  readonly isLocal: boolean;
}

export interface PlainResponse {
  readonly status: keyof typeof PHRASES;
  readonly contentType: string;
  readonly text: string;
}

/** What the supervisor knows of its agent. */
export interface AgentView {
  report<Name extends keyof Reports>(name: Name): Promise<Reports[Name] | undefined>;
  /** Why the agent gives no reports, as a part of a sentence. */
  readonly cause: string;
  /** Whether the startup probe still has to wait for the agent. */
  readonly isAwaited: boolean;
}

/** The response on the HTTP port while the agent does not hold it. */
export async function respondForAgent(request: PlainRequest, agent: AgentView): Promise<PlainResponse> {
  if (isOfEventSource(request.path + request.query, request.accept)) {
    return { status: 200, contentType: EVENT_STREAM, text: unavailableEvents() };
  }
  return (await probe(request, agent)) ?? unavailable(request, agent);
}

/** The response on the port of the metrics. */
export async function respondToMonitor(request: PlainRequest, agent: AgentView): Promise<PlainResponse> {
  if (request.path !== '/metrics') {
    return (await probe(request, agent)) ?? failure(404, 'NOT_FOUND', 'This port has only the probes and /metrics.');
  }
  const metrics = await agent.report('metrics');
  return metrics === undefined ? unavailable(request, agent) : { status: 200, ...metrics };
}

export function serialised({ status, contentType, text }: PlainResponse, hasBody: boolean): string {
  return [
    `HTTP/1.1 ${status} ${PHRASES[status]}`,
    `Content-Type: ${contentType}`,
    `Content-Length: ${Buffer.byteLength(text)}`,
    'Cache-Control: no-store',
    'X-Content-Type-Options: nosniff',
    // The supervisor does not know the allowed origins, and a browser gives up a stream that it may not read. This one
    // is the same for everybody.
    ...(contentType === EVENT_STREAM ? ['Access-Control-Allow-Origin: *'] : []),
    'Connection: close',
    '',
    hasBody ? text : '',
  ].join('\r\n');
}

async function probe(request: PlainRequest, agent: AgentView): Promise<PlainResponse | undefined> {
  const { path } = request;
  if (path === '/livez' || path === '/healthz') return json(200, { status: 'ok' });
  if (path !== '/readyz' && path !== '/readyz/linked') return undefined;
  const report = await agent.report('probes');
  if (report?.readiness.status === 'ready') {
    const isPending = path === '/readyz/linked' && !report.isLinked;
    return isPending ? json(503, { status: 'not_ready', reason: 'link_pending' }) : json(200, report.readiness);
  }
  if (path === '/readyz/linked' || agent.isAwaited) {
    return json(503, report?.readiness ?? { status: 'not_ready', reason: 'not_listening' });
  }
  const warning = report === undefined ? sentence(request, agent) : 'The agent is not ready.';
  return json(200, { status: 'ready', warnings: [warning] });
}

function unavailable(request: PlainRequest, agent: AgentView): PlainResponse {
  return failure(503, 'AGENT_UNAVAILABLE', sentence(request, agent));
}

/**
 * Returns the message that the agent is unavailable. Only clients on loopback get the cause, because the supervisor
 * cannot authenticate anybody.
 */
function sentence({ isLocal }: PlainRequest, { cause }: AgentView): string {
  return `The agent is unavailable: ${isLocal ? cause : 'its log has the cause'}`;
}

function failure(statusCode: 404 | 503, code: ErrorBody['code'], message: string): PlainResponse {
  const body: ErrorBody = { statusCode, error: PHRASES[statusCode], message, requestId: 'supervisor', code };
  return json(statusCode, body);
}

function json(status: PlainResponse['status'], body: object): PlainResponse {
  return { status, contentType: 'application/json; charset=utf-8', text: JSON.stringify(body) };
}

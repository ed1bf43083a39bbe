import { posix } from 'node:path';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { MEMBERLIST_PATH, SERVICES_PATH } from '../../memberlist/json/paths.ts';
import { HttpError, MAX_URL_CHARACTERS } from './errors.ts';

/** Replaces a URL that cannot be decoded. No route has this path. */
const UNROUTABLE = '/undecodable';

/**
 * Returns the URL to give to the router, with a placeholder for a URL that cannot be decoded. The router would refuse
 * such a URL before any hook runs. With the placeholder, {@link checkTarget} refuses it like every other invalid URL.
 */
export function routable(url: string): string {
  if (!url.includes('%')) return url;
  try {
    decodeURIComponent(url);
    return url;
  } catch {
    return UNROUTABLE;
  }
}

interface KnownPath {
  readonly matches: RegExp;
  readonly methods: Set<string>;
}

/** Refuses requests without a matching route before their bodies are read. */
export function registerRouting(app: FastifyInstance, basePath: string): void {
  const paths = new Map<string, KnownPath>();
  // A server may ignore an unknown `Expect` value (RFC 9110, section 10.1.1). Node.js would answer 417.
  app.server.on('checkExpectation', (request, response) => app.server.emit('request', request, response));
  app.addHook('onRoute', ({ url, method }) => {
    // Skip the wildcard route with which the CORS plugin serves all preflights, because it would make every path look
    // known.
    if (url === '*') return;
    const known = paths.getOrInsertComputed(url, () => ({ matches: patternOf(url), methods: new Set() }));
    for (const one of [method].flat()) known.methods.add(one);
  });
  app.after(() => {
    app.addHook('onRequest', (request, _reply, done) => {
      checkTarget(request);
      if (request.is404) throw noRouteError(request, paths, basePath);
      done();
    });
  });
}

/** Matches the paths that the router gives to a route. The URL of a route may contain `:name` and end with `*`. */
function patternOf(url: string): RegExp {
  const pattern = url
    .replaceAll(/[.+?^${}()|[\]\\]/g, '\\$&')
    .replaceAll(/:[^/]+/g, '[^/]+')
    .replace(/\*$/, '.*');
  return new RegExp(`^${pattern}$`);
}

/** Whether an entry of `rawHeaders`, in which names and values alternate, is the name `Host`. */
function isHostField(text: string, index: number): boolean {
  return index % 2 === 0 && text.length === 4 && text.toLowerCase() === 'host';
}

function checkTarget(request: FastifyRequest): void {
  if (request.headers.host === undefined && request.raw.httpVersion !== '1.0') {
    throw new HttpError('BAD_REQUEST', 'The request has no Host header.');
  }
  // Node.js uses the first `Host`, but a proxy may have used another one (RFC 9112, section 3.2).
  if (request.raw.rawHeaders.filter(isHostField).length > 1) {
    throw new HttpError('BAD_REQUEST', 'The request has more than one Host header.');
  }
  if (request.originalUrl.length > MAX_URL_CHARACTERS) {
    throw new HttpError('URL_TOO_LONG', `The URL is longer than ${MAX_URL_CHARACTERS} characters.`);
  }
  if (routable(request.originalUrl) !== request.originalUrl) {
    throw new HttpError('BAD_URL', 'The URL is not valid percent-encoded UTF-8.');
  }
}

function noRouteError(request: FastifyRequest, paths: ReadonlyMap<string, KnownPath>, basePath: string): HttpError {
  const [path = ''] = request.url.split('?', 1);
  const allowed = new Set<string>();
  for (const { matches, methods } of paths.values()) {
    if (!matches.test(path)) continue;
    for (const method of methods) allowed.add(method);
  }
  // The manual calls these two routes by their last segment alone, so suggest the full path if the request ends in that
  // segment.
  const meant = [SERVICES_PATH, MEMBERLIST_PATH].find(
    (known) => paths.has(known) && posix.basename(known) === posix.basename(path),
  );
  const hint = meant === undefined ? '' : ` Did you mean ${basePath}${meant}?`;
  if (allowed.size === 0) return new HttpError('NOT_FOUND', `There is nothing at this path.${hint}`);
  const allow = [...allowed].toSorted().join(', ');
  return new HttpError('METHOD_NOT_ALLOWED', `Only ${allow} can be used here.`, { allow });
}

/**
 * Removes the base path from the URL of a request. The router, and everything that depends on the route, then sees the
 * same request with and without it.
 *
 * @param url a URL whose percent-encoding is valid
 * @param basePath without a slash at its end; empty for none
 */
export function withoutBasePath(url: string, basePath: string): string {
  const [path = ''] = url.split('?', 1);
  const beginning = path.split('/', basePath.split('/').length).join('/');
  if (decodeURIComponent(beginning) !== basePath) return url;
  const rest = url.slice(beginning.length);
  return rest.startsWith('/') ? rest : `/${rest}`;
}

import type { MemberlistOptions } from './agent-lists.ts';
import { ClusterError, errorOf } from './error.ts';
import type { Member } from './member.ts';
import type { MemberFilter } from './member-filter.ts';
import { listMembers, watchMemberlist } from './memberlist.ts';
import { pause } from './pause.ts';
import { type WatchEvent, watchList } from './watch.ts';

/**
 * The default timeout of a request. It is longer than an auth server waits for an API server, because the auth server's
 * response says what is wrong.
 */
const TIMEOUT_MS = 120_000;

/**
 * The most requests that `signIn` sends while it waits for the user's account, which is usually ready in less than a
 * second.
 */
const MAX_SIGN_IN_TRIES = 30;

export interface ClientOptions {
  /**
   * The URL of any sign-in server of the mesh. To read only the memberlist, the URL of an agent is enough. In a
   * browser, the default is the server of the page.
   */
  readonly server?: string | URL;
  /**
   * The bearer token for that server, such as an agent's read token. Requests to a cluster never carry it. If it is a
   * function, it is called for each request to the server.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /**
   * The client calls this function when a response has the header `X-Reload: reload`, which means that the server has a
   * new version of the application.
   */
  readonly onReload?: () => void;
}

/** The options of `fetch`, and the cluster to send the request to. */
export interface FetchOptions extends RequestInit {
  /**
   * The id of the cluster whose API server gets the request. If it is absent, the request goes to the client's own
   * server, for example to read its memberlist.
   */
  readonly cluster?: string;
}

export interface RequestOptions extends FetchOptions {
  /** The time in milliseconds until the request fails with status 408. The default is 120,000. */
  readonly timeout?: number;
  /** Whether the client deletes its token for the cluster after a 401. The default is true. */
  readonly autoLogoutOnAuthError?: boolean;
}

/** The parameters of a query. Undefined values are left out. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** The user's identity and access in a cluster after signing in. */
export interface SignIn {
  readonly username: string;
  /** The name of the user's ClusterRole. */
  readonly role: string;
  /** The namespaces in which the role applies. If this field is absent, the role applies in the whole cluster. */
  readonly namespaces?: readonly string[];
  /** When the session ends, in ISO 8601. */
  readonly until: string;
}

/**
 * A client that reads the memberlist, and sends requests to the API servers of all clusters. Each method rejects with a
 * {@link ClusterError} if the response is an error or does not arrive. The methods do not use `this`, so you can
 * destructure them.
 */
export interface Client {
  /**
   * Resolves with the members that match the filter, sorted by id. It rejects with status 503 while the agent's list
   * may lack members.
   */
  readonly members: (filter?: MemberFilter, options?: MemberlistOptions) => Promise<Member[]>;
  /**
   * Yields all members that match, at the start and after each change, and never a list that may lack members. It
   * survives lost connections, and ends with an error if the server refuses the request or `signal` is aborted.
   */
  readonly watchMembers: (
    filter?: MemberFilter,
    options?: MemberlistOptions,
  ) => AsyncGenerator<Member[], never, undefined>;
  /**
   * Sends a request to a cluster, like `fetch`. It has no timeout, and does not delete the cluster's token after a 401.
   */
  readonly clusterFetch: (path: string, options?: FetchOptions) => Promise<Response>;
  /**
   * Sends a request and parses the JSON of the response. With `isJSON: false`, it resolves with the response itself.
   */
  readonly clusterRequest: {
    (path: string, options: RequestOptions & { readonly isJSON: false }, query?: Query): Promise<Response>;
    <T = unknown>(path: string, options?: RequestOptions & { readonly isJSON?: true }, query?: Query): Promise<T>;
  };
  readonly get: <T = unknown>(path: string, options?: RequestOptions, query?: Query) => Promise<T>;
  readonly post: <T = unknown>(path: string, json: unknown, options?: RequestOptions, query?: Query) => Promise<T>;
  readonly put: <T = unknown>(path: string, json: unknown, options?: RequestOptions, query?: Query) => Promise<T>;
  /** Sends a JSON Merge Patch (RFC 7396). For another kind of patch, set the header `content-type`. */
  readonly patch: <T = unknown>(path: string, json: unknown, options?: RequestOptions, query?: Query) => Promise<T>;
  readonly remove: <T = unknown>(path: string, options?: RequestOptions, query?: Query) => Promise<T>;
  /**
   * Yields all objects of a list, and then every change. It survives lost connections, and ends with an error if the
   * API server refuses the request or `signal` is aborted.
   */
  readonly watch: <T = unknown>(
    path: string,
    options?: RequestOptions,
    query?: Query,
  ) => AsyncGenerator<WatchEvent<T>, never, undefined>;
  /**
   * Signs the browser's user in to a cluster, and resolves when the cluster is ready for requests. An existing session
   * continues. This works only in a page that the sign-in server serves, because that server sets a cookie.
   */
  readonly signIn: (cluster: string, options?: Pick<RequestOptions, 'signal'>) => Promise<SignIn>;
  /**
   * Sets the token for a cluster, or deletes it if `token` is null. In a page that the sign-in server serves, the
   * server keeps the token in a cookie that no script can read. Elsewhere the client keeps it in memory.
   */
  readonly setToken: (cluster: string, token: string | null) => Promise<void>;
  /** Deletes the token of a cluster. Other clusters are not affected. */
  readonly logout: (cluster: string) => Promise<void>;
}

/** Creates a client. */
export function createClient({ server, token: serverToken, onReload }: ClientOptions = {}): Client {
  const { location } = globalThis as { readonly location?: { readonly href: string; readonly origin: string } };
  if (server === undefined && location === undefined) {
    throw new TypeError('createClient needs the URL of a sign-in server or an agent: createClient({ server })');
  }
  if (location === undefined && !/^\s*https?:/i.test(String(server))) {
    throw new TypeError('createClient needs a server that begins with http:// or https://');
  }
  const { origin, pathname } = new URL(server ?? '/', location?.href);
  const root = origin + pathname.replace(/\/$/, '');
  const hasCookies = origin === location?.origin;

  /**
   * The session of each cluster. Each sign-in and logout makes a new object, by which a request sees that the session
   * has changed since it began.
   */
  const sessions = new Map<string | undefined, { readonly token: string | null }>();

  async function tokenOfServer(): Promise<string | null> {
    const token = (typeof serverToken === 'function' ? await serverToken() : serverToken)?.trim();
    // An empty token, as from an empty variable, means no token. The commands treat it the same way.
    if (token === undefined || token === '') return null;
    // The token is checked here, because the error of `Headers` would quote it.
    if (!/^[!-~]+$/.test(token)) throw new TypeError('The token must be one word of ASCII characters.');
    return token;
  }

  const clusterFetch: Client['clusterFetch'] = async (path, { cluster, ...init } = {}) => {
    const request = new Request(urlOf(root, cluster, path), init);
    const token = cluster === undefined ? await tokenOfServer() : (sessions.get(cluster)?.token ?? null);
    if (token !== null && !request.headers.has('authorization')) {
      request.headers.set('authorization', `Bearer ${token}`);
    }
    let response: Response;
    try {
      // Node.js can garbage-collect the link from a signal to a Request, so fetch gets the signal itself. Passing any
      // option resets the referrer, so that is passed again too.
      const { referrer, referrerPolicy } = request;
      response = await fetch(request, { signal: init.signal ?? null, referrer, referrerPolicy });
    } catch (cause) {
      if (init.signal?.aborted === true) throw cause;
      throw new ClusterError(`${root} cannot be reached.`, { status: 502, cluster, cause });
    }
    if (response.headers.get('x-reload')?.includes('reload') === true) onReload?.();
    if (!response.ok) throw await errorOf(response, cluster);
    return response;
  };

  async function request(
    path: string,
    options: RequestOptions & { readonly isJSON?: boolean } = {},
    query: Query = {},
  ) {
    const { timeout = TIMEOUT_MS, isJSON = true, autoLogoutOnAuthError = true, ...init } = options;
    const { cluster, signal } = init;
    const session = sessions.get(cluster);
    const tooLate = new AbortController();
    const timer = setTimeout(() => tooLate.abort(), timeout);
    try {
      const signals = [tooLate.signal, ...(signal ? [signal] : [])];
      const response = await clusterFetch(withQuery(path, query), { ...init, signal: AbortSignal.any(signals) });
      return isJSON ? await jsonOf(response, cluster) : response;
    } catch (error) {
      signal?.throwIfAborted();
      if (tooLate.signal.aborted) {
        throw new ClusterError(`No answer after ${timeout} ms.`, { status: 408, cluster, cause: error });
      }
      const isRefused = error instanceof ClusterError && error.status === 401;
      // Another request may have led to a new sign-in meanwhile.
      if (isRefused && autoLogoutOnAuthError && cluster !== undefined && session === sessions.get(cluster)) {
        await logout(cluster).catch(() => undefined);
      }
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }
  const clusterRequest = request as Client['clusterRequest'];

  const without =
    (method: string) =>
    async <T>(path: string, options?: RequestOptions, query?: Query) =>
      clusterRequest<T>(path, { ...options, method }, query);

  const withBody =
    (method: string, type: string) =>
    async <T>(path: string, json: unknown, options?: RequestOptions, query?: Query) => {
      const headers = new Headers(options?.headers);
      if (!headers.has('content-type')) headers.set('content-type', type);
      return clusterRequest<T>(path, { ...options, method, headers, body: JSON.stringify(json) }, query);
    };
  const post = withBody('POST', 'application/json');

  const setToken: Client['setToken'] = async (cluster, token) => {
    sessions.set(cluster, { token: hasCookies ? null : token });
    if (hasCookies) await post('/set-token', { token }, { cluster, autoLogoutOnAuthError: false });
  };
  const logout: Client['logout'] = async (cluster) => setToken(cluster, null);

  const signIn: Client['signIn'] = async (cluster, { signal = null } = {}) => {
    if (!hasCookies) throw new TypeError('Only a page of the sign-in server can sign in. Elsewhere use setToken.');
    sessions.set(cluster, { token: null });
    for (let tries = 0; tries < MAX_SIGN_IN_TRIES; tries += 1) {
      const options = { cluster, signal, method: 'POST', isJSON: false, autoLogoutOnAuthError: false } as const;
      const response = await clusterRequest('/sign-in', options);
      if (response.status !== 202) return jsonOf<SignIn>(response, cluster);
      await pause(Number(response.headers.get('retry-after') ?? 1) * 1_000, signal);
    }
    throw new ClusterError('The account is not ready.', { status: 408, cluster });
  };

  return {
    members: async (filter = {}, options = {}) => listMembers(clusterFetch, filter, options),
    watchMembers: (filter = {}, options = {}) => watchMemberlist(clusterFetch, filter, options),
    clusterFetch,
    clusterRequest,
    get: without('GET'),
    post,
    put: withBody('PUT', 'application/json'),
    patch: withBody('PATCH', 'application/merge-patch+json'),
    remove: without('DELETE'),
    watch: <T>(path: string, options: RequestOptions = {}, query: Query = {}) =>
      watchList<T>({
        cluster: options.cluster,
        signal: options.signal,
        list: async () => clusterRequest(path, options, query),
        changes: async (resourceVersion) =>
          clusterRequest(
            path,
            { ...options, isJSON: false },
            { ...query, limit: undefined, watch: true, allowWatchBookmarks: true, resourceVersion },
          ),
      }),
    signIn,
    setToken,
    logout,
  };
}

/**
 * Returns the URL of a path in a cluster's API, or on the client's own server if `cluster` is undefined.
 *
 * @throws {TypeError} if a segment such as `..`, which may come from the name of an object, leads to another cluster
 */
function urlOf(root: string, cluster: string | undefined, path: string): URL {
  const base = cluster === undefined ? `${root}/` : `${root}/clusters/${encodeURIComponent(cluster)}/`;
  const url = new URL(base + path.replace(/^\//, ''));
  if (!url.href.startsWith(base)) throw new TypeError(`${JSON.stringify(path)} is no path of ${cluster ?? root}.`);
  return url;
}

function withQuery(path: string, query: Query): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) parameters.append(name, String(value));
  const text = parameters.toString();
  return text === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${text}`;
}

async function jsonOf<T>(response: Response, cluster: string | undefined): Promise<T> {
  try {
    return (await response.json()) as T;
  } catch (cause) {
    throw new ClusterError('The answer is cut off, or is no JSON.', { status: 502, cluster, cause });
  }
}

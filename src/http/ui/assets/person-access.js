// Asks the auth server which access the user has in a cluster. The responses stay in this page.

/** The most requests in progress at once. Browsers open six connections to a server, and the live updates need two. */
const AT_ONCE = 3;
/** The timeout of a request. It is longer than the auth server waits for a cluster. */
const TIMEOUT_MS = 15_000;

/**
 * src/sign-in/gateway/proxy/access.ts describes this response.
 *
 * @typedef {{ role?: string, namespaces?: string[] }} Grant
 * @typedef {object} Access
 * @property {'GRANTED' | 'NONE' | 'UNKNOWN'} status
 * @property {Grant[]} grants
 * @property {(Grant & { message: string })[]} [refused]
 * @property {boolean} [impersonates]
 * @property {boolean} [hasSession]
 * @property {string} [message]
 */

/** @type {(() => void)[]} */
const waiting = [];
let running = 0;

/**
 * @param {string} server the base path
 * @param {string} cluster
 * @param {() => boolean} isWanted called just before the request is sent, because the row may have scrolled out of view
 *   while it was queued
 * @returns {Promise<Access | undefined>} never rejects
 */
export async function accessTo(server, cluster, isWanted) {
  if (running < AT_ONCE) running += 1;
  else await new Promise((resolve) => waiting.push(() => resolve(undefined)));
  const access = isWanted() ? await request(`${server}/clusters/${encodeURIComponent(cluster)}/access`) : undefined;
  const next = waiting.shift();
  if (next === undefined) running -= 1;
  else next();
  return access;
}

/**
 * @param {string} url
 * @returns {Promise<Access>}
 */
async function request(url) {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const body = await response.json();
    return response.ok ? body : { status: 'UNKNOWN', grants: [], message: String(body.message) };
  } catch {
    return { status: 'UNKNOWN', grants: [], message: 'The sign-in server does not respond.' };
  }
}

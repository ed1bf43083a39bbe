import { addCopyButtons } from './copy.js';
import { patch } from './patch.js';

/** Shortest time between two requests, so that many events cause only one. */
const REST_MS = 400;
const TIMEOUT_MS = 15_000;
/**
 * How long the page sends no other requests after it has started a reload. Behind oauth2-proxy, each request would
 * begin a new login that replaces the login of the reload.
 */
export const RELOAD_MS = 15_000;
/**
 * A response that stays the same for this long must come from a cache, because the server renders its page anew every
 * second.
 */
const CACHED_MS = 3_000;
/** The most changes that a screen reader announces individually. Further changes are only counted. */
const MAX_SPOKEN = 3;

/**
 * The result of a refresh. With `done` the page is current, and a message, if any, describes an invalid query. With the
 * other kinds, the message says why the page is not current.
 *
 * @typedef {{ kind: 'done' | 'stale' | 'reload', message?: string }} Outcome
 */

/** Identifies the response that the page currently shows. `stamp` is empty until the first refresh. */
let shown = { url: location.href, stamp: '', at: 0 };

/**
 * Creates the function that requests the current page from the server and updates the live parts. Calls during a
 * refresh cause one more refresh after it.
 *
 * @param {(outcome: Outcome) => void} told
 * @returns {(asked: { byPerson: boolean }) => void}
 */
export function createRefresh(told) {
  let running = false;
  /** @type {{ byPerson: boolean } | undefined} */
  let waiting;

  /** @param {boolean} byPerson */
  async function run(byPerson) {
    running = true;
    const outcome = await look(location.href, byPerson);
    told(outcome);
    const restMs = outcome.kind === 'reload' ? RELOAD_MS : REST_MS;
    setTimeout(() => {
      running = false;
      const next = waiting;
      waiting = undefined;
      if (next !== undefined) void run(next.byPerson);
    }, restMs);
  }

  return ({ byPerson }) => {
    if (running) waiting = { byPerson: byPerson || waiting?.byPerson === true };
    else void run(byPerson);
  };
}

/**
 * @param {string} url
 * @param {boolean} byPerson
 * @returns {Promise<Outcome>}
 */
async function look(url, byPerson) {
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const answer = await fetch(url, {
      headers: { accept: 'text/html' },
      redirect: 'manual',
      cache: 'no-cache',
      signal,
    });
    const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html');
    // Each page that updates itself ends with the element `spoken`. A response without it is a proxy's own page, or was
    // cut off.
    if (fresh.getElementById('spoken') === null) return await failure(answer, fresh, url);
    if (styleOf(fresh) !== styleOf(document)) return reload('Another version of Muster has responded.');
    const problem = fresh.getElementById('find-problem')?.textContent ?? '';
    if (problem !== '' && url !== shown.url) return await withLastQuery(problem);
    // The page of a member that was not listed when the page was loaded has no place for the member's details.
    if (fresh.getElementById('details') && !document.getElementById('details')) return reload('The cluster is back.');
    const stamp = `${answer.headers.get('x-request-id')} ${fresh.getElementById('pulse-text')?.textContent} ${url}`;
    if (stamp !== shown.stamp) shown = { url, stamp, at: performance.now() };
    if (performance.now() - shown.at > CACHED_MS) return { kind: 'stale', message: 'A proxy sends a cached copy.' };
    take(fresh, byPerson);
    return { kind: 'done', message: problem };
  } catch {
    return { kind: 'stale', message: 'Its server does not respond.' };
  }
}

/** @type {(answer: Response, fresh: Document, url: string) => Promise<Outcome>} */
async function failure({ status, type }, fresh, url) {
  // Reload only if the user must log in. For other failures, a reload would replace this page with a proxy's error
  // page, which never tries again.
  const isLogin = [200, 403].includes(status) && !fresh.getElementById('pulse') && fresh.forms.length > 0;
  if (type === 'opaqueredirect' || status === 401 || isLogin) return reload('You may have to log in again.');
  const message = fresh.getElementById('problem')?.textContent ?? `A proxy sends status ${status} without the page.`;
  return status === 400 && url !== shown.url ? withLastQuery(message) : { kind: 'stale', message };
}

/**
 * Refreshes the list for the query that it shows, while the form has an invalid one.
 *
 * @type {(problem: string) => Promise<Outcome>}
 */
async function withLastQuery(problem) {
  const outcome = await look(shown.url, false);
  return outcome.kind === 'done' ? { kind: 'done', message: problem } : outcome;
}

/** @type {(message: string) => Outcome} */
function reload(message) {
  // A page that has never refreshed waits before it reloads. Otherwise it would reload in a tight loop behind a proxy
  // that lets it load but never refresh.
  return { kind: shown.stamp !== '' || performance.now() > RELOAD_MS ? 'reload' : 'stale', message };
}

/**
 * @param {Document} fresh
 * @param {boolean} byPerson
 */
function take(fresh, byPerson) {
  addCopyButtons(fresh);
  const before = new Set(keysOfChanges());
  const focused = document.activeElement;
  for (const part of document.querySelectorAll('[data-live]')) {
    const wanted = fresh.getElementById(part.id);
    if (wanted !== null) patch(part, wanted, !byPerson);
  }
  // Restore the focus, which an element loses when it is moved.
  if (focused instanceof HTMLElement && focused.isConnected) focused.focus({ preventScroll: true });
  document.title = fresh.title;
  const clock = document.getElementById('pulse-text');
  const time = fresh.getElementById('pulse-text');
  if (clock !== null && time !== null) patch(clock, time, false);
  speak(byPerson ? narrowed() : newChanges(before));
}

/** @param {Document} page */
function styleOf(page) {
  return page.querySelector('link[rel=stylesheet]')?.getAttribute('href');
}

function keysOfChanges() {
  return [...document.querySelectorAll('.changes [data-key]')].map((line) => line.getAttribute('data-key'));
}

/** @param {Set<string | null>} before */
function newChanges(before) {
  const lines = [...document.querySelectorAll('.changes [data-key]')].filter(
    (line) => !before.has(line.getAttribute('data-key')),
  );
  const texts = lines.slice(0, MAX_SPOKEN).map((line) => line.querySelector('.told')?.textContent ?? '');
  return lines.length > MAX_SPOKEN
    ? `${texts.join('. ')}. And ${lines.length - MAX_SPOKEN} more changes.`
    : texts.join('. ');
}

function narrowed() {
  return document.querySelector('.shown')?.textContent ?? '';
}

/** @param {string} text */
function speak(text) {
  const spoken = document.getElementById('spoken');
  if (spoken !== null && text !== '') spoken.textContent = text;
}

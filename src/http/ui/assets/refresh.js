import { addCopyButtons } from './copy.js';
import { patch } from './patch.js';

/** Shortest time between two requests, so that many events cause only one. */
const REST_MS = 400;
/** Changes that a screen reader announces; of further ones it announces the number. */
const MAX_SPOKEN = 3;

/**
 * The result of a refresh. `problem` is the server's message about an invalid query; `away` means that the node did not answer, or failed.
 *
 * @typedef {{ kind: 'done' } | { kind: 'problem', message: string } | { kind: 'away' }} Outcome
 */

/**
 * Creates the function that requests the current page from the server and updates the live parts. Calls during a refresh cause one more
 * refresh after it.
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
    told(await look(byPerson));
    setTimeout(() => {
      running = false;
      const next = waiting;
      waiting = undefined;
      if (next !== undefined) void run(next.byPerson);
    }, REST_MS);
  }

  return ({ byPerson }) => {
    if (running) waiting = { byPerson: byPerson || waiting?.byPerson === true };
    else void run(byPerson);
  };
}

/**
 * @param {boolean} byPerson
 * @returns {Promise<Outcome>}
 */
async function look(byPerson) {
  try {
    const answer = await fetch(location.href, { headers: { accept: 'text/html' } });
    const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html');
    if (answer.ok) {
      take(fresh, byPerson);
      return { kind: 'done' };
    }
    // The session has expired: the reloaded page shows the login.
    if (answer.status === 401) location.reload();
    const message =
      fresh.getElementById('problem')?.textContent ?? `The server responded with status ${answer.status}.`;
    return answer.status < 500 ? { kind: 'problem', message } : { kind: 'away' };
  } catch {
    return { kind: 'away' };
  }
}

/**
 * @param {Document} fresh
 * @param {boolean} byPerson
 */
function take(fresh, byPerson) {
  if (styleOf(fresh) !== styleOf(document)) {
    // Another version of Muster has answered, so the whole page must be replaced.
    location.reload();
    return;
  }
  addCopyButtons(fresh);
  const before = new Set(keysOfChanges());
  const focused = document.activeElement;
  for (const part of document.querySelectorAll('[data-live]')) {
    const wanted = fresh.getElementById(part.id);
    if (wanted !== null) patch(part, wanted, !byPerson);
  }
  // An element that has moved loses its focus.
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

import { addCopyButtons, followCopyButtons } from './copy.js';
import { followForm, showProblem } from './find.js';
import { followGridKeys } from './grid.js';
import { createRefresh, RELOAD_MS } from './refresh.js';
import { markStale } from './stale.js';
import { followStream } from './stream.js';

// Keeps the page current. When the node reports a change, this script requests the page again and updates what differs.
// The page is complete without scripts too.

const everySeconds = Number(document.querySelector('main')?.dataset['refresh']);
const PULSES = { live: 'Live.', polling: `Updates every ${everySeconds} s.`, lost: 'Not connected, trying again.' };
let hasStream = false;
/** @type {ReturnType<typeof followStream> | undefined} */
let stream;

const refresh = createRefresh(({ kind, message = '' }) => {
  if (kind === 'done') showProblem(message);
  else markStale(message);
  showPulse();
  if (kind !== 'reload') return;
  hasStream = false;
  stream?.pause(RELOAD_MS);
  location.reload();
});

function showPulse() {
  const working = hasStream ? 'live' : 'polling';
  const state = document.querySelector('.stale') === null ? working : 'lost';
  const pulse = document.getElementById('pulse');
  const name = document.getElementById('pulse-name');
  if (pulse === null || name === null || pulse.dataset['pulse'] === state) return;
  pulse.dataset['pulse'] = state;
  name.textContent = PULSES[state];
}

function update(isStreaming = hasStream) {
  hasStream = isStreaming;
  showPulse();
  if (document.visibilityState === 'visible') refresh({ byPerson: false });
}

addCopyButtons(document);
followCopyButtons();
followGridKeys();
followForm(() => refresh({ byPerson: true }));
if (everySeconds > 0) {
  // Take the URL from a link, because a proxy that adds a path prefix, as `kubectl proxy` does, rewrites only links.
  const watch = `${document.querySelector('a.brand')?.getAttribute('href')?.split('?')[0]}?watch=true`;
  stream = followStream(watch, { opened: () => update(true), changed: update, lost: () => update(false) });
  document.addEventListener('visibilitychange', () => update(false));
  // Poll as well, because a new `lastSeen` alone sends no event, and a stream that a proxy buffers neither opens nor
  // fails.
  setInterval(update, everySeconds * 1_000);
}
// Set this class after everything that can fail, because `recover.js` takes it as proof that the page stays current.
document.documentElement.classList.add('scripted');
// Only an auth server knows who the visitor is.
if (document.getElementById('person') !== null) {
  // If the import fails, fire an `error` event for `recover.js`, because a failed import fires none by itself.
  import('./person.js').catch(() => document.querySelector('script[nonce]')?.dispatchEvent(new Event('error')));
}

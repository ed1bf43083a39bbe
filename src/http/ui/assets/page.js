import { addCopyButtons, followCopyButtons } from './copy.js';
import { followForm, showProblem } from './find.js';
import { followGridKeys } from './grid.js';
import { createRefresh } from './refresh.js';
import { markStale } from './stale.js';
import { followStream } from './stream.js';

// The page is complete without scripts. With them it stays current: when the node reports a change, the script requests the page again and
// updates what differs.

const main = document.querySelector('main');
const watch = main?.getAttribute('data-watch') ?? '';
const everyMs = Number(main?.getAttribute('data-refresh')) * 1_000;
let live = false;

const refresh = createRefresh((outcome) => {
  if (outcome.kind === 'away') markStale();
  else showProblem(outcome.kind === 'problem' ? outcome.message : '');
});

/** @param {'live' | 'lost'} state */
function showPulse(state) {
  live = state === 'live';
  const pulse = document.getElementById('pulse');
  const name = document.getElementById('pulse-name');
  if (pulse === null || name === null || pulse.dataset['pulse'] === state) return;
  pulse.dataset['pulse'] = state;
  name.textContent = live ? 'Live.' : 'Not connected, trying again.';
}

document.documentElement.classList.add('scripted');
addCopyButtons(document);
followCopyButtons();
followGridKeys();
followForm(() => refresh({ byPerson: true }));
if (watch !== '') {
  followStream(watch, {
    opened: () => {
      showPulse('live');
      refresh({ byPerson: false });
    },
    changed: () => refresh({ byPerson: false }),
    lost: () => {
      showPulse('lost');
      // The node may be running and refuse the stream. In that case the answer to this request has the reason.
      refresh({ byPerson: false });
    },
  });
  // A new `lastSeen` alone sends no event, so the page refreshes its ages periodically.
  setInterval(() => {
    if (live && document.visibilityState === 'visible') refresh({ byPerson: false });
  }, everyMs);
}
// Only an auth server knows who the visitor is.
if (document.getElementById('person') !== null) void import('./person.js');

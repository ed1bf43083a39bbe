// Each pod behind an ingress has its own history of outages. So that the strips do not jump between those, the page keeps the longest.

/** The oldest pod counts as gone once it has missed this many refreshes in a row, and has been silent for this long. */
const MAX_MISSES = 12;
const MAX_SILENCE_MS = 60_000;

let [misses, takenAt] = [0, 0];

/** @type {(page: Document) => number} */
const observedMs = (page) => Number(page.querySelector('[data-observed]')?.getAttribute('data-observed'));
/** @type {(page: Document) => Map<string | null, Element>} */
const partsOf = (page) =>
  new Map([...page.querySelectorAll('[data-past]')].map((part) => [part.getAttribute('data-past'), part]));

/**
 * If a response comes from a younger pod, this replaces its history with the one that is shown.
 *
 * @param {Document} fresh
 */
export function keepLongestHistory(fresh) {
  const [shown, parts] = [partsOf(document), [...partsOf(fresh)]];
  const isGone = misses >= MAX_MISSES && performance.now() - takenAt > MAX_SILENCE_MS;
  // A new row has no strip to keep, and all strips must have the same scale.
  if (observedMs(fresh) < observedMs(document) && !isGone && parts.every(([key]) => shown.has(key))) {
    misses += 1;
    for (const [key, part] of parts) part.replaceWith(shown.get(key)?.cloneNode(true) ?? part);
  } else [misses, takenAt] = [0, performance.now()];
}

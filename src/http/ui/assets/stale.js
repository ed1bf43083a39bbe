/**
 * Marks the page as outdated. It changes only parts that a refresh replaces, so the next successful refresh undoes it.
 */
export function markStale(/** @type {string} */ cause) {
  const notices = document.getElementById('notices');
  const notice = document.querySelector('.stale') ?? document.createElement('p');
  const updated = document.querySelector('#pulse-text time');
  const day = updated?.getAttribute('datetime')?.slice(0, 10) ?? '';
  const clock = `${day < new Date().toISOString().slice(0, 10) ? `${day} ` : ''}${updated?.textContent}`;
  const text = `This page is out of date: its last update was at ${clock}. ${cause} The page of any other cluster lists the mesh too.`;
  if (notice.textContent !== text) notice.textContent = text;
  if (notices === null || notice.isConnected) return;
  notice.className = 'notice stale';
  notice.setAttribute('role', 'status');
  notices.prepend(notice);
  document.title = `Out of date · ${document.title}`;
  // Replace ages with clock times, because an age such as "now" would stay on the page and become false.
  for (const time of document.querySelectorAll('.c-seen time, #member .detail time'))
    time.textContent = time.getAttribute('title');
  for (const age of document.querySelectorAll('[data-live] .age')) age.textContent = '';
}

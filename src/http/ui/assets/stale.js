/** Marks the page as outdated. All this happens in its live parts, so the next successful refresh undoes it. */
export function markStale() {
  const notices = document.getElementById('notices');
  if (notices === null || notices.querySelector('.stale') !== null) return;
  const notice = document.createElement('p');
  notice.className = 'notice stale';
  notice.setAttribute('role', 'status');
  const clock = document.querySelector('#pulse-text time')?.textContent;
  notice.textContent = `This page is out of date: its server has sent nothing since ${clock}. The page of any other cluster lists the fleet too.`;
  notices.prepend(notice);
  document.title = `Out of date · ${document.title}`;
  // An age such as "now" would stay.
  for (const time of document.querySelectorAll('.c-seen time, #member .detail time')) {
    time.textContent = `${time.getAttribute('datetime')?.slice(11, 19)} UTC`;
  }
  for (const age of document.querySelectorAll('[data-live] .age')) age.textContent = '';
}

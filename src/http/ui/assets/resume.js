// Leaves the login page if the person is logged in already. After a link from another site, the browser omits the
// session's cookie, which is `SameSite=Strict`. It does send the cookie with the requests that this page makes.

async function resume() {
  const { href } = location;
  const { ok } = await fetch(href, { method: 'HEAD', headers: { accept: 'text/html' }, redirect: 'manual' });
  if (!ok) return;
  // A reload may count as cross-site again. Change the URL first, or the browser would only scroll to its fragment.
  history.replaceState(null, '', '?');
  location.replace(href);
}

// The referrer is this server's after `resume` has run, so a page that is refused again does not loop.
if (!document.referrer.startsWith(`${location.origin}/`)) resume().catch(() => undefined);

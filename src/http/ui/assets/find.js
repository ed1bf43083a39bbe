/** Time between the last keystroke and the refresh of the list. */
const TYPING_MS = 250;

/**
 * Refreshes the list while the user fills in the search form, and updates the page's URL so that it can be shared. Each
 * edit of a field becomes one entry in the browser's history, however often the user pauses while typing.
 *
 * @param {() => void} changed
 */
export function followForm(changed) {
  const form = document.getElementById('find');
  if (!(form instanceof HTMLFormElement)) {
    // A small mesh has no form without a search, but the history may lead from here to a search.
    const { search } = location;
    addEventListener('popstate', () => search === location.search || location.reload());
    return;
  }
  let typing = 0;
  /** Whether the current entry of the history belongs to an edit that is still going on. */
  let isEditing = false;

  const apply = () => {
    clearTimeout(typing);
    const address = addressOf(form);
    if (address === location.href.split('#')[0]) return;
    if (isEditing) history.replaceState(null, '', address);
    else history.pushState(null, '', address);
    isEditing = true;
    changed();
  };
  const finish = () => {
    apply();
    isEditing = false;
  };

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    finish();
  });
  form.addEventListener('change', finish);
  form.addEventListener('input', () => {
    clearTimeout(typing);
    typing = setTimeout(apply, TYPING_MS);
  });
  addEventListener('popstate', () => {
    clearTimeout(typing);
    isEditing = false;
    fillFromAddress(form);
    changed();
  });
}

/**
 * Shows an error in the form; an empty message removes it.
 *
 * @param {string} message
 */
export function showProblem(message) {
  const place = document.getElementById('find-problem');
  if (place !== null && place.textContent !== message) place.textContent = message;
}

/** @param {HTMLFormElement} form */
function addressOf(form) {
  const address = new URL(form.action);
  for (const [name, value] of new FormData(form)) {
    if (typeof value === 'string' && value !== '') address.searchParams.append(name, value);
  }
  if (address.searchParams.get('sort') === 'state') address.searchParams.delete('sort');
  return address.href;
}

/** @param {HTMLFormElement} form */
function fillFromAddress(form) {
  const parameters = new URLSearchParams(location.search);
  for (const input of form.querySelectorAll('input')) {
    if (input.type !== 'hidden') input.value = parameters.getAll(input.name).join(input.name === 'q' ? ' ' : ',');
  }
  for (const select of form.querySelectorAll('select')) {
    select.value = parameters.get(select.name) ?? '';
    // The first option is the default.
    if (select.selectedIndex === -1) select.selectedIndex = 0;
  }
}

import { element } from './dom.js';

/** Keeps the page, filters, sort orders and positions in the URL. Links within the UI change it without a reload. */
const OBJECT = /^\/(service|node)s\/([^/]+)\/?$/;

/** @typedef {{kind: 'overview' | 'service' | 'node', name: string}} Place */

/** @type {() => void} */
let changed = () => {};
let shownPath = location.pathname;
/** The scroll position to restore once the page has its content. */
let pendingScroll = savedScroll();

history.scrollRestoration = 'manual';
addEventListener('pagehide', saveScroll);
addEventListener('scrollend', saveScroll);
addEventListener('popstate', () => {
  pendingScroll = savedScroll();
  arrive();
});
document.addEventListener('click', (event) => {
  const link = event.target instanceof Element ? event.target.closest('a[href^="/"]') : null;
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  go(link.getAttribute('href') ?? '/');
});

/** @param {() => void} listener called after the URL has changed */
export function onNavigation(listener) {
  changed = listener;
}

/** @returns {Place} */
export function place() {
  const [, kind, name = ''] = OBJECT.exec(location.pathname) ?? [];
  if (kind !== 'service' && kind !== 'node') return { kind: 'overview', name: '' };
  try {
    return { kind, name: decodeURIComponent(name) };
  } catch {
    return { kind, name };
  }
}

/**
 * Returns the path of a service's or node's page.
 * @param {'service' | 'node'} kind
 * @param {string} name
 */
export function pathOf(kind, name) {
  return `/${kind}s/${encodeURIComponent(name)}`;
}

/**
 * Returns a query parameter, or the empty string.
 * @param {string} name
 */
export function parameter(name) {
  return new URLSearchParams(location.search).get(name) ?? '';
}

/**
 * Returns the current URL with other query parameters.
 * @param {Record<string, string>} changes the empty string removes a parameter
 */
export function withParameters(changes) {
  const query = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  return location.pathname + (query.size > 0 ? `?${query}` : '');
}

/**
 * Navigates within the UI.
 * @param {string} url
 * @param {'push' | 'replace'} [entry] whether the back button returns to the current URL
 */
export function go(url, entry = 'push') {
  if (url === location.pathname + location.search) return;
  saveScroll();
  if (entry === 'push') history.pushState(null, '', url);
  else history.replaceState(null, '', url);
  pendingScroll = location.pathname === shownPath ? undefined : 0;
  arrive();
}

/** Restores the scroll position. Call it after the page has been rendered. */
export function restoreScroll() {
  if (pendingScroll !== undefined) scrollTo(0, pendingScroll);
  pendingScroll = undefined;
}

function arrive() {
  // A new page starts at its heading, unless the user is typing a search.
  if (location.pathname !== shownPath && document.activeElement?.id !== 'search') element('headline', HTMLElement).focus({ preventScroll: true });
  shownPath = location.pathname;
  changed();
}

function saveScroll() {
  if (pendingScroll === undefined) history.replaceState({ scroll: scrollY }, '');
}

/** @returns {number | undefined} */
function savedScroll() {
  return history.state?.scroll ?? 0;
}

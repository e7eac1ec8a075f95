import { escapeControls, render, setVisible } from './dom.js';
import { duration, formatTime } from './format.js';

/** Shows whether the data is current. It is stale after a failed refresh, and when refreshes are late, as after a suspend. */
const STALE_MILLIS = 15_000;

let updatedMillis = 0;
/** @type {{title: string, reason: string} | undefined} */
let failure;
let title = { state: '', cluster: '' };

setInterval(show, 1_000);
document.addEventListener('visibilitychange', show);

/** Clears the warning after a successful refresh. */
export function showConnected() {
  updatedMillis = Date.now();
  failure = undefined;
  show();
}

/** Clears the warning while there is no data to refresh. */
export function showSignedOut() {
  updatedMillis = 0;
  failure = undefined;
  show();
}

/**
 * Shows the warning after a failed refresh. Polling continues.
 * @param {string} summary for the tab's title
 * @param {string} reason
 */
export function showDisconnected(summary, reason) {
  failure = { title: summary, reason };
  show();
}

/**
 * Sets the tab's title, which claims a state only while the data is current.
 * @param {string} state
 * @param {string} [cluster] its ID; the last one if absent
 */
export function showTitle(state, cluster = title.cluster) {
  title = { state, cluster };
  show();
}

/** @param {boolean} stale */
function renderTitle(stale) {
  // A hidden tab does not poll.
  const state = stale ? (failure?.title ?? (document.hidden ? 'Paused' : 'Out of date')) : title.state;
  const text = escapeControls([state, title.cluster || 'quorumlb'].filter(Boolean).join(' · '));
  if (document.title !== text) document.title = text;
}

function show() {
  const age = updatedMillis > 0 ? Date.now() - updatedMillis : 0;
  const stale = failure !== undefined || age > STALE_MILLIS;
  renderTitle(stale);
  if (document.hidden) return;
  document.body.classList.toggle('stale', stale);
  setVisible('warning', stale);
  setVisible('live', !stale && updatedMillis > 0);
  render('lost', stale && (failure?.reason ?? 'This page is out of date.'));
  // The age is outside the alert, so that screen readers do not announce it every second.
  render('lost-age', stale && `${updatedMillis > 0 ? `Last updated at ${formatTime(updatedMillis)}, ${duration(age)} ago. ` : ''}Retrying.`);
}

import { render, setVisible } from './dom.js';
import { duration, formatTime } from './format.js';

/** Shows whether the data is current. It is stale after a failed refresh, and when refreshes are late, as after a suspend. */
const STALE_MILLIS = 15_000;

let updatedMillis = 0;
let failure = '';

setInterval(show, 1_000);
document.addEventListener('visibilitychange', show);

/** Clears the warning after a successful refresh. */
export function showConnected() {
  updatedMillis = Date.now();
  failure = '';
  show();
}

/** Clears the warning while there is no data to refresh. */
export function showSignedOut() {
  updatedMillis = 0;
  failure = '';
  show();
}

/**
 * Shows the warning after a failed refresh. Polling continues.
 * @param {string} reason
 */
export function showDisconnected(reason) {
  failure = reason;
  show();
}

function show() {
  if (document.hidden) return;
  const age = updatedMillis > 0 ? Date.now() - updatedMillis : 0;
  const stale = failure !== '' || age > STALE_MILLIS;
  document.body.classList.toggle('stale', stale);
  setVisible('warning', stale);
  setVisible('live', !stale && updatedMillis > 0);
  render('lost', stale && (failure || 'This page is out of date.'));
  // The age is outside the alert, so that screen readers do not announce it every second.
  render('lost-age', stale && `${updatedMillis > 0 ? `Last updated at ${formatTime(updatedMillis)}, ${duration(age)} ago. ` : ''}Retrying.`);
}

import { element, setText, setVisible } from './dom.js';
import { duration, formatTime } from './format.js';

/** Shows the age of the displayed data while the node does not respond. */
const lost = element('lost', HTMLElement);
const age = element('lost-age', HTMLElement);

let lastResponseMillis = 0;
/** @type {number | undefined} */
let ageTimer;

/** Clears the warning after a successful refresh. */
export function showConnected() {
  lastResponseMillis = Date.now();
  clearInterval(ageTimer);
  ageTimer = undefined;
  setVisible(lost, false);
  setVisible(age, false);
  document.body.classList.remove('stale');
}

/**
 * Shows the warning after a failed refresh. Polling continues.
 * @param {string} reason
 */
export function showDisconnected(reason) {
  setText(lost, `This node is not responding: ${reason}. Try another node.`);
  setVisible(lost, true);
  document.body.classList.add('stale');
  // The age is outside the alert, so that screen readers do not announce it every second.
  ageTimer ??= setInterval(showAge, 1_000);
  showAge();
}

function showAge() {
  setVisible(age, lastResponseMillis > 0);
  if (lastResponseMillis) setText(age, `Last updated at ${formatTime(lastResponseMillis)}, ${duration(Date.now() - lastResponseMillis)} ago. Retrying.`);
}

import { element, reveal, say } from './dom.js';
import { clock, duration } from './format.js';

/** Says how old the figures are once the node does not answer any more. */
const lost = element('lost', HTMLElement);
const age = element('lost-age', HTMLElement);

let seen = 0;
/** @type {number | undefined} */
let ticking;

/** The node has answered. */
export function showAnswered() {
  seen = Date.now();
  clearInterval(ticking);
  ticking = undefined;
  reveal(lost, false);
  reveal(age, false);
  document.body.classList.remove('stale');
}

/**
 * The node has not answered; it is asked again and again.
 * @param {string} reason
 */
export function showLost(reason) {
  say(lost, `This node does not answer: ${reason}. Another node may.`);
  reveal(lost, true);
  document.body.classList.add('stale');
  // Beside the alert, so that nobody hears each second read out.
  ticking ??= setInterval(showAge, 1_000);
  showAge();
}

function showAge() {
  reveal(age, seen > 0);
  if (seen) say(age, `What you see is of ${clock(seen)}, ${duration(Date.now() - seen)} old. Asking on.`);
}

import { copy, element, list, part, reveal, say } from './dom.js';
import { clock } from './format.js';

/** The timeline: what was committed, when, by whom and why. */
const STEP = 25;

const place = element('changes', HTMLOListElement);
const more = element('changes-more', HTMLButtonElement);
let shown = STEP;
/** @type {import('./timeline.js').Change[]} */
let known = [];

more.addEventListener('click', () => {
  shown += STEP;
  showChanges(known);
});

/** @param {import('./timeline.js').Change[]} changes newest first */
export function showChanges(changes) {
  known = changes;
  list(place, changes.slice(0, shown), ({ index }) => String(index), () => copy('change'), fill);
  reveal(more, changes.length > shown);
}

/**
 * @param {HTMLElement} row
 * @param {import('./timeline.js').Change} change
 */
function fill(row, change) {
  const time = part(row, 'time');
  say(time, clock(change.millis));
  time.setAttribute('datetime', new Date(change.millis).toISOString());
  say(part(row, 'who'), change.who);
  say(part(row, 'what'), change.what);
  say(part(row, 'why'), change.why);
}

import { copy, element, list, part, setText, setVisible } from './dom.js';
import { formatTime } from './format.js';

/** Renders the timeline of committed changes: time, author, summary and reason. */
const STEP = 25;

const container = element('changes', HTMLOListElement);
const more = element('changes-more', HTMLButtonElement);
let shown = STEP;
/** @type {import('./timeline.js').Change[]} */
let latest = [];

more.addEventListener('click', () => {
  shown += STEP;
  showChanges(latest);
});

/** @param {import('./timeline.js').Change[]} changes newest first */
export function showChanges(changes) {
  latest = changes;
  list(container, changes.slice(0, shown), ({ index }) => String(index), () => copy('change'), fill);
  setVisible(more, changes.length > shown);
}

/**
 * @param {HTMLElement} row
 * @param {import('./timeline.js').Change} change
 */
function fill(row, change) {
  const time = part(row, 'time');
  setText(time, formatTime(change.millis));
  time.setAttribute('datetime', new Date(change.millis).toISOString());
  setText(part(row, 'author'), change.author);
  setText(part(row, 'summary'), change.summary);
  setText(part(row, 'reason'), change.reason);
}

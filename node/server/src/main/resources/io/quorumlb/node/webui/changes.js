import { call } from './api.js';
import { element, h, render, setVisible } from './dom.js';
import { describe } from './event-text.js';
import { formatTime } from './format.js';

/** The committed changes of the cluster, a service or a node: time, author, summary and reason. */
const FIRST = 10;
const STEP = 50;
const CHANGES_MAX = 499;

let limit = FIRST;

/** @param {() => void} requested called when the user wants older changes */
export function onOlderChanges(requested) {
  element('changes-more', HTMLButtonElement).addEventListener('click', () => {
    limit = Math.min(limit + STEP, CHANGES_MAX);
    requested();
  });
}

/** The changes of one page. It fetches them again only if there is a new one, which may merge with older ones. */
export class Changes {
  /** @param {import('./route.js').Place} scope */
  constructor({ kind, name }) {
    this.scope = kind === 'overview' ? {} : { [kind]: name };
    this.index = '0';
    limit = FIRST;
    this.limit = limit;
    /** @type {Api.ChangeMatch[]} newest first; one more than the limit if there are older ones */
    this.changes = [];
  }

  async load() {
    const size = limit;
    const search = (/** @type {string} */ afterIndex) => call('SearchChanges', { ...this.scope, afterIndex, limit: size + 1, mergePorts: true });
    const since = size === this.limit && this.index !== '0' ? await search(this.index) : undefined;
    // A node that is behind the last response has restarted or has a new log.
    const unchanged = since?.changes.length === 0 && Number(since.index) >= Number(this.index);
    const { changes, index } = unchanged ? { ...since, changes: this.changes } : await search('0');
    this.changes = changes;
    this.index = index;
    this.limit = size;
  }

  show() {
    let latest = Infinity;
    const rows = this.changes.slice(0, this.limit).map(({ entry: { change, appliedMillis, write }, subjects, eventsOmitted }) => {
      const { summary, reason, millis } = describe(change.events, subjects, eventsOmitted);
      // After a restart, a node has only an upper bound for the time of some entries.
      latest = Math.min(latest, Number(write?.timeMillis ?? 0) || millis || Number(appliedMillis));
      return h('li', { key: change.index },
        h('time', { datetime: new Date(latest).toISOString() }, formatTime(latest)),
        h('span', { class: 'muted' }, author(write)),
        h('span', { class: 'summary' }, write ? `${summary} (${write.method})` : summary, reason && h('span', { class: 'muted' }, ` · ${reason}`)));
    });
    render('changes', rows.length > 0 ? rows : h('li', { class: 'muted empty' }, 'The node has no recent changes to show.'));
    const more = this.changes.length > this.limit && this.limit < CHANGES_MAX;
    if (!more && document.activeElement?.id === 'changes-more') element('changes-heading', HTMLElement).focus({ preventScroll: true });
    setVisible('changes-more', more);
  }
}

/** @param {Api.AuditRecord | undefined} record absent for the cluster's own decisions */
function author(record) {
  return record ? record.caller || `anonymous at ${record.address}` : 'cluster';
}

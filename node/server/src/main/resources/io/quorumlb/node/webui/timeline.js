import { ApiError, call } from './api.js';
import { describe, isWritten } from './event-text.js';

/** Tracks the committed changes and their authors. */
const INITIAL_ENTRIES = 300;
const CHANGES_MAX = 500;

/**
 * One Raft log entry.
 * @typedef {object} Change
 * @property {number} index
 * @property {number} millis since 1970
 * @property {string} author
 * @property {string} summary
 * @property {string} reason may be empty
 */

export class Timeline {
  constructor() {
    /** @type {number | undefined} */
    this.index = undefined;
    /** @type {Change[]} newest first */
    this.changes = [];
  }

  /** Fetches the changes that were committed since the last call. */
  async follow() {
    if (this.index === undefined) {
      const ends = await call('ListChanges', {});
      this.index = Math.max(Number(ends.since), Number(ends.index) - INITIAL_ENTRIES);
    }
    try {
      const page = await call('ListChanges', { afterIndex: String(this.index) });
      const added = page.changes.filter(({ change }) => change.events.length > 0);
      this.changes = ordered([...added.reverse().map((one) => this.change(one)), ...this.changes].slice(0, CHANGES_MAX));
      this.index = Number(page.index);
    } catch (failure) {
      if (!(failure instanceof ApiError && failure.code === 'OUT_OF_RANGE')) throw failure;
      // The node no longer retains the next change, so start again from its oldest.
      this.index = undefined;
      this.changes = [];
    }
  }

  /**
   * @param {Api.CommittedChange} committed
   * @returns {Change}
   */
  change({ change, appliedMillis, write: record }) {
    const { summary, reason, millis } = describe(change.events);
    return {
      index: Number(change.index),
      millis: Number(record?.timeMillis ?? 0) || millis || Number(appliedMillis),
      author: author(change.events, record),
      summary: record ? `${summary} (${record.method})` : summary,
      reason,
    };
  }
}

/**
 * @param {Api.Event[]} events
 * @param {Api.AuditRecord | undefined} record
 */
function author(events, record) {
  if (record) return record.caller || `anonymous at ${record.address}`;
  // Timer events have no author.
  return isWritten(events) && !events.some((event) => event.timers) ? 'unknown' : 'cluster';
}

/**
 * Makes the times monotonic. After a restart, a node has only an upper bound for the time of some entries.
 * @param {Change[]} changes newest first
 */
function ordered(changes) {
  let latest = Infinity;
  return changes.map((change) => {
    latest = Math.min(latest, change.millis);
    return latest === change.millis ? change : { ...change, millis: latest };
  });
}

import { ask, Refusal } from './api.js';
import { isWritten, told } from './event-text.js';

/** What the cluster has committed, with who has written it. */
const FIRST = 300;
const KEPT = 500;

/**
 * One entry of the log.
 * @typedef {object} Change
 * @property {number} index
 * @property {number} millis since 1970
 * @property {string} who
 * @property {string} what
 * @property {string} why may be empty
 */

export class Timeline {
  constructor() {
    /** @type {number | undefined} */
    this.index = undefined;
    /** @type {Change[]} newest first */
    this.changes = [];
  }

  /** Takes in what has been committed since the last time. */
  async follow() {
    if (this.index === undefined) {
      const ends = await ask('ListChanges', {});
      this.index = Math.max(Number(ends.since), Number(ends.index) - FIRST);
    }
    try {
      const page = await ask('ListChanges', { afterIndex: String(this.index) });
      const news = page.changes.filter(({ change }) => change.events.length > 0);
      this.changes = ordered([...news.reverse().map((one) => this.change(one)), ...this.changes].slice(0, KEPT));
      this.index = Number(page.index);
    } catch (failure) {
      if (!(failure instanceof Refusal && failure.code === 'OUT_OF_RANGE')) throw failure;
      // The node does not keep what came next: begin with what it has.
      this.index = undefined;
      this.changes = [];
    }
  }

  /**
   * @param {Api.CommittedChange} committed
   * @returns {Change}
   */
  change({ change, appliedMillis, write: record }) {
    const { what, why, millis } = told(change.events);
    return {
      index: Number(change.index),
      millis: Number(record?.timeMillis ?? 0) || millis || Number(appliedMillis),
      who: author(change.events, record),
      what: record ? `${what} (${record.method})` : what,
      why,
    };
  }
}

/**
 * @param {Api.Event[]} events
 * @param {Api.AuditRecord | undefined} record
 */
function author(events, record) {
  if (record) return record.caller || `somebody at ${record.address}`;
  // What happens by time is nobody's write.
  return isWritten(events) && !events.some((event) => event.timers) ? 'no record' : 'the cluster';
}

/**
 * After a start a node knows of some entries only that they were before: none is later than the next one.
 * @param {Change[]} changes newest first
 */
function ordered(changes) {
  let latest = Infinity;
  return changes.map((change) => {
    latest = Math.min(latest, change.millis);
    return latest === change.millis ? change : { ...change, millis: latest };
  });
}

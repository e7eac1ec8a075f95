import { retryMillis } from './api.js';

/**
 * Refreshes periodically while the page is visible. A slow refresh lengthens the pause, up to ten seconds, so that polling takes at most
 * a sixth of the time of a busy node or a slow link. So does the retry hint of an overloaded node.
 */
const PERIOD_MILLIS = 2_000;
const PERIOD_MILLIS_MAX = 10_000;
const PAUSE_FACTOR = 5;

export class Poll {
  /** @param {() => Promise<'ok' | 'failed' | 'stop'>} refresh never rejects */
  constructor(refresh) {
    this.refresh = refresh;
    this.running = false;
    this.pending = false;
    /** @type {number | undefined} */
    this.timer = undefined;
    document.addEventListener('visibilitychange', () => this.now());
  }

  /** Refreshes at once, or as soon as the running refresh has ended. */
  async now() {
    clearTimeout(this.timer);
    if (document.hidden) return;
    if (this.running) {
      this.pending = true;
      return;
    }
    this.running = true;
    this.pending = false;
    const begin = performance.now();
    const outcome = await this.refresh();
    this.running = false;
    const pause = outcome === 'ok' ? (performance.now() - begin) * PAUSE_FACTOR : 0;
    if (this.pending) this.now();
    else if (outcome !== 'stop') {
      this.timer = setTimeout(() => this.now(), Math.min(Math.max(pause, retryMillis(), PERIOD_MILLIS), PERIOD_MILLIS_MAX));
    }
  }
}

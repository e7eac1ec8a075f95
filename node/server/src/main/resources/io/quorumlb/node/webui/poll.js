/**
 * Looks again and again while somebody sees the page. A look that takes long is repeated later, so that neither a busy node nor a thin line
 * is asked for more than a sixth of its time; the longest rest is ten seconds.
 */
const PERIOD_MILLIS = 2_000;
const PERIOD_MILLIS_MAX = 10_000;
const REST = 5;

export class Poll {
  /** @param {() => Promise<'seen' | 'lost' | 'stop'>} look never fails */
  constructor(look) {
    this.look = look;
    this.looking = false;
    this.again = false;
    /** @type {number | undefined} */
    this.timer = undefined;
    document.addEventListener('visibilitychange', () => this.now());
  }

  /** Looks at once, or as soon as the present look has ended. */
  async now() {
    clearTimeout(this.timer);
    if (document.hidden) return;
    if (this.looking) {
      this.again = true;
      return;
    }
    this.looking = true;
    this.again = false;
    const begin = performance.now();
    const outcome = await this.look();
    this.looking = false;
    const rest = outcome === 'seen' ? (performance.now() - begin) * REST : 0;
    if (this.again) this.now();
    else if (outcome !== 'stop') {
      this.timer = setTimeout(() => this.now(), Math.min(Math.max(rest, PERIOD_MILLIS), PERIOD_MILLIS_MAX));
    }
  }
}

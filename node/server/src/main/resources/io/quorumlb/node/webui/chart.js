import { formatFigure, formatTime } from './format.js';
import UPlot from './uplot.js';

/** A graph of up to two figures over time. The cursors of all graphs move together. */
const HEIGHT = 132;
const SECONDS_PER_TICK = [300, 600];
const FONT = '11px system-ui, sans-serif';
const SERIES_COLOURS = ['--series-1', '--series-2'];

/** @param {string} name of a custom CSS property */
function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name);
}

export class Chart {
  /**
   * @param {HTMLElement} parent determines the width
   * @param {number} series 1 or 2
   * @param {(index: number | undefined) => void} pointed called with the point under the cursor
   */
  constructor(parent, series, pointed) {
    const axis = { stroke: () => colour('--muted'), font: FONT, ticks: { show: false }, gap: 4 };
    this.plot = new UPlot({
      width: parent.clientWidth,
      height: HEIGHT,
      padding: [8, 14, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'traffic' }, points: { show: false } },
      hooks: { setCursor: [(plot) => pointed(plot.cursor.idx ?? undefined)] },
      scales: { y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.1 : 1] } },
      axes: [
        { ...axis, size: 22, space: 36, incrs: SECONDS_PER_TICK, grid: { show: false }, values: (_, ticks) => ticks.map((tick) => formatTime(tick * 1000).slice(-8, -3)) },
        { ...axis, size: 42, space: 28, grid: { stroke: () => colour('--line'), width: 1 }, values: (_, ticks) => ticks.map((tick) => formatFigure(tick)) },
      ],
      series: [{}, ...SERIES_COLOURS.slice(0, series).map((name, index) => ({
        stroke: () => colour(name),
        fill: () => `${colour(name)}1f`,
        width: 1.5,
        dash: index === 0 ? [] : [5, 2],
        points: { show: false },
      }))],
    }, [[]], parent);
    new ResizeObserver(() => parent.clientWidth > 0 && this.plot.setSize({ width: parent.clientWidth, height: HEIGHT })).observe(parent);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.plot.redraw());
  }

  /**
   * @param {number[]} seconds since 1970, ascending
   * @param {(number | null)[][]} series null is a gap
   */
  draw(seconds, series) {
    this.plot.setData([seconds, ...series]);
  }
}

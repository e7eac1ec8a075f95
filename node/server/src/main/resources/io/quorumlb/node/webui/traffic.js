import { call } from './api.js';
import { Chart } from './chart.js';
import { element, h, render, setVisible } from './dom.js';
import { formatCount, formatFigure, formatTime } from './format.js';
import { place } from './route.js';

/** The current traffic figures, each with its graph of the last 15 minutes. */
const MINUTE_MILLIS = 60_000;

/**
 * @typedef {{millis: number, traffic?: Api.Traffic, partial: boolean}} Point
 * @typedef {{id: string, title: string, format: (value?: number) => string, series: [string, keyof Api.Traffic][]}} Panel
 * @type {Panel[]}
 */
const PANELS = [
  { id: 'connections', title: 'Open connections', format: formatCount, series: [['', 'openConnections']] },
  { id: 'new-connections', title: 'New connections', format: (value) => perSecond(value), series: [['', 'newConnectionsPerSecond']] },
  { id: 'bits', title: 'Throughput', format: (value) => formatFigure(value, 'bit/s'), series: [['in', 'receivedBitsPerSecond'], ['out', 'returnedBitsPerSecond']] },
  { id: 'packets', title: 'Packets', format: (value) => perSecond(value), series: [['in', 'receivedPacketsPerSecond'], ['out', 'returnedPacketsPerSecond']] },
];

/** @type {Map<string, Chart>} */
const charts = new Map();
/** @type {{now?: Api.Traffic, points: Point[]}} */
let shown = { points: [] };
/** @type {number | undefined} */
let pointed;

/** The traffic history of one page. It is fetched once for each of its intervals. */
export class TrafficHistory {
  /** @param {import('./route.js').Place} scope */
  constructor({ kind, name }) {
    this.scope = kind === 'overview' ? {} : { [kind]: name };
    this.dueMillis = 0;
    /** @type {Point[]} */
    this.points = [];
  }

  async load() {
    if (Date.now() < this.dueMillis) return;
    const { points, intervalMillis } = await call('GetTrafficHistory', this.scope);
    // Ages make the graph independent of the node's clock.
    const now = Date.now();
    this.points = points.map(({ ageMillis, traffic, partial }) => ({ millis: now - ageMillis, traffic, partial }));
    this.dueMillis = now + intervalMillis;
  }
}

/**
 * @param {Api.FoundServices} services
 * @param {Point[]} points
 */
export function showTraffic({ traffic: { total, nodes }, tenantSelector }, points) {
  render('traffic-scope', place().kind === 'node' ? 'through this node, last 15 minutes' : 'last 15 minutes');
  const changed = points !== shown.points;
  shown = { now: total, points };
  const missing = nodes.filter(({ error }) => error !== '').map(({ node, error }) => `${node} (${error})`);
  const partial = points.some((point) => point.partial) && 'Some points of the graphs lack a node.';
  const tenant = tenantSelector && `As a tenant, you see only the traffic of services with the labels ${tenantSelector}. `;
  render('traffic-status', tenant, missing.length > 0 ? `The figures lack ${missing.join(', ')}.` : partial);
  showFigures();
  if (!changed) return;
  for (const panel of PANELS) draw(panel, points);
  showTable(points);
}

/**
 * Labels all traffic of the page, including that in its tables.
 * @param {Api.TrafficReport} report
 */
export function showSimulated({ simulated }) {
  setVisible('simulated', simulated);
}

/** @param {number} [value] */
function perSecond(value) {
  return `${formatFigure(value)}${value === undefined ? '' : '/s'}`;
}

function showFigures() {
  const point = pointed === undefined ? undefined : shown.points[pointed];
  const traffic = point ? point.traffic : shown.now;
  const time = point && `at ${formatTime(point.millis)}${point.partial ? ', some nodes' : ''}`;
  for (const { id, title, format, series } of PANELS) {
    render(`${id}-figure`,
      h('h3', {}, title, time ? h('span', { class: 'muted' }, ` ${time}`) : series.length === 1 && h('span', { class: 'muted scope' }, ' source NAT')),
      h('p', {}, series.map(([name, field]) => h('span', { class: 'figure' }, name && h('span', { class: `key ${name}` }, `${name} `), format(traffic?.[field])))));
  }
}

/**
 * @param {Panel} panel
 * @param {Point[]} points
 */
function draw({ id, title, format, series }, points) {
  const values = series.map(([, field]) => points.map(({ traffic }) => traffic?.[field] ?? null));
  const measured = values.flat().filter((value) => value !== null);
  setVisible(`${id}-chart`, measured.length > 0);
  setVisible(`${id}-none`, measured.length === 0);
  render(`${id}-none`, series.length === 1 && points.some(({ traffic, partial }) => traffic && !partial) ? 'Only source NAT counts connections.' : 'No history.');
  if (measured.length === 0) return;
  const parent = element(`${id}-chart`, HTMLElement);
  parent.ariaLabel = `${title} in the last 15 minutes: between ${format(Math.min(...measured))} and ${format(Math.max(...measured))}`;
  const chart = charts.get(id) ?? new Chart(parent, series.length, (index) => {
    pointed = index;
    showFigures();
  });
  charts.set(id, chart);
  chart.draw(points.map(({ millis }) => millis / 1000), values);
}

/**
 * Lists one point of each minute, for those who cannot see or point at the graphs.
 * @param {Point[]} points
 */
function showTable(points) {
  const minute = (/** @type {Point | undefined} */ point) => Math.floor((point?.millis ?? 0) / MINUTE_MILLIS);
  const columns = PANELS.flatMap(({ title, format, series }) => series.map(([name, field]) => ({ title: `${title} ${name}`.trim(), format, field })));
  const rows = points.filter((point, index) => minute(point) !== minute(points[index - 1])).reverse().map((point) =>
    h('tr', { key: minute(point) }, h('th', { scope: 'row' }, formatTime(point.millis)),
      columns.map(({ title, format, field }) => h('td', { class: 'number', 'data-title': title }, format(point.traffic?.[field])))));
  const head = h('tr', {}, h('th', { scope: 'col' }, 'Time'), columns.map(({ title }) => h('th', { scope: 'col', class: 'number' }, title)));
  render('traffic-table', h('thead', {}, head), h('tbody', {}, rows));
}

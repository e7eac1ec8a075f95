import { h } from './dom.js';
import { formatCount, formatFigure, formatInteger } from './format.js';
import { parameter, withParameters } from './route.js';
import { note } from './widgets.js';

/** A sortable, paged table whose order and page are in the URL. */
const PAGE_MAX = 1_000_000;

/**
 * @template R
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: R) => import('./dom.js').Child | import('./dom.js').Child[]} cell
 * @property {string} [sort] its sort key
 * @property {boolean} [number] aligned to the right, and sorted in descending order first
 */

/** @type {Column<{status: {traffic?: Api.Traffic, balance?: Api.MemberBalance}}>[]} */
export const TRAFFIC_COLUMNS = [
  { title: 'Connections', sort: 'connections', number: true, cell: ({ status: { traffic, balance } }) => [formatCount(traffic?.openConnections), note(balance?.maxConnections ? `limit ${formatInteger(balance.maxConnections)}` : '')] },
  { title: 'New/s', sort: 'new_connections', number: true, cell: ({ status: { traffic } }) => formatFigure(traffic?.newConnectionsPerSecond) },
  { title: 'In', sort: 'received_bits', number: true, cell: ({ status: { traffic } }) => formatFigure(traffic?.receivedBitsPerSecond, 'bit/s') },
  { title: 'Out', sort: 'returned_bits', number: true, cell: ({ status: { traffic } }) => formatFigure(traffic?.returnedBitsPerSecond, 'bit/s') },
];

/** @template R */
export class Table {
  /**
   * @param {string} name the plural noun for its rows
   * @param {string} prefix of its query parameters, `sort` and `page`
   * @param {Column<R>[]} columns the first names the row; the default order is the key `state`
   * @param {(row: R) => string} key
   */
  constructor(name, prefix, columns, key) {
    this.name = name;
    this.sortParameter = `${prefix}sort`;
    this.pageParameter = `${prefix}page`;
    this.columns = columns;
    this.key = key;
  }

  /** Returns the order in the URL, or the default if that is invalid. */
  order() {
    const sort = parameter(this.sortParameter);
    const orderBy = sort.replace(/^-/, '');
    return this.columns.some((column) => column.sort === orderBy) ? { orderBy, descending: sort !== orderBy } : { orderBy: 'state', descending: false };
  }

  /**
   * Returns the page to request.
   * @param {number} limit rows per page
   * @returns {Api.SearchPage}
   */
  page(limit) {
    const number = Math.min(Math.max(Number.parseInt(parameter(this.pageParameter), 10) || 1, 1), PAGE_MAX);
    return { ...this.order(), offset: (number - 1) * limit, limit };
  }

  /** @param {R[]} rows */
  view(rows) {
    const body = rows.map((row) =>
      h('tr', { key: this.key(row) }, this.columns.map(({ title, number, cell }, index) =>
        h(index === 0 ? 'th' : 'td', { scope: index === 0 && 'row', class: number && 'number', 'data-title': title }, cell(row)))));
    const head = h('tr', {}, this.columns.map((column) => this.heading(column)));
    return h('table', { key: 'table', 'aria-label': this.name }, h('thead', {}, head), h('tbody', {}, body));
  }

  /** @param {Column<R>} column */
  heading({ title, sort, number = false }) {
    if (!sort) return h('th', { scope: 'col', class: number && 'number' }, title);
    const { orderBy, descending } = this.order();
    const next = orderBy === sort ? !descending : number;
    const href = withParameters({ [this.sortParameter]: next ? `-${sort}` : sort, [this.pageParameter]: '' });
    const direction = descending ? 'descending' : 'ascending';
    return h('th', { scope: 'col', class: number && 'number', 'aria-sort': orderBy === sort && direction }, h('a', { href }, title));
  }

  /**
   * Returns the links to the other pages; nothing if there is only one.
   * @param {{total: number, offset: number}} result
   * @param {number} limit rows per page
   */
  pager({ total, offset }, limit) {
    const [current, last] = [Math.floor(offset / limit) + 1, Math.ceil(total / limit)];
    const link = (/** @type {string} */ text, /** @type {number} */ number) =>
      h('a', { href: withParameters({ [this.pageParameter]: number > 1 ? String(number) : '' }), 'aria-disabled': number === current }, text);
    const range = `${formatInteger(offset + 1)}–${formatInteger(Math.min(offset + limit, total))} of ${formatInteger(total)}`;
    return last > 1 && h('nav', { key: 'pager', class: 'pager', 'aria-label': `Pages of ${this.name}` },
      h('span', {}, range), link('First', 1), link('Previous', Math.max(current - 1, 1)), link('Next', Math.min(current + 1, last)), link('Last', last));
  }
}

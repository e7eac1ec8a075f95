import { ApiError, call } from './api.js';
import { element, h, render } from './dom.js';
import { searchText } from './filters.js';
import { count, DASH, formatInteger } from './format.js';
import { parameter, pathOf, withParameters } from './route.js';
import { forwardingMode } from './service-text.js';
import { Table, TRAFFIC_COLUMNS } from './table.js';
import { choice, labelsView, linkTo, note, statusView } from './widgets.js';

/** The table of services. The node searches, sorts and pages, so a refresh costs one page whatever the number of services. */
const ROWS = 25;
const STATES = /** @type {const} */ (['down', 'degraded', 'serving', 'idle']);

/** @typedef {Api.FoundServices & {labelError?: string}} Result */

/** @type {import('./table.js').Column<Api.ServiceMatch & {explained: boolean}>[]} */
const COLUMNS = [
  { title: 'Service', sort: 'name', cell: nameCell },
  { title: 'State', sort: 'state', cell: ({ status }) => statusView(status.display.state) },
  { title: 'Address', sort: 'address', cell: addressCell },
  { title: 'Members', number: true, cell: ({ status }) => status.display.members },
  { title: 'At once', number: true, cell: ({ status }) => status.display.atOnce || DASH },
  ...TRAFFIC_COLUMNS,
];
const table = new Table('services', '', COLUMNS, ({ status }) => status.service);

/**
 * Fetches the page of services that the URL selects.
 * @param {string} node counts only its traffic; empty for all nodes
 * @returns {Promise<Result>}
 */
export async function loadServices(node) {
  const state = `SERVICE_STATE_${(chosenState() ?? 'unspecified').toUpperCase()}`;
  const request = { text: searchText('q'), state, byWorstPort: true, node, page: table.page(ROWS) };
  try {
    return await call('SearchServices', { ...request, labelSelector: parameter('label') });
  } catch (failure) {
    if (!(failure instanceof ApiError && failure.message.startsWith('label_selector: '))) throw failure;
    // The rest of the page stays current while the selector is incomplete.
    return { ...(await call('SearchServices', request)), services: [], total: 0, labelError: failure.message.replace('label_selector', 'Labels') };
  }
}

/**
 * @param {Result} result
 * @param {Set<string>} [explained] the services whose problems the page already shows
 */
export function showServices(result, explained) {
  const { services, total, matching, labels, labelError } = result;
  const option = (/** @type {string} */ state, /** @type {number} */ number) =>
    choice(withParameters({ state, page: '' }), state === (chosenState() ?? ''), state || 'all', ' ', h('span', { class: 'count' }, formatInteger(number)));
  render('states', option('', sum(matching)), STATES.map((state) => option(state, matching[state])));
  render('labels', labels.map((value) => h('option', { key: value, value })));
  const field = element('label', HTMLInputElement);
  if ((field.ariaInvalid === 'true') !== Boolean(labelError)) field.ariaInvalid = String(Boolean(labelError));
  const filtered = Boolean(searchText('q') || parameter('label') || chosenState());
  const clear = h('a', { href: withParameters({ q: '', label: '', state: '', page: '' }) }, 'Clear the filters');
  render('services-status', filtered ? [labelError ?? `${count(total, 'service matches', 'services match')}.`, ' ', clear] : total === 0 && "There are no services yet. Create one with 'lbctl service create'.");
  render('services', services.length > 0 && table.view(services.map((match) => ({ ...match, explained: Boolean(explained?.has(match.status.service)) }))), table.pager(result, ROWS));
}

/** @param {Api.ServiceCounts} counts */
function sum({ down, degraded, serving, idle }) {
  return down + degraded + serving + idle;
}

function chosenState() {
  return STATES.find((state) => state === parameter('state'));
}

/** @param {Api.ServiceMatch} match */
function addressCell({ status: service, address }) {
  const owner = service.vipProvisionalHolder ? `, provisionally on ${service.vipProvisionalHolder}` : service.vipOwner && `, on ${service.vipOwner}`;
  return [h('span', { class: 'address' }, address), ' ', h('span', { class: 'muted mode' }, forwardingMode(service), owner)];
}

/** @param {Api.ServiceMatch & {explained: boolean}} match */
function nameCell({ status: { service, listener, reasons, notes, display }, matchingMember, matchingMemberAddress, explained }) {
  const href = `${pathOf('service', service)}?${new URLSearchParams({ member: matchingMemberAddress })}`;
  return [
    linkTo('service', service),
    ...labelsView(listener.labels),
    matchingMember && h('span', { class: 'note' }, 'member ', h('a', { href }, `${matchingMember} ${matchingMemberAddress}`)),
    note((explained ? undefined : reasons[0]) ?? notes[0] ?? ''),
    note(display.handshakesNote),
  ];
}

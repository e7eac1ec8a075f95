import { copy, element, lines, list, part, say } from './dom.js';
import { showMembers } from './member-table.js';
import { clock, word } from './format.js';

/** The services, those in trouble first; an opened one has all members of its pool. */
const ORDER = ['SERVICE_STATE_DOWN', 'SERVICE_STATE_DEGRADED', 'SERVICE_STATE_SERVING', 'SERVICE_STATE_IDLE'];

const place = element('services', HTMLUListElement);

/** @param {() => void} opened is called when somebody wants to see the members of a service */
export function whenOpened(opened) {
  place.addEventListener('toggle', opened, true);
}

/** Returns the pools whose members are all to be seen. */
export function openedPools() {
  return [...place.querySelectorAll('details[open]')].map((details) => /** @type {HTMLElement} */ (details).dataset.pool ?? '');
}

/**
 * @param {import('./cluster.js').Figures} figures
 * @param {Set<string>} silent nodes of which nothing is heard
 */
export function showServices({ services, members }, silent) {
  const sorted = services.services.toSorted((one, other) => ORDER.indexOf(one.state) - ORDER.indexOf(other.state));
  list(place, sorted.map((service) => ({ ...service, all: services.nodes })), ({ listener }) => String(listener.id), () => copy('service'), fill);
  for (const details of /** @type {NodeListOf<HTMLElement>} */ (place.querySelectorAll('details[open]'))) {
    const pool = details.dataset.pool ?? '';
    const known = members.get(pool);
    if (known) showMembers(part(details, 'inside'), `Pool ${pool}`, known, silent);
  }
}

/**
 * @param {HTMLElement} row
 * @param {Api.Service & {all: number}} service
 */
function fill(row, service) {
  const { listener } = service;
  const state = word(service.state, 'SERVICE_STATE_');
  const details = /** @type {HTMLElement} */ (row.querySelector('details'));
  details.dataset.pool = listener.pool;
  row.className = state;
  say(part(row, 'state'), state);
  say(part(row, 'name'), listener.name);
  say(part(row, 'address'), address(listener));
  say(part(row, 'members'), `${service.serving}/${service.wanted} members`);
  say(part(row, 'nodes'), `${service.nodes}/${service.all} nodes`);
  say(part(row, 'since'), service.sinceMillis === '0' ? '' : `since ${clock(Number(service.sinceMillis))}`);
  lines(part(row, 'reasons'), service.reasons);
}

/** @param {Api.Listener} listener */
function address({ vip, protocol, port, portLast, allPorts }) {
  const host = vip.includes(':') ? `[${vip}]` : vip;
  if (protocol === 'PROTOCOL_ANY') return `any ${vip}`;
  const ports = allPorts ? '*' : portLast ? `${port}-${portLast}` : port;
  return `${word(protocol, 'PROTOCOL_')} ${host}:${ports}`;
}

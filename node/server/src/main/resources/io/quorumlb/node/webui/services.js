import { copy, element, lines, list, part, setText } from './dom.js';
import { showMembers } from './member-table.js';
import { enumLabel, formatTime } from './format.js';

/** Renders the services, unhealthy ones first. An expanded service lists all members of its pool. */
const ORDER = ['SERVICE_STATE_DOWN', 'SERVICE_STATE_DEGRADED', 'SERVICE_STATE_SERVING', 'SERVICE_STATE_IDLE'];

const container = element('services', HTMLUListElement);

/** @param {() => void} opened called when the user expands or collapses a service */
export function onToggle(opened) {
  container.addEventListener('toggle', opened, true);
}

/** Returns the pools of the expanded services. */
export function openedPools() {
  return [...container.querySelectorAll('details[open]')].map((details) => /** @type {HTMLElement} */ (details).dataset.pool ?? '');
}

/**
 * @param {import('./cluster.js').ClusterView} view
 * @param {Set<string>} unreachable IDs of the unreachable nodes
 */
export function showServices({ services, members }, unreachable) {
  const sorted = services.services.toSorted((one, other) => ORDER.indexOf(one.state) - ORDER.indexOf(other.state));
  list(container, sorted.map((service) => ({ ...service, all: services.nodes })), ({ listener }) => String(listener.id), () => copy('service'), fill);
  for (const details of /** @type {NodeListOf<HTMLElement>} */ (container.querySelectorAll('details[open]'))) {
    const pool = details.dataset.pool ?? '';
    const poolMembers = members.get(pool);
    if (poolMembers) showMembers(part(details, 'inside'), `Pool ${pool}`, poolMembers, unreachable);
  }
}

/**
 * @param {HTMLElement} row
 * @param {Api.Service & {all: number}} service
 */
function fill(row, service) {
  const { listener } = service;
  const state = enumLabel(service.state, 'SERVICE_STATE_');
  const details = /** @type {HTMLElement} */ (row.querySelector('details'));
  details.dataset.pool = listener.pool;
  row.className = state;
  setText(part(row, 'state'), state);
  setText(part(row, 'name'), listener.name);
  setText(part(row, 'address'), address(listener));
  setText(part(row, 'forwarding'), forwarding(service));
  setText(part(row, 'members'), `${service.serving}/${service.wanted} members`);
  setText(part(row, 'nodes'), service.vipOwner ? `on ${service.vipOwner}` : `${service.nodes}/${service.all} nodes`);
  setText(part(row, 'since'), service.sinceMillis === '0' ? '' : `since ${formatTime(Number(service.sinceMillis))}`);
  lines(part(row, 'reasons'), service.reasons);
}

/** @param {Api.Service} service */
function forwarding(service) {
  const mode = service.forwarding === 'FORWARDING_UNSPECIFIED' ? 'nat' : enumLabel(service.forwarding, 'FORWARDING_').replace(' ', '-');
  const limit = service.listener.maxNewConnectionsPerSecond;
  return limit ? `${mode}, limit ${limit}/s` : mode;
}

/** @param {Api.Listener} listener */
function address({ vip, protocol, port, portLast, allPorts }) {
  const host = vip.includes(':') ? `[${vip}]` : vip;
  if (protocol === 'PROTOCOL_ANY') return `any ${vip}`;
  const ports = allPorts ? '*' : portLast ? `${port}-${portLast}` : port;
  return `${enumLabel(protocol, 'PROTOCOL_')} ${host}:${ports}`;
}

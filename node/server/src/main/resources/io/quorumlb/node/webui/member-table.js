import { copy, list, part, setText } from './dom.js';
import { memberReason } from './member-text.js';

/**
 * Renders a table of members with their slots and one column for each node's observation.
 * @param {Element} container receives the table
 * @param {string} caption
 * @param {Api.MemberStatus[]} members
 * @param {Set<string>} unreachable IDs of the unreachable nodes
 * @param {boolean} [withPool] whether members of several pools are shown
 */
export function showMembers(container, caption, members, unreachable, withPool = false) {
  let table = container.querySelector('table');
  if (!table) {
    table = /** @type {HTMLTableElement} */ (copy('members'));
    container.replaceChildren(table);
  }
  setText(part(table, 'caption'), caption);
  const observers = (members[0]?.observations ?? []).map((observation) => observation.observer);
  header(part(table, 'head'), observers);
  const rows = members.map((status) => row(status, unreachable, withPool));
  // Members with a reason sort first.
  const sorted = [...rows.filter((member) => member.reason), ...rows.filter((member) => !member.reason)];
  list(part(table, 'rows'), sorted, ({ id }) => String(id), () => copy('member'), fill);
}

/**
 * @param {HTMLElement} head
 * @param {string[]} observers
 */
function header(head, observers) {
  while (head.children.length > observers.length + 2) head.lastElementChild?.remove();
  while (head.children.length < observers.length + 2) {
    const cell = document.createElement('th');
    cell.scope = 'col';
    head.append(cell);
  }
  observers.forEach((observer, index) => setText(/** @type {Element} */ (head.children[index + 2]), observer));
}

/**
 * @param {Api.MemberStatus} status
 * @param {Set<string>} unreachable
 * @param {boolean} withPool
 */
function row(status, unreachable, withPool) {
  const { member } = status;
  return {
    id: member.id,
    name: withPool ? `${member.pool}/${member.name}` : member.name,
    address: member.address,
    labels: Object.entries(member.labels).map(([key, value]) => (value ? `${key}=${value}` : key)).join(' '),
    out: status.effectiveWeight === 0,
    slots: status.slots,
    reason: memberReason(status),
    cells: status.observations.map((observation) => (unreachable.has(observation.observer) ? 'unreachable' : healthLabel(observation))),
  };
}

/** @param {Api.MemberObservation} observation */
function healthLabel({ health, suspicion }) {
  if (health === 'HEALTH_DOWN') return 'down';
  if (suspicion === 'SUSPICION_SUSPECT') return 'suspect';
  return health === 'HEALTH_UP' ? 'up' : 'unknown';
}

/**
 * @param {HTMLElement} element
 * @param {ReturnType<typeof row>} member
 */
function fill(element, member) {
  element.classList.toggle('out', member.out);
  for (const name of /** @type {const} */ (['name', 'address', 'labels', 'reason'])) setText(part(element, name), member[name]);
  setText(part(element, 'slots'), member.out ? 'out' : member.slots);
  while (element.children.length > member.cells.length + 2) element.lastElementChild?.remove();
  while (element.children.length < member.cells.length + 2) element.append(document.createElement('td'));
  member.cells.forEach((label, index) => {
    const cell = /** @type {Element} */ (element.children[index + 2]);
    setText(cell, label);
    cell.className = label;
  });
}

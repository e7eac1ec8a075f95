import { copy, list, part, say } from './dom.js';
import { why } from './member-text.js';

/**
 * Members against observers: who takes traffic, and which node sees whom up or down.
 * @param {Element} place gets the table
 * @param {string} caption
 * @param {Api.MemberStatus[]} members
 * @param {Set<string>} silent nodes of which nothing is heard
 * @param {boolean} [withPool] whether members of several pools are shown
 */
export function showMembers(place, caption, members, silent, withPool = false) {
  let table = place.querySelector('table');
  if (!table) {
    table = /** @type {HTMLTableElement} */ (copy('members'));
    place.replaceChildren(table);
  }
  say(part(table, 'caption'), caption);
  const observers = (members[0]?.observations ?? []).map((seen) => seen.observer);
  header(part(table, 'head'), observers);
  const rows = members.map((status) => row(status, silent, withPool));
  // Those of whom there is something to say come first.
  const sorted = [...rows.filter((member) => member.why), ...rows.filter((member) => !member.why)];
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
  observers.forEach((observer, index) => say(/** @type {Element} */ (head.children[index + 2]), observer));
}

/**
 * @param {Api.MemberStatus} status
 * @param {Set<string>} silent
 * @param {boolean} withPool
 */
function row(status, silent, withPool) {
  const { member } = status;
  return {
    id: member.id,
    name: withPool ? `${member.pool}/${member.name}` : member.name,
    address: member.address,
    labels: Object.entries(member.labels).map(([key, value]) => (value ? `${key}=${value}` : key)).join(' '),
    out: status.effectiveWeight === 0,
    slots: status.slots,
    why: why(status),
    sights: status.observations.map((seen) => (silent.has(seen.observer) ? 'silent' : sight(seen))),
  };
}

/** @param {Api.MemberObservation} seen */
function sight({ health, suspicion }) {
  if (health === 'HEALTH_DOWN') return 'down';
  if (suspicion === 'SUSPICION_SUSPECT') return 'doubt';
  return health === 'HEALTH_UP' ? 'up' : 'no word';
}

/**
 * @param {HTMLElement} element
 * @param {ReturnType<typeof row>} member
 */
function fill(element, member) {
  element.classList.toggle('out', member.out);
  for (const name of /** @type {const} */ (['name', 'address', 'labels', 'why'])) say(part(element, name), member[name]);
  say(part(element, 'slots'), member.out ? 'out' : member.slots);
  while (element.children.length > member.sights.length + 2) element.lastElementChild?.remove();
  while (element.children.length < member.sights.length + 2) element.append(document.createElement('td'));
  member.sights.forEach((seen, index) => {
    const cell = /** @type {Element} */ (element.children[index + 2]);
    say(cell, seen);
    cell.className = `sight ${seen.replace(' ', '-')}`;
  });
}

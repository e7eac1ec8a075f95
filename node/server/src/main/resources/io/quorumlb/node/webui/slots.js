import { element, h, render } from './dom.js';
import { count, DASH, formatInteger, formatTime } from './format.js';
import { colour, draw, letter } from './slot-map.js';

/** Renders one pool's slot table, the slots that the last change moved, and the slots in a handover. */
const ROWS = 10;

const picture = element('slots-picture', HTMLCanvasElement);
const dark = matchMedia('(prefers-color-scheme: dark)');

/** @type {Api.Slots | undefined} */
let drawn;

dark.addEventListener('change', redraw);
// Drawing changes the height, which must wait until the observers of this frame have run.
new ResizeObserver(() => requestAnimationFrame(redraw)).observe(element('slots-frame', HTMLElement));

/** @param {Api.Slots} table */
export function showSlots(table) {
  if (table === drawn) return;
  drawn = table;
  redraw();
  const { lastChange, owners, elders } = table;
  const moved = owners.filter((owner, slot) => lastChange?.ownersBefore[slot] !== owner).length;
  const time = Number(lastChange?.committedMillis ?? 0);
  const slots = count(owners.length, 'slot', 'slots');
  render('slots-change', lastChange
    ? `The last change${time ? `, at ${formatTime(time)},` : ''} moved ${formatInteger(moved)} of ${slots} (shaded cells): ${lastChange.reason}.`
    : `${slots}; none has moved.`);
  const inHandover = elders.filter((previousOwner) => previousOwner !== 0).length;
  render('slots-handover', inHandover > 0 && `${count(inHandover, 'slot is', 'slots are')} in a handover (underlined cells): existing connections stay on their members.`);
}

function redraw() {
  if (!drawn) return;
  const { members, owners, elders, lastChange } = drawn;
  const index = new Map(members.map((member, position) => [member.id, position]));
  const cells = owners.map((owner, slot) => ({
    owner: index.get(owner) ?? -1,
    moved: lastChange !== undefined && lastChange.ownersBefore[slot] !== owner,
    handedOver: Boolean(elders[slot]),
  }));
  draw(picture, cells, dark.matches);
  showShares(drawn);
}

/**
 * Lists the members whose share changed most.
 * @param {Api.Slots} table
 */
function showShares({ members, owners, elders, lastChange }) {
  const before = countById(lastChange?.ownersBefore ?? []);
  const handover = countById(elders.filter((previousOwner, slot) => previousOwner !== owners[slot]));
  const shares = members
    .map((member, index) => ({ ...member, index, change: before.size ? member.slots - (before.get(member.id) ?? 0) : 0 }))
    .toSorted((one, other) => Math.abs(other.change) - Math.abs(one.change) || one.index - other.index);
  const cell = (/** @type {string} */ title, /** @type {string | number} */ text) => h('td', { class: 'number', 'data-title': title }, text);
  render('shares', shares.slice(0, ROWS).map(({ id, index, name, retired, outgoing, slots, change }) => h('tr', { key: id },
    h('th', { scope: 'row' },
      h('span', { class: 'swatch', '--swatch': `light-dark(${colour(index, false)}, ${colour(index, true)})` }, letter(index)),
      name ? ` ${name}${retired ? ` (${outgoing ? 'outgoing' : 'deleted'})` : ''}` : ` deleted ${id}`),
    cell('Share', `${((100 * slots) / owners.length).toFixed(1)} %`),
    cell('Last change', change > 0 ? `+${change}` : String(change).replace('-', '−')),
    cell('In handover', handover.get(id) ?? DASH))));
  render('shares-more', shares.length > ROWS && `and ${count(shares.length - ROWS, 'more member', 'more members')}`);
}

/**
 * Counts the occurrences of each ID.
 * @param {number[]} ids
 */
function countById(ids) {
  /** @type {Map<number, number>} */
  const times = new Map();
  for (const id of ids) times.set(id, (times.get(id) ?? 0) + 1);
  return times;
}

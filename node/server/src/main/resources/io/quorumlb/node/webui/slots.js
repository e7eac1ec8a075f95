import { copy, element, list, part, setText, setVisible } from './dom.js';
import { colour, draw, letter } from './slot-map.js';
import { count, formatTime } from './format.js';

/** Renders one pool's slot table, the slots that the last change moved, and the slots in a handover. */
const ROWS = 20;

const select = element('pool', HTMLSelectElement);
const picture = element('slots-picture', HTMLCanvasElement);
const rows = element('shares', HTMLTableElement).tBodies[0];
const dark = matchMedia('(prefers-color-scheme: dark)');

/** @type {{pool: string, table: Api.Slots} | undefined} */
let drawn;

dark.addEventListener('change', redraw);
new ResizeObserver(redraw).observe(element('slots', HTMLDivElement));

/** @param {() => void} chosen called when the user selects another pool */
export function onPoolSelected(chosen) {
  select.addEventListener('change', chosen);
}

export function chosenPool() {
  return select.value;
}

/**
 * @param {Api.PoolStatus[]} pools
 * @param {{pool: string, table: Api.Slots} | undefined} slots
 */
export function showSlots(pools, slots) {
  list(select, pools.map((pool) => pool.name), (name) => name, () => document.createElement('option'), setText);
  setVisible(element('slots', HTMLDivElement), slots !== undefined);
  if (!slots || slots.table === drawn?.table) return;
  drawn = slots;
  redraw();
  explain(slots.table);
}

function redraw() {
  if (!drawn) return;
  const { pool, table } = drawn;
  const index = indexes(table);
  const before = table.lastChange?.ownersBefore;
  draw(
    picture,
    table.owners.map((owner, slot) => ({
      owner: index.get(owner) ?? -1,
      moved: !before || before[slot] !== owner,
      handedOver: Boolean(table.elders[slot]),
    })),
    dark.matches,
  );
  picture.setAttribute('aria-label', `The ${table.owners.length} slots of pool ${pool}; the table below has the counts`);
  for (const swatch of /** @type {Iterable<HTMLElement>} */ (rows?.querySelectorAll('[data-part="swatch"]') ?? [])) paint(swatch);
}

/** @param {Api.Slots} table */
function indexes(table) {
  return new Map(table.members.map((member, index) => [member.id, index]));
}

/** @param {Api.Slots} table */
function explain(table) {
  const { lastChange, owners, elders } = table;
  const before = lastChange?.ownersBefore ?? [];
  const moved = owners.filter((owner, slot) => before[slot] !== owner).length;
  const time = Number(lastChange?.committedMillis ?? 0);
  setText(
    element('slots-change', HTMLElement),
    lastChange
      ? `The last change${time ? `, at ${formatTime(time)},` : ''} moved ${moved} of ${count(owners.length, 'slot', 'slots')} (solid cells): ${lastChange.reason}.`
      : `${count(owners.length, 'slot', 'slots')}; none has moved.`,
  );
  const inHandover = elders.filter((previousOwner) => previousOwner !== 0).length;
  setText(
    element('slots-handover', HTMLElement),
    inHandover
      ? `${count(inHandover, 'slot is', 'slots are')} in a handover (underlined cells): existing connections stay on their members.`
      : 'No handover is in progress.',
  );
  if (!rows) return;
  const slotsBefore = countById(before);
  const handover = countById(elders.filter((previousOwner, slot) => previousOwner !== owners[slot]));
  const shares = table.members
    .map(({ id, name, retired, slots }, index) => ({
      id,
      index,
      name: name ? (retired ? `${name} (deleted)` : name) : `deleted ${id}`,
      slots,
      percent: (100 * slots) / owners.length,
      change: before.length ? slots - (slotsBefore.get(id) ?? 0) : 0,
      handover: handover.get(id) ?? 0,
    }))
    .toSorted((one, other) => Math.abs(other.change) - Math.abs(one.change) || one.index - other.index);
  list(rows, shares.slice(0, ROWS), ({ id }) => String(id), () => copy('share'), fill);
  const more = element('shares-more', HTMLElement);
  setVisible(more, shares.length > ROWS);
  setText(more, `and ${shares.length - ROWS} more`);
}

/**
 * Counts the occurrences of each ID.
 * @param {number[]} ids
 */
function countById(ids) {
  const times = new Map();
  for (const id of ids) times.set(id, (times.get(id) ?? 0) + 1);
  return times;
}

/**
 * @param {HTMLElement} row
 * @param {{index: number, name: string, slots: number, percent: number, change: number, handover: number}} share
 */
function fill(row, { index, name, slots, percent, change, handover }) {
  const swatch = part(row, 'swatch');
  swatch.dataset.index = String(index);
  setText(swatch, letter(index));
  paint(swatch);
  setText(part(row, 'name'), name);
  setText(part(row, 'slots'), slots);
  setText(part(row, 'share'), `${percent.toFixed(1)} %`);
  setText(part(row, 'change'), change > 0 ? `+${change}` : change < 0 ? `−${-change}` : '0');
  setText(part(row, 'handover'), handover ? `${handover} slots` : '–');
}

/** @param {HTMLElement} swatch */
function paint(swatch) {
  swatch.style.backgroundColor = colour(Number(swatch.dataset.index), dark.matches);
}

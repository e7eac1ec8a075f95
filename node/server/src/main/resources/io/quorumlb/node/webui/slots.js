import { copy, element, list, part, reveal, say } from './dom.js';
import { colour, draw, letter } from './slot-map.js';
import { clock, count } from './format.js';

/** The slot table of one pool: a picture of it, what the last change has moved, and what is handed over. */
const ROWS = 20;

const select = element('pool', HTMLSelectElement);
const picture = element('slots-picture', HTMLCanvasElement);
const rows = element('shares', HTMLTableElement).tBodies[0];
const dark = matchMedia('(prefers-color-scheme: dark)');

/** @type {{pool: string, table: Api.Slots} | undefined} */
let drawn;

dark.addEventListener('change', redraw);
new ResizeObserver(redraw).observe(element('slots', HTMLDivElement));

/** @param {() => void} chosen is called when another pool is to be seen */
export function whenChosen(chosen) {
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
  list(select, pools.map((pool) => pool.name), (name) => name, () => document.createElement('option'), say);
  reveal(element('slots', HTMLDivElement), slots !== undefined);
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
  picture.setAttribute('aria-label', `The ${table.owners.length} slots of pool ${pool}; the table below has the figures`);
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
  say(
    element('slots-change', HTMLElement),
    lastChange
      ? `The last change${time ? `, at ${clock(time)},` : ''} moved ${moved} of ${count(owners.length, 'slot', 'slots')}, shown full: ${lastChange.reason}.`
      : `${count(owners.length, 'slot', 'slots')}, none of which has moved.`,
  );
  const handed = elders.filter((elder) => elder !== 0).length;
  say(
    element('slots-handover', HTMLElement),
    handed
      ? `${count(handed, 'slot is', 'slots are')} handed over, with a bar at the foot: connections from before stay with the members that they have.`
      : 'Nothing is handed over.',
  );
  if (!rows) return;
  const had = tally(before);
  const older = tally(elders.filter((elder, slot) => elder !== owners[slot]));
  const shares = table.members
    .map(({ id, name, retired, slots }, index) => ({
      id,
      index,
      name: name ? (retired ? `${name} (deleted)` : name) : `deleted ${id}`,
      slots,
      percent: (100 * slots) / owners.length,
      change: before.length ? slots - (had.get(id) ?? 0) : 0,
      older: older.get(id) ?? 0,
    }))
    .toSorted((one, other) => Math.abs(other.change) - Math.abs(one.change) || one.index - other.index);
  list(rows, shares.slice(0, ROWS), ({ id }) => String(id), () => copy('share'), fill);
  const more = element('shares-more', HTMLElement);
  reveal(more, shares.length > ROWS);
  say(more, `and ${shares.length - ROWS} more`);
}

/**
 * Counts how often each id is there.
 * @param {number[]} ids
 */
function tally(ids) {
  const times = new Map();
  for (const id of ids) times.set(id, (times.get(id) ?? 0) + 1);
  return times;
}

/**
 * @param {HTMLElement} row
 * @param {{index: number, name: string, slots: number, percent: number, change: number, older: number}} share
 */
function fill(row, { index, name, slots, percent, change, older }) {
  const swatch = part(row, 'swatch');
  swatch.dataset.index = String(index);
  say(swatch, letter(index));
  paint(swatch);
  say(part(row, 'name'), name);
  say(part(row, 'slots'), slots);
  say(part(row, 'share'), `${percent.toFixed(1)} %`);
  say(part(row, 'change'), change > 0 ? `+${change}` : change < 0 ? `−${-change}` : '0');
  say(part(row, 'older'), older ? `${older} slots` : '–');
}

/** @param {HTMLElement} swatch */
function paint(swatch) {
  swatch.style.backgroundColor = colour(Number(swatch.dataset.index), dark.matches);
}

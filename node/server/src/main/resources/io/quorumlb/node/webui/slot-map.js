/**
 * Draws a slot table: one cell per slot in its owner's colour, with the owner's letter if it fits. Slots that the last change moved are
 * shaded and the others pale. Slots in a handover are underlined.
 */
const HEIGHT_MAX = 220;
const CELL_MAX = 18;
const LETTER_CELL_MIN = 9;
const BAR_CELL_MIN = 4;
// From teal to violet: red, amber and green are the colours of states.
const HUE_MIN = 175;
const HUE_RANGE = 110;
const GOLDEN_SECTION = 0.382;
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/**
 * Returns the letter of a member, the same as in lbctl.
 * @param {number} index of the member in its pool
 */
export function letter(index) {
  return LETTERS.charAt(index % LETTERS.length);
}

/**
 * @param {number} index of the member in its pool
 * @param {boolean} dark
 * @param {number} [opacity] 0..1
 */
export function colour(index, dark, opacity = 1) {
  return `hsl(${HUE_MIN + ((index * GOLDEN_SECTION) % 1) * HUE_RANGE} 45% ${dark ? 70 : 32}% / ${opacity})`;
}

/**
 * @param {HTMLCanvasElement} canvas takes the width of its parent
 * @param {{owner: number, moved: boolean, handedOver: boolean}[]} slots owner is the member's index in its pool, negative if the slot is unowned
 * @param {boolean} dark
 */
export function draw(canvas, slots, dark) {
  const width = canvas.parentElement?.clientWidth ?? 0;
  if (width === 0 || slots.length === 0) return;
  const cell = Math.min(CELL_MAX, Math.max(1, Math.floor(Math.sqrt((width * HEIGHT_MAX) / slots.length))));
  const columns = Math.floor(width / cell);
  const height = Math.ceil(slots.length / columns) * cell;
  const scale = window.devicePixelRatio || 1;
  canvas.width = columns * cell * scale;
  canvas.height = height * scale;
  canvas.style.width = `${columns * cell}px`;
  canvas.style.height = `${height}px`;
  const context = canvas.getContext('2d');
  if (!context) return;
  context.scale(scale, scale);
  context.font = `${Math.min(cell - 3, 12)}px monospace`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  const gap = cell > BAR_CELL_MIN ? 1 : 0;
  slots.forEach(({ owner, moved, handedOver }, slot) => {
    const x = (slot % columns) * cell;
    const y = Math.floor(slot / columns) * cell;
    if (owner >= 0) {
      context.fillStyle = colour(owner, dark, moved ? 0.4 : 0.12);
      context.fillRect(x, y, cell - gap, cell - gap);
    }
    if (cell >= LETTER_CELL_MIN) {
      context.fillStyle = dark ? '#ddd' : '#222';
      context.fillText(owner < 0 ? '·' : letter(owner), x + (cell - gap) / 2, y + (cell - gap) / 2 + 0.5);
    }
    if (handedOver && cell >= BAR_CELL_MIN) {
      context.fillStyle = dark ? '#fff' : '#000';
      context.fillRect(x, y + cell - gap - 2, cell - gap, 2);
    }
  });
}

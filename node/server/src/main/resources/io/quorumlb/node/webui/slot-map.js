/**
 * Draws a slot table: a cell for each slot in the colour of its owner, with the owner's letter where there is room. Slots that the last change
 * has moved are full, the others pale; what is handed over has a bar at its foot.
 */
const HEIGHT_MAX = 320;
const CELL_MAX = 14;
const LETTERED = 9;
const BARRED = 4;
const GOLDEN_ANGLE = 137.508;
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/**
 * Returns the letter of a member, as lbctl gives it.
 * @param {number} index of the member in its pool
 */
export function letter(index) {
  return LETTERS.charAt(index % LETTERS.length);
}

/**
 * @param {number} index of the member in its pool
 * @param {boolean} dark
 * @param {number} [share] of the colour, 0..1
 */
export function colour(index, dark, share = 1) {
  return `hsl(${(210 + index * GOLDEN_ANGLE) % 360} 55% ${dark ? 70 : 30}% / ${share})`;
}

/**
 * @param {HTMLCanvasElement} canvas as wide as it may be
 * @param {{owner: number, moved: boolean, handedOver: boolean}[]} slots owner is the member's index in its pool, negative for nobody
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
  const pen = canvas.getContext('2d');
  if (!pen) return;
  pen.scale(scale, scale);
  pen.font = `${cell - 3}px monospace`;
  pen.textAlign = 'center';
  pen.textBaseline = 'middle';
  const gap = cell > BARRED ? 1 : 0;
  slots.forEach(({ owner, moved, handedOver }, slot) => {
    const x = (slot % columns) * cell;
    const y = Math.floor(slot / columns) * cell;
    if (owner >= 0) {
      pen.fillStyle = colour(owner, dark, moved ? 1 : 0.3);
      pen.fillRect(x, y, cell - gap, cell - gap);
    }
    if (cell >= LETTERED) {
      pen.fillStyle = moved && owner >= 0 ? (dark ? '#111' : '#fff') : dark ? '#ddd' : '#222';
      pen.fillText(owner < 0 ? '·' : letter(owner), x + (cell - gap) / 2, y + (cell - gap) / 2 + 0.5);
    }
    if (handedOver && cell >= BARRED) {
      pen.fillStyle = dark ? '#fff' : '#000';
      pen.fillRect(x, y + cell - gap - 2, cell - gap, 2);
    }
  });
}

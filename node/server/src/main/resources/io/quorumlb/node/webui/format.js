/** Formats enum values, numbers and times for display. */
const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const PREFIXES = ['', 'k', 'M', 'G', 'T'];
const INTEGER = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

export const DASH = '–';

/**
 * Returns an enum value in lower case, without its prefix.
 * @param {string} value for example HEALTH_UP
 * @param {string} prefix for example HEALTH_
 */
export function enumLabel(value, prefix) {
  return value.replace(prefix, '').toLowerCase().replaceAll('_', ' ');
}

/**
 * Formats a duration in the largest unit that fits at least twice.
 * @param {number} millis
 */
export function duration(millis) {
  const [unit, name] = /** @type {[number, string]} */ (
    [[DAY, 'd'], [HOUR, 'h'], [MINUTE, 'min']].find(([length]) => millis >= Number(length) * 2) ?? [SECOND, 's']
  );
  return `${Math.max(0, Math.floor(millis / unit))} ${name}`;
}

/**
 * Formats a local time, with the date unless it is today.
 * @param {number} millis since 1970
 */
export function formatTime(millis) {
  const time = new Date(millis);
  const two = (/** @type {number} */ number) => String(number).padStart(2, '0');
  const day = `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} `;
  const today = new Date().toDateString() === time.toDateString();
  return `${today ? '' : day}${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}`;
}

/**
 * @param {number} number
 * @param {string} one
 * @param {string} many
 */
export function count(number, one, many) {
  return `${formatInteger(number)} ${number === 1 ? one : many}`;
}

/** @param {number} number */
export function formatInteger(number) {
  return INTEGER.format(number);
}

/**
 * Formats a figure with three significant digits and an SI prefix, or as a dash if it is not measured.
 * @param {number | null | undefined} number
 * @param {string} [unit] for example bit/s
 */
export function formatFigure(number, unit = '') {
  if (number === undefined || number === null) return DASH;
  // 999.5 would round to 1000.
  const power = Math.max(0, PREFIXES.findLastIndex((_, index) => number >= 0.9995 * 1000 ** index));
  const digits = Number((number / 1000 ** power).toPrecision(number < 1 ? 1 : 3));
  return `${digits}${unit && ' '}${PREFIXES[power]}${unit}`;
}

/**
 * Formats a count exactly, or as a dash if it is not measured.
 * @param {number | null | undefined} number
 */
export function formatCount(number) {
  return number === undefined || number === null ? DASH : formatInteger(number);
}

/** @param {Record<string, string>} labels */
export function labelTexts(labels) {
  return Object.entries(labels).map(([key, value]) => (value ? `${key}=${value}` : key));
}

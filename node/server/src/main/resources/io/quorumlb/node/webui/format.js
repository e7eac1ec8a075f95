/** Formats enum values, numbers and times for display. */
const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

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
  return `${number} ${number === 1 ? one : many}`;
}

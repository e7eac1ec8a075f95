/** Words, numbers and times as people read them. */
const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/**
 * Returns the word of an enum's value without the prefix that all of them have.
 * @param {string} value for example HEALTH_UP
 * @param {string} prefix for example HEALTH_
 */
export function word(value, prefix) {
  return value.replace(prefix, '').toLowerCase().replaceAll('_', ' ');
}

/**
 * Returns a length of time by its largest unit.
 * @param {number} millis
 */
export function duration(millis) {
  const [unit, name] = /** @type {[number, string]} */ (
    [[DAY, 'd'], [HOUR, 'h'], [MINUTE, 'min']].find(([length]) => millis >= Number(length) * 2) ?? [SECOND, 's']
  );
  return `${Math.max(0, Math.floor(millis / unit))} ${name}`;
}

/**
 * Returns the time of day where the reader is, with the date if it is another day.
 * @param {number} millis since 1970
 */
export function clock(millis) {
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

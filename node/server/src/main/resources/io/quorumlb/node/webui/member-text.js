import { duration, word } from './format.js';

/**
 * Says why a member takes no traffic, or what is to be known of one that does.
 * @param {Api.MemberStatus} status
 * @returns {string} a sentence, or more of them; empty if all is well
 */
export function why(status) {
  const said = [...timed(status.timers), configured(status), doubts(status)].filter((text) => text !== '');
  return said.length === 0 && status.effectiveWeight === 0 ? unexplained(status) : said.join('; ');
}

/** @param {Api.Timers} [timers] */
function timed({ hold, drainEnd, ramp } = {}) {
  const left = (/** @type {string} */ millis) => duration(Number(millis));
  return [
    hold ? `held ${word(hold.heldAs, 'HELD_AS_')} for another ${left(hold.leftMillis)}${hold.reason && `: ${hold.reason}`}` : '',
    drainEnd ? `deleted in ${left(drainEnd.leftMillis)}` : '',
    ramp ? `ramps up, ${ramp.done} of ${ramp.steps} steps done` : '',
  ];
}

/** @param {Api.MemberStatus} status */
function configured({ member, heldDown }) {
  if (member.admin === 'ADMIN_STATE_DRAINED') return 'drained';
  if (member.weight === 0) return 'has weight 0';
  if (member.ceiling === 0) return 'has ceiling 0';
  return heldDown && `kept out: ${heldDown}`;
}

/** @param {Api.MemberStatus} status */
function doubts({ observations }) {
  const down = observations.filter((seen) => seen.health === 'HEALTH_DOWN');
  if (down.length > 0) {
    return `${mostFrequent(down.map((seen) => seen.detail)) || 'down'}, seen by ${down.length} of ${observations.length} nodes`;
  }
  const suspects = observations.filter((seen) => seen.suspicion === 'SUSPICION_SUSPECT');
  return suspects.length > 0 ? `last probe failed: ${suspects[0]?.detail}` : '';
}

/** @param {Api.MemberStatus} status */
function unexplained({ member, observations }) {
  return observations.some((seen) => seen.health === 'HEALTH_UP')
    ? `up, and not taken in yet: 'lbctl member explain ${member.pool}/${member.name}' says why`
    : 'not probed often enough yet';
}

/** @param {string[]} texts at least one */
function mostFrequent(texts) {
  const times = new Map();
  for (const text of texts) times.set(text, (times.get(text) ?? 0) + 1);
  return [...times].reduce((most, next) => (next[1] > most[1] ? next : most))[0];
}

import { duration, enumLabel } from './format.js';

/**
 * Returns the time since a member began or ceased to get traffic. A state that can begin at another time says which is meant.
 * @param {Api.MemberMatch} match
 */
export function timeInState(match) {
  if (match.stateMillis === undefined) return '';
  const meant = { suspect: 'serving ', full: 'serving ', outgoing: match.status.effectiveWeight > 0 ? 'serving ' : 'out ', drained: 'out ', deleted: 'out ' }[match.state.text] ?? '';
  return `${meant}for ${match.stateOlder ? 'over ' : ''}${duration(Number(match.stateMillis))}`;
}

/**
 * Explains why a member gets no traffic, or gives the warnings for a member that does. It does not repeat a failed last check.
 * @param {Api.MemberMatch} match
 * @returns {string} reasons separated by semicolons; empty for a healthy member
 */
export function memberReason({ status, lastCheck, deletion }) {
  const health = healthReason(status);
  const kept = status.keepsConnections ? 'keeps its connections' : '';
  const reported = status.reportedWeight === 0 ? 'reports weight 0' : '';
  const reasons = [...timerReasons(status.timers), deletion || configured(status), reported, lastCheck?.success === false ? '' : health, limitReason(status), kept].filter((text) => text !== '');
  return reasons.length === 0 && health === '' && status.effectiveWeight === 0 ? unexplained(status) : reasons.join('; ');
}

/** @param {Api.MemberStatus} status */
function limitReason({ balance }) {
  if (!balance?.full) return '';
  return balance.poolFull ? 'all members are full, so all get new connections' : 'gets no new connections';
}

/** @param {Api.Timers} [timers] */
function timerReasons({ hold, drainEnd, ramp, claim } = {}) {
  const left = (/** @type {string} */ millis) => duration(Number(millis));
  return [
    hold ? `held ${enumLabel(hold.heldAs, 'HELD_AS_')} for another ${left(hold.leftMillis)}${hold.reason && `: ${hold.reason}`}` : '',
    drainEnd ? `will be deleted in ${left(drainEnd.leftMillis)}` : '',
    ramp ? `ramping up, ${ramp.done} of ${ramp.steps} steps done` : '',
    claim ? describeClaim(claim) : '',
  ];
}

/** @param {Api.Claim} claim */
export function describeClaim({ run, owner, phase, stopped, drainedByRun }) {
  if (stopped) return `${drainedByRun ? 'left drained' : 'not finished'} by run ${run}, which stopped`;
  const status = { CLAIM_PHASE_DRAINED: 'out of service for', CLAIM_PHASE_RETURNING: 'returning from' }[phase] ?? 'reserved for';
  return `${status} run ${run}${owner && ` (${owner})`}`;
}

/** @param {Api.MemberStatus} status */
function configured({ member, heldDown }) {
  if (member.admin === 'ADMIN_STATE_DRAINED') return 'drained';
  if (member.discovery?.state === 'DISCOVERY_STATE_REMOVED') return 'no longer in DNS';
  if (member.discovery?.state === 'DISCOVERY_STATE_STANDBY') return 'on standby';
  if (member.weight === 0) return 'weight is 0';
  if (member.ceiling === 0) return 'ceiling is 0';
  return heldDown && `held down: ${heldDown}`;
}

/** @param {Api.MemberStatus} status */
function healthReason({ observations }) {
  const down = observations.filter((observation) => observation.health === 'HEALTH_DOWN');
  if (down.length > 0) {
    return `${mostFrequent(down.map((observation) => observation.detail)) || 'down'}, seen by ${down.length} of ${observations.length} nodes`;
  }
  const suspects = observations.filter((observation) => observation.suspicion === 'SUSPICION_SUSPECT');
  return suspects.length > 0 ? `last probe failed: ${suspects[0]?.detail}` : '';
}

/** @param {Api.MemberStatus} status */
function unexplained({ member, observations }) {
  return observations.some((observation) => observation.health === 'HEALTH_UP')
    ? `up, but not eligible yet: see 'lbctl member explain ${member.pool}/${member.name}'`
    : 'waiting for enough probe results';
}

/** @param {string[]} texts at least one */
function mostFrequent(texts) {
  const times = new Map();
  for (const text of texts) times.set(text, (times.get(text) ?? 0) + 1);
  return [...times].reduce((most, next) => (next[1] > most[1] ? next : most))[0];
}

import { enumLabel, formatInteger, formatTime } from './format.js';
import { describeClaim } from './member-text.js';

/** Formats committed events for display. */

const PORTS_MAX = 4;

/**
 * @param {Api.Event[]} events the first events of one Raft log entry, at least one
 * @param {Api.EventSubject[]} subjects one for each event
 * @param {number} omitted the number of its other events
 * @returns {{summary: string, reason: string, millis: number}} millis is 0 if the events have no time
 */
export function describe(events, subjects, omitted) {
  // Gateway addresses of several segments move together, and have the same text.
  const texts = [...new Set(events.map((event, index) => text(event, subjects[index] ?? { name: '', ports: [] })))];
  const more = omitted > 0 ? `, and ${formatInteger(omitted)} more` : '';
  const generation = events.find((event) => event.generation)?.generation;
  return {
    summary: texts.join(', ') + more,
    reason: generation?.reason ?? reason(events),
    millis: Number(generation?.committedMillis ?? 0),
  };
}

/**
 * Returns the reason why a node stopped forwarding, or the empty string.
 * @param {Api.Event[]} events
 */
function reason(events) {
  const left = events.find((event) => event.service ?? event.maintenance);
  return left?.service?.reason ?? left?.maintenance?.maintenance?.reason ?? '';
}

/** @type {{[K in keyof Api.Event]-?: (event: NonNullable<Api.Event[K]>, subject: Api.EventSubject) => string}} */
const TEXTS = {
  segment: ({ kind, segment }) => object(kind, 'segment', segment.name),
  pool: ({ kind, pool }) => object(kind, 'pool', pool.name),
  member: ({ kind, member }) => object(kind, 'member', `${member.pool}/${member.name}`),
  listener: ({ kind }, { name, ports }) => object(kind, ports.length > 0 ? `${portList(ports)} of service` : 'service', name),
  loadBalancer: ({ kind, loadBalancer }) => object(kind, 'load balancer', loadBalancer.name),
  prefixList: ({ kind, prefixList }) => object(kind, 'prefix list', prefixList.name),
  generation: ({ eligible, members }, { name, ports }) => `pool ${name}: ${eligible} of ${members} members eligible${ports.length > 0 ? ` on ${portList(ports)}` : ''}`,
  emptiness: ({ pool, empty }) => (empty ? `pool ${pool} is empty` : `pool ${pool} is no longer empty`),
  service: ({ node, inService }) => `node ${node} is ${inService ? 'in' : 'out of'} service`,
  maintenance: ({ node, maintenance }) => `node ${node} is ${maintenance ? 'in maintenance' : 'no longer in maintenance'}`,
  node: ({ kind, node }) => object(kind, 'node', node.id),
  gateway: ({ home, owner }) => `${owner} now owns the gateway address of ${home}`,
  vip: ({ address, owner }) => (owner ? `${owner} owns VIP ${address}` : `VIP ${address} no longer has an owner`),
  slotFunction: (chosen) => `slot function set to ${enumLabel(chosen, 'SLOT_FUNCTION_')}`,
  provisionalTakeover: (enabled) => `provisional takeover turned ${enabled ? 'on' : 'off'}`,
  failoverTimeMillis: (millis) => `failover time set to ${millis} ms`,
  featureLevel: (level) => `feature level ${level}`,
  timers: ({ pool, member, timers }) => `${pool}/${member}: ${describeTimers(timers)}`,
};

/** @param {string[]} ports */
function portList(ports) {
  return ports.length > PORTS_MAX ? `${ports.length} ports` : `${ports.length > 1 ? 'ports' : 'port'} ${ports.join(', ')}`;
}

/**
 * @param {Api.Event} event
 * @param {Api.EventSubject} subject
 */
function text(event, subject) {
  const [kind, content] = Object.entries(event)[0] ?? [];
  const format = /** @type {Record<string, ((content: unknown, subject: Api.EventSubject) => string) | undefined>} */ (TEXTS)[kind ?? ''];
  return format ? format(content, subject) : 'unknown kind of change';
}

/**
 * @param {string} kind
 * @param {string} noun
 * @param {string} name
 */
function object(kind, noun, name) {
  return `${noun} ${name} ${enumLabel(kind, 'CHANGE_KIND_')}`;
}

/** @param {Api.Timers | undefined} timers */
function describeTimers(timers) {
  const { hold, drainEnd, ramp, claim } = timers ?? {};
  if (hold) return `held ${enumLabel(hold.heldAs, 'HELD_AS_')} until ${formatTime(Number(hold.untilMillis))}${hold.reason && `: ${hold.reason}`}`;
  if (drainEnd) return `will be deleted at ${formatTime(Number(drainEnd.untilMillis))}`;
  if (ramp) return `ramping up, ${ramp.done} of ${ramp.steps} steps done`;
  return claim ? describeClaim(claim) : 'no timers left';
}

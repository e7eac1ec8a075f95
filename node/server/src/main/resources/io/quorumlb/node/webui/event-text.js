import { clock, word } from './format.js';

/** What committed events say to people. */
const SHOWN = 3;

/** @type {(keyof Api.Event)[]} */
const OBJECTS = ['segment', 'pool', 'member', 'listener', 'loadBalancer'];

/**
 * Returns true if the events come from a write, and not from what nodes have found.
 * @param {Api.Event[]} events
 */
export function isWritten(events) {
  return events.some((event) => OBJECTS.some((kind) => event[kind]) || event.timers || event.slotFunction || event.maintenance);
}

/**
 * @param {Api.Event[]} events of one entry of the log, at least one
 * @returns {{what: string, why: string, millis: number}} millis is 0 if the events have no time
 */
export function told(events) {
  const texts = events.map(text);
  const more = texts.length > SHOWN ? `, and ${texts.length - SHOWN} more` : '';
  const generation = events.find((event) => event.generation)?.generation;
  return {
    what: texts.slice(0, SHOWN).join(', ') + more,
    why: generation?.reason ?? reason(events),
    millis: Number(generation?.committedMillis ?? 0),
  };
}

/**
 * Why a node has left traffic, or nothing.
 * @param {Api.Event[]} events
 */
function reason(events) {
  const left = events.find((event) => event.service ?? event.maintenance);
  return left?.service?.reason ?? left?.maintenance?.maintenance?.reason ?? '';
}

/** @type {{[K in keyof Api.Event]-?: (event: NonNullable<Api.Event[K]>) => string}} */
const TEXTS = {
  segment: ({ kind, segment }) => object(kind, 'segment', segment.name),
  pool: ({ kind, pool }) => object(kind, 'pool', pool.name),
  member: ({ kind, member }) => object(kind, 'member', `${member.pool}/${member.name}`),
  listener: ({ kind, listener }) => object(kind, 'service', listener.name),
  loadBalancer: ({ kind, loadBalancer }) => object(kind, 'load balancer', loadBalancer.name),
  generation: ({ pool, eligible, members }) => `pool ${pool}: ${eligible} of ${members} members take traffic`,
  emptiness: ({ pool, empty }) => (empty ? `pool ${pool} is empty` : `pool ${pool} has members again`),
  service: ({ node, inService }) => `node ${node} is ${inService ? 'in' : 'out of'} service`,
  maintenance: ({ node, maintenance }) => `node ${node} is ${maintenance ? 'in maintenance' : 'no longer in maintenance'}`,
  node: ({ kind, node }) => object(kind, 'node', node.id),
  gateway: ({ home, owner }) => `${owner} answers for the gateway of ${home}`,
  slotFunction: (chosen) => `slots by ${word(chosen, 'SLOT_FUNCTION_')}`,
  featureLevel: (level) => `feature level ${level}`,
  timers: ({ pool, member, timers }) => `${pool}/${member}: ${timed(timers)}`,
};

/** @param {Api.Event} event */
function text(event) {
  const [kind, content] = Object.entries(event)[0] ?? [];
  const say = /** @type {Record<string, ((content: unknown) => string) | undefined>} */ (TEXTS)[kind ?? ''];
  return say ? say(content) : 'a change that this page does not know';
}

/**
 * @param {string} kind
 * @param {string} noun
 * @param {string} name
 */
function object(kind, noun, name) {
  return `${noun} ${name} ${word(kind, 'CHANGE_KIND_')}`;
}

/** @param {Api.Timers | undefined} timers */
function timed(timers) {
  const { hold, drainEnd, ramp } = timers ?? {};
  if (hold) return `held ${word(hold.heldAs, 'HELD_AS_')} until ${clock(Number(hold.untilMillis))}${hold.reason && `: ${hold.reason}`}`;
  if (drainEnd) return `deleted at ${clock(Number(drainEnd.untilMillis))}`;
  return ramp ? `takes its weight in ${ramp.steps} steps, ${ramp.done} done` : 'nothing more to come by time';
}

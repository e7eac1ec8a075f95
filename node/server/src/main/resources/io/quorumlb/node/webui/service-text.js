import { enumLabel } from './format.js';

/** Formats the fields of a service. */

/** @type {Record<string, import('./widgets.js').Tone>} */
const TONES = { serving: 'good', degraded: 'warn', down: 'bad' };

/** @param {{state: string, downPorts?: string[]}} service */
export function serviceState({ state, downPorts = [] }) {
  const text = enumLabel(state, 'SERVICE_STATE_');
  if (downPorts.length > 0) return { text: `${text}, ${downPorts.length > 2 ? `${downPorts.length} ports` : downPorts.join(', ')} down`, tone: TONES.down ?? 'idle' };
  return { text, tone: TONES[text] ?? 'idle' };
}

/**
 * Returns true if the reasons of a service are problems. Those of an idle service are not.
 * @param {Api.Service} service
 */
export function isTroubled({ state }) {
  return state === 'SERVICE_STATE_DOWN' || state === 'SERVICE_STATE_DEGRADED';
}

/**
 * Returns the shares of a service's handshakes; nothing if there were too few.
 * @param {Api.Service} service
 */
export function handshakeShares({ handshakes }) {
  const counts = [handshakes?.atOnce, handshakes?.retried, handshakes?.failed].map(Number);
  const total = counts.reduce((sum, part) => sum + part);
  if (handshakes?.tooFew || !total) return undefined;
  // Only all handshakes are 100 %, and only none is 0 %.
  const [atOnce, retried, failed] = counts.map((part) => `${part % total === 0 ? (100 * part) / total : Math.min(Math.max(Math.round((100 * part) / total), 1), 99)}%`);
  return { atOnce, rest: `${retried} after a retry, ${failed} failed` };
}

/** @param {Api.Service} service */
export function forwardingMode({ forwarding }) {
  return forwarding === 'FORWARDING_UNSPECIFIED' ? 'nat' : enumLabel(forwarding, 'FORWARDING_').replace(' ', '-');
}

/**
 * Returns the name of the pool that holds a listener's health and slot table.
 * @param {Api.Listener} listener
 */
export function servingPool({ pool, portPool }) {
  return portPool || pool;
}

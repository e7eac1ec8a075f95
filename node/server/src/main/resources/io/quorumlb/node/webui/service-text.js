import { enumLabel } from './format.js';

/** Formats the fields of a service. */

/**
 * Returns true if the reasons of a service are problems. Those of an idle service are not.
 * @param {Api.Service} service
 */
export function isTroubled({ state }) {
  return state === 'SERVICE_STATE_DOWN' || state === 'SERVICE_STATE_DEGRADED';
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

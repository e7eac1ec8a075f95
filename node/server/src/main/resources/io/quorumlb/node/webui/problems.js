import { h, render } from './dom.js';
import { count, duration } from './format.js';
import { nodeProblems, nodeState } from './node-text.js';
import { place } from './route.js';
import { serviceState } from './service-text.js';
import { linkTo, stateView } from './widgets.js';

/** The list of problems at the top of a page. Each function returns the entries of one kind. */
const NODES_MAX = 5;
const OVERVIEW_REASONS_MAX = 2;

/** @typedef {import('./dom.js').View} View */

/**
 * Renders the entries, and returns whether there are any.
 * @param {...View[]} groups
 */
export function showProblems(...groups) {
  render('problems', groups.flat());
  return groups.some((group) => group.length > 0);
}

/** @param {Api.ClusterStatus} status */
export function clusterProblems({ leaderlessMillis, answeredBy }) {
  const millis = Number(leaderlessMillis);
  const reason = `${answeredBy} has had no leader for ${duration(millis)}. It cannot commit changes, and what it shows may be outdated.`;
  return millis > 0 ? [entry('cluster', { tone: 'bad', text: 'no leader' }, 'cluster', [reason])] : [];
}

/**
 * A single node is not expected to fail over, and the advice for two nodes already covers their risks.
 * @param {Api.ClusterStatus} status
 */
export function clusterWarnings({ warnings, redundancy, nodes }) {
  const risks = nodes.length > 2 ? (redundancy?.risks ?? []) : [];
  const reasons = [...warnings, ...risks.map(({ node, reason }) => `without ${node}, ${reason}`)];
  return reasons.length > 0 ? [entry('warnings', { tone: 'warn', text: 'no failover' }, 'cluster', reasons)] : [];
}

/**
 * @param {Api.Service[]} services
 * @param {number} [total] the number of all services that are down or degraded
 */
export function serviceProblems(services, total = 0) {
  const entries = services.map((service) => entry(`service ${service.listener.name}`, serviceState(service), linkTo('service', service.listener.name), service.reasons));
  const more = total - services.length;
  return more > 0 ? [...entries, h('li', { key: 'more services', class: 'muted' }, `and ${count(more, 'more service', 'more services')}`)] : entries;
}

/**
 * @param {Api.NodeStatus[]} nodes
 * @param {Api.ClusterStatus} status
 */
export function problemsOfNodes(nodes, status) {
  const entries = nodes
    .filter((node) => nodeProblems(node, status).length > 0)
    .map((node) => entry(`node ${node.node}`, nodeState(node, status), h('span', {}, 'node ', linkTo('node', node.node)), nodeProblems(node, status)));
  const more = entries.length - NODES_MAX;
  return more > 0 ? [...entries.slice(0, NODES_MAX), h('li', { key: 'more nodes', class: 'muted' }, `and ${count(more, 'more node', 'more nodes')}`)] : entries;
}

/** @param {Api.ClusterStatus} status a brief one, which has only the VIPs with a problem */
export function vipProblems({ vips }) {
  return vips.map(({ address, reason, conflicts }) => {
    const name = h('a', { class: 'name', href: `/?${new URLSearchParams({ q: address })}` }, `VIP ${address}`);
    return entry(`vip ${address}`, { tone: 'bad', text: conflicts.length > 0 ? 'conflict' : 'unanswered' }, name, [reason, ...conflicts].filter(Boolean));
  });
}

/**
 * @param {string} key
 * @param {{tone: import('./widgets.js').Tone, text: string}} state
 * @param {View | string} subject
 * @param {string[]} reasons
 */
function entry(key, { tone, text }, subject, reasons) {
  const shown = place().kind === 'overview' ? reasons.slice(0, OVERVIEW_REASONS_MAX) : reasons;
  const more = reasons.length > shown.length && h('span', { class: 'muted' }, ` (and ${reasons.length - shown.length} more)`);
  const list = h('ul', {}, shown.map((reason, index) => h('li', {}, reason, index === shown.length - 1 && more)));
  return h('li', { key }, stateView(tone, text), h('span', { class: 'name' }, subject), list);
}

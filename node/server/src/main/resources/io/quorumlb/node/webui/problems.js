import { h, render } from './dom.js';
import { count, formatInteger } from './format.js';
import { place } from './route.js';
import { linkTo, stateView, toned } from './widgets.js';

/** The list of problems at the top of a page. A fault has one entry, which includes its effects. */
const NODE_ENTRIES_MAX = 5;
const NAMES_MAX = 5;
const OVERVIEW_REASONS_MAX = 3;

/**
 * @typedef {import('./dom.js').Child} Child
 * @typedef {object} Problem
 * @property {string} key
 * @property {{tone: import('./widgets.js').Tone, text: string}} state
 * @property {Child[]} subject
 * @property {string[]} reasons
 * @property {Child[][]} [effects] lines that are never cut
 * @property {string[]} [nodes] the nodes that it explains
 *
 * @typedef {{any: boolean, nodes: Set<string>, services: Set<string>}} Listed what the list explains, so that no table repeats it
 */

/**
 * Renders the problems, worst first.
 * @param {Api.ClusterStatus} status
 * @param {Api.NodeStatus[]} nodes the nodes whose problems belong on the page
 * @param {Pick<Api.FoundServices, 'causes' | 'servicesOmitted'>} [found] the problems of the page's services
 * @returns {Listed}
 */
export function showProblems(status, nodes, { causes, servicesOmitted } = { causes: [], servicesOmitted: 0 }) {
  const overview = place().kind === 'overview';
  const quorum = lostQuorum(status);
  const troubled = nodeEntries(nodes.filter(({ node }) => !overview || !quorum?.nodes?.includes(node)));
  const ofNodes = [...(quorum ? [quorum] : []), ...troubled.slice(0, NODE_ENTRIES_MAX)];
  const ofServices = causes.filter((cause) => !addEffect(cause, ofNodes)).map(serviceEntry);
  const problems = [
    ...(quorum ? [quorum] : []),
    ...ofServices,
    ...(overview ? vipEntries(status, causes) : []),
    ...troubled.slice(0, NODE_ENTRIES_MAX),
    ...(overview ? clusterEntries(status, troubled) : []),
  ].toSorted(worstFirst);
  const nodesOmitted = troubled.slice(NODE_ENTRIES_MAX).flatMap((problem) => problem.nodes).length;
  const more = [servicesOmitted > 0 && count(servicesOmitted, 'more service', 'more services'), nodesOmitted > 0 && count(nodesOmitted, 'more node', 'more nodes')].filter(Boolean);
  render('problems', problems.map(view), more.length > 0 && h('li', { key: 'more', class: 'muted' }, `and ${more.join(' and ')}`));
  return {
    any: problems.length > 0,
    nodes: new Set(problems.flatMap((problem) => problem.nodes ?? [])),
    services: new Set(causes.flatMap((cause) => cause.services)),
  };
}

/**
 * @param {Problem} one
 * @param {Problem} other
 */
function worstFirst(one, other) {
  return Number(other.state.tone === 'bad') - Number(one.state.tone === 'bad');
}

/**
 * The unreachable nodes are the likely cause, and get no entries of their own.
 * @param {Api.ClusterStatus} status
 * @returns {Problem | undefined}
 */
function lostQuorum({ quorumLoss, nodes }) {
  if (!quorumLoss) return undefined;
  const lost = nodes.filter(({ reachable }) => !reachable).map(({ node }) => node);
  return {
    key: 'quorum',
    state: toned(quorumLoss.state),
    subject: ['cluster'],
    reasons: quorumLoss.explanation,
    effects: lost.length > 0 ? [['unreachable: ', ...links('node', lost)]] : [],
    nodes: lost,
  };
}

/**
 * Nodes with the same problems share an entry.
 * @param {Api.NodeStatus[]} nodes
 */
function nodeEntries(nodes) {
  /** @type {Map<string, Problem>} */
  const entries = new Map();
  for (const node of nodes) {
    const [state, reasons] = [toned(node.state), node.problems];
    // Each unreachable node has its own age.
    const kind = node.reachable ? JSON.stringify([state, reasons]) : node.node;
    const names = [...(entries.get(kind)?.nodes ?? []), node.node];
    const subject = [names.length > 1 ? 'nodes ' : 'node ', ...links('node', names)];
    if (reasons.length > 0) entries.set(kind, { key: `node ${names[0]}`, state, subject, reasons, effects: [], nodes: names });
  }
  return [...entries.values()].toSorted(worstFirst);
}

/**
 * Adds degraded services to the entry of the nodes that cause this, and returns false if one of these has none.
 * @param {Api.ServiceProblem} cause
 * @param {Problem[]} entries
 */
function addEffect({ nodes, services, serviceCount }, entries) {
  const owners = nodes.map((node) => entries.find((entry) => entry.nodes?.includes(node)));
  if (owners.length === 0 || owners.includes(undefined)) return false;
  for (const owner of new Set(owners)) owner?.effects?.push(['degrades ', ...links('service', services, serviceCount)]);
  return true;
}

/**
 * @param {Api.ServiceProblem} cause
 * @returns {Problem}
 */
function serviceEntry(cause) {
  const { services, serviceCount, reasons, nodes } = cause;
  return { key: `service ${services[0]} ${nodes}`, state: toned(cause.display), subject: links('service', services, serviceCount), reasons };
}

/**
 * Returns the VIPs whose problems no listed service reports.
 * @param {Api.ClusterStatus} status a brief one, which has only the VIPs with a problem
 * @param {Api.ServiceProblem[]} causes
 * @returns {Problem[]}
 */
function vipEntries({ vips }, causes) {
  const reported = causes.flatMap(({ reasons }) => reasons);
  return vips
    .map(({ address, reason, conflicts, display }) => ({
      key: `vip ${address}`,
      state: toned(display),
      subject: [h('a', { href: `/?${new URLSearchParams({ q: address })}` }, `VIP ${address}`)],
      reasons: [reason && !reported.some((text) => text.includes(`VIP ${address}: `)) ? reason : '', ...conflicts.filter((conflict) => !reported.some((text) => text.includes(conflict)))].filter(Boolean),
    }))
    .filter(({ reasons }) => reasons.length > 0);
}

/**
 * A single node is not expected to fail over, and the advice for two nodes already covers their risks. While a node is lost, the risks
 * are its effect.
 * @param {Api.ClusterStatus} status
 * @param {Problem[]} ofNodes
 * @returns {Problem[]}
 */
function clusterEntries(status, ofNodes) {
  const { warnings, redundancy, nodes } = status;
  const risks = nodes.length > 2 ? (redundancy?.risks ?? []) : [];
  const lost = ofNodes.find(({ state }) => state.tone === 'bad');
  if (risks.length > 0) lost?.effects?.push([`the cluster ${status.redundancyText.text}`]);
  const failover = [...warnings, ...(lost ? [] : risks.map(({ node, reason }) => `without ${node}, ${reason}`))];
  return Object.entries({ warning: status.problems, 'no failover': failover })
    .filter(([, reasons]) => reasons.length > 0)
    .map(([text, reasons]) => ({ key: text, state: { tone: 'warn', text }, subject: ['cluster'], reasons }));
}

/**
 * @param {'service' | 'node'} kind
 * @param {string[]} names
 * @param {number} [total] if the names are only the first
 * @returns {Child[]}
 */
function links(kind, names, total = names.length) {
  const shown = names.slice(0, NAMES_MAX);
  return [...shown.flatMap((name, index) => [index > 0 && ', ', linkTo(kind, name)]), total > shown.length && ` and ${formatInteger(total - shown.length)} more`];
}

/** @param {Problem} problem */
function view({ key, state, subject, reasons, effects = [] }) {
  const shown = place().kind === 'overview' ? reasons.slice(0, OVERVIEW_REASONS_MAX) : reasons;
  const more = reasons.length > shown.length && h('span', { class: 'muted' }, ` (and ${reasons.length - shown.length} more)`);
  const lines = shown.map((reason, index) => h('li', {}, reason, index === shown.length - 1 && more));
  return h('li', { key }, stateView(state.tone, state.text), h('span', { class: 'name' }, subject), h('ul', {}, lines, effects.map((effect) => h('li', {}, effect))));
}

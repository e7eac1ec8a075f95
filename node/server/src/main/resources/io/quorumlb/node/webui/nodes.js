import { render } from './dom.js';
import { DASH, formatInteger } from './format.js';
import { describeMaintenance, nodeRole } from './node-text.js';
import { Table, TRAFFIC_COLUMNS } from './table.js';
import { linkTo, note, stateView, statusView, toned } from './widgets.js';

/** The table of nodes. A cluster has at most 100, so the browser sorts them. */
const TONES = ['bad', 'warn', 'good', 'idle'];

/** @typedef {{node: Api.NodeStatus, state: ReturnType<typeof toned>, reason: string, verified: string, status: {traffic?: Api.Traffic}}} Row */

/** @type {Record<string, (row: Row) => number | undefined>} */
const KEYS = {
  state: ({ state }) => TONES.indexOf(state.tone),
  connections: ({ status: { traffic } }) => traffic?.openConnections,
  new_connections: ({ status: { traffic } }) => traffic?.newConnectionsPerSecond,
  received_bits: ({ status: { traffic } }) => traffic?.receivedBitsPerSecond,
  returned_bits: ({ status: { traffic } }) => traffic?.returnedBitsPerSecond,
};

/** @type {import('./table.js').Column<Row>[]} */
const COLUMNS = [
  { title: 'Node', sort: 'name', cell: ({ node, reason }) => [linkTo('node', node.node), note(reason)] },
  { title: 'State', sort: 'state', cell: ({ state }) => stateView(state.tone, state.text) },
  { title: 'Role', cell: ({ node }) => nodeRole(node) || DASH },
  { title: 'Verified', cell: ({ verified }) => verified },
  ...TRAFFIC_COLUMNS,
];
const table = new Table('nodes', 'node-', COLUMNS, ({ node }) => node.node);

/**
 * @param {Api.NodeStatus[]} nodes those to list
 * @param {Api.ClusterStatus} status
 * @param {Api.TrafficReport} traffic
 * @param {object} options
 * @param {Api.PoolStatus} [options.pool] shows the verification of this pool, not of all
 * @param {Set<string>} [options.explained] the nodes whose problems the page already shows
 */
export function showNodes(nodes, status, traffic, { pool, explained }) {
  const rows = nodes.map((node) => ({
    node,
    state: toned(node.state),
    reason: describeMaintenance(node.maintenance) || (explained?.has(node.node) ? '' : (node.problems[0] ?? '')),
    verified: pool ? verifiedPool(node) : verifiedPools(node, status),
    status: traffic.nodes.find((one) => one.node === node.node) ?? {},
  }));
  render('nodes', table.view(rows.toSorted(compare)));
  render('redundancy', [statusView(status.redundancyText)]);
}

/**
 * @param {Api.NodeStatus} node
 * @param {Api.ClusterStatus} status
 */
export function verifiedPools(node, { poolCount }) {
  return node.reachable && !node.witness ? `${formatInteger(node.verifiedPools)}/${formatInteger(poolCount)} pools` : DASH;
}

/** @param {Api.NodeStatus} node */
function verifiedPool(node) {
  return node.reachable && !node.witness ? node.poolVerification : DASH;
}

/**
 * @param {Row} one
 * @param {Row} other
 */
function compare(one, other) {
  const { orderBy, descending } = table.order();
  const sign = descending ? -1 : 1;
  const byName = one.node.node.localeCompare(other.node.node, 'en', { numeric: true });
  const key = KEYS[orderBy];
  if (!key) return sign * byName;
  const [first, second] = [key(one), key(other)];
  if (first === undefined || second === undefined) return Number(first === undefined) - Number(second === undefined) || byName;
  return sign * (first - second) || byName;
}

import { copy, element, lines, list, part, setText } from './dom.js';
import { duration, enumLabel, formatTime } from './format.js';

/** Renders the node table: reachability, readiness to forward and verified pools. */
const rows = element('nodes', HTMLTableElement).tBodies[0];

/** @param {Api.ClusterStatus} status */
export function showNodes({ nodes, pools }) {
  if (!rows) return;
  list(rows, nodes.map((node) => row(node, pools)), ({ name }) => name, () => copy('node'), fill);
}

/**
 * @param {Api.NodeStatus} node
 * @param {Api.PoolStatus[]} pools
 */
function row({ node, reachable, heard, ageMillis, report, maintenance }, pools) {
  const notes = maintenance ? [describeMaintenance(maintenance)] : [];
  if (!reachable) {
    const lastSeen = heard ? `no, for ${duration(ageMillis)}` : 'never seen';
    return { name: node, role: '', reachable: lastSeen, announced: 'unknown', verified: 'unknown', healthy: Boolean(maintenance), reasons: notes };
  }
  const lagging = laggingPools(report);
  const unverified = pools.filter((pool) => !report.pools.some((of) => of.poolId === pool.id && isVerified(of, pool)));
  const behind = pools.filter((pool) => lagging.has(pool.id) && !unverified.includes(pool));
  const gaps = tableGaps(report);
  return {
    name: node,
    role: enumLabel(report.role, 'RAFT_ROLE_'),
    reachable: 'yes',
    announced: report.announced ? 'yes' : 'no',
    verified: `${pools.length - unverified.length - behind.length}/${pools.length}`,
    healthy: (report.announced || Boolean(maintenance)) && unverified.length + behind.length === 0 && gaps.length === 0 && report.conditions.length === 0,
    reasons: [
      ...notes,
      ...(report.announced || maintenance ? [] : [report.notAnnouncedReason || 'it takes no traffic']),
      ...unverified.map((pool) => unverifiedReason(report.pools.find((of) => of.poolId === pool.id), pool)),
      ...behind.map((pool) => `pool ${pool.name}: ${lagging.get(pool.id)}`),
      ...gaps,
      ...report.conditions.map(({ code, text }) => `${text} [${code}]`),
    ],
  };
}

/**
 * Returns the reason why the switch lacks the current revision of a pool, by pool ID.
 * @param {NonNullable<Api.NodeStatus['report']>} report
 */
function laggingPools(report) {
  return new Map(report.datapath?.verifiedRevision?.laggingPools.map(({ poolId, reason }) => [poolId, reason]));
}

/** @param {NonNullable<Api.NodeStatus['report']>} report */
function tableGaps(report) {
  const table = report.datapath?.connectionTable;
  return table?.reason ? [`connection table ${enumLabel(table.state, 'CONNECTION_TABLE_STATE_')} because ${table.reason}`] : [];
}

/** @param {Api.NodeMaintenance} maintenance */
export function describeMaintenance({ reason, sinceMillis, by }) {
  return `in maintenance since ${formatTime(Number(sinceMillis))}${by && ` by ${by}`}${reason && `: ${reason}`}`;
}

/**
 * @param {Api.PoolReport} report
 * @param {Api.PoolStatus} pool
 */
function isVerified(report, pool) {
  return report.state === 'INSTALL_STATE_CONVERGED' && report.generation === pool.generation;
}

/**
 * @param {Api.PoolReport | undefined} report
 * @param {Api.PoolStatus} pool
 */
function unverifiedReason(report, pool) {
  if (!report) return `pool ${pool.name}: no report yet`;
  return `pool ${pool.name}: ${enumLabel(report.state, 'INSTALL_STATE_')}${report.detail && `, ${report.detail}`}`;
}

/**
 * @param {HTMLElement} element
 * @param {ReturnType<typeof row>} node
 */
function fill(element, node) {
  element.classList.toggle('out', !node.healthy);
  for (const name of /** @type {const} */ (['name', 'role', 'reachable', 'announced', 'verified'])) setText(part(element, name), node[name]);
  lines(part(element, 'reasons'), node.reasons);
}

import { duration, enumLabel, formatTime } from './format.js';

/** Describes the state and the problems of a node. */

/**
 * @param {Api.NodeStatus} node
 * @param {Api.ClusterStatus} status
 * @returns {{text: string, tone: import('./widgets.js').Tone}}
 */
export function nodeState(node, status) {
  if (node.maintenance) return { text: 'maintenance', tone: 'idle' };
  if (!node.reachable) return { text: 'unreachable', tone: 'bad' };
  const tone = nodeProblems(node, status).length > 0 ? 'warn' : 'good';
  if (node.witness) return { text: 'witness', tone };
  return node.report.announced ? { text: 'forwarding', tone } : { text: 'not forwarding', tone: 'bad' };
}

/** @param {Api.NodeStatus} node */
export function nodeRole({ reachable, report, voting }) {
  const raft = reachable ? enumLabel(report.role, 'RAFT_ROLE_') : '';
  const membership = voting === 'VOTING_ROLE_VOTER' ? '' : enumLabel(voting, 'VOTING_ROLE_').replace(' ', '-');
  return [raft, membership].filter(Boolean).join(', ');
}

/**
 * Returns one message for each problem that needs an operator. Maintenance explains the absence of a node.
 * @param {Api.NodeStatus} node
 * @param {Api.ClusterStatus} status
 */
export function nodeProblems({ reachable, heard, ageMillis, report, maintenance, witness }, { pools }) {
  if (!reachable) return maintenance ? [] : [heard ? `no report for ${duration(ageMillis)}` : 'never seen'];
  const withdrawn = report.announced || witness ? '' : report.notAnnouncedReason || 'it takes no traffic';
  return [
    ...(maintenance ? [] : [withdrawn, ...poolProblems(report, pools)]),
    tableProblem(report),
    ...report.conditions.map(({ code, text }) => `${text} [${code}]`),
  ].filter(Boolean);
}

/**
 * Returns why a node has not verified a pool, or the empty string if it has.
 * @param {Api.NodeReport} report
 * @param {Api.PoolStatus} pool
 */
export function unverifiedReason(report, pool) {
  const installed = report.pools.find(({ poolId }) => poolId === pool.id);
  if (!installed) return 'no report yet';
  if (installed.state !== 'INSTALL_STATE_CONVERGED') return `${enumLabel(installed.state, 'INSTALL_STATE_')}${installed.detail && `, ${installed.detail}`}`;
  if (installed.generation !== pool.generation) return `has generation ${installed.generation}, not ${pool.generation}`;
  return report.datapath?.verifiedRevision?.laggingPools.find(({ poolId }) => poolId === pool.id)?.reason ?? '';
}

/** @param {Api.NodeMaintenance | undefined} maintenance */
export function describeMaintenance(maintenance) {
  if (!maintenance) return '';
  const { reason, sinceMillis, by } = maintenance;
  return `in maintenance since ${formatTime(Number(sinceMillis))}${by && ` by ${by}`}${reason && `: ${reason}`}`;
}

/** @param {Api.NodeReport} report */
function tableProblem({ datapath }) {
  const table = datapath?.connectionTable;
  return table?.reason ? `connection table ${enumLabel(table.state, 'CONNECTION_TABLE_STATE_')} because ${table.reason}` : '';
}

/**
 * Groups the unverified pools of a brief report by their reason.
 * @param {Api.NodeReport} report
 * @param {Api.PoolStatus[]} pools
 */
function poolProblems(report, pools) {
  /** @type {Map<string, string[]>} */
  const names = new Map();
  for (const pool of pools.filter(({ id }) => report.pools.some(({ poolId }) => poolId === id))) {
    const reason = unverifiedReason(report, pool);
    if (reason) names.set(reason, [...(names.get(reason) ?? []), pool.name]);
  }
  return [...names].map(([reason, group]) => `${group.length === 1 ? 'pool' : 'pools'} ${group.join(', ')}: ${reason}`);
}

import { duration, enumLabel, formatTime } from './format.js';

/** Describes the state and the problems of a node. */

/** The conditions that the entry of a service or a VIP shows. */
const SHOWN_ELSEWHERE = ['pool-empty', 'second-primary', 'vip-conflict'];
const EFFECTS_OF_NO_QUORUM = ['no-leader', 'no-lease'];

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
export function nodeProblems({ node, reachable, heard, ageMillis, report, maintenance, witness }, status) {
  if (!reachable) return maintenance ? [] : [heard ? `no report for ${duration(ageMillis)}` : 'never seen'];
  const withdrawn = report.announced || witness ? '' : report.notAnnouncedReason || 'it takes no traffic';
  return [
    ...(maintenance ? [] : [withdrawn, ...poolProblems(report, status)]),
    tableProblem(report, status),
    ...conditionsOf(node, status),
  ].filter(Boolean);
}

/**
 * Returns the conditions of the whole cluster, which every node reports.
 * @param {Api.ClusterStatus} status
 */
export function clusterConditions(status) {
  return conditionsOf('', status);
}

/**
 * Returns the conditions that concern a node, whoever reports them, without the effects of a lost node or quorum.
 * @param {string} node empty for the cluster
 * @param {Api.ClusterStatus} status
 */
function conditionsOf(node, status) {
  const { nodes } = status;
  const lost = nodes.filter(({ reachable }) => !reachable).map((other) => `node/${other.node}`);
  const hidden = [...SHOWN_ELSEWHERE, ...(isLeaderless(status) ? EFFECTS_OF_NO_QUORUM : [])];
  const conditions = nodes
    .flatMap((reporter) => (reporter.reachable ? reporter.report.conditions : []))
    .filter(({ code, subject }) => (subject?.node ?? '') === node && !hidden.includes(code) && !lost.includes(subject?.object ?? ''));
  return [...new Set(conditions.map(({ code, text }) => `${text} [${code}]`))];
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

/**
 * Returns true if the responding node has no leader. The cluster's entry then stands for the effects on each node.
 * @param {Api.ClusterStatus} status
 */
function isLeaderless({ leaderlessMillis }) {
  return Number(leaderlessMillis) > 0;
}

/**
 * @param {Api.NodeReport} report
 * @param {Api.ClusterStatus} status
 */
function tableProblem({ datapath }, status) {
  const table = datapath?.connectionTable;
  if (isLeaderless(status) && table?.state === 'CONNECTION_TABLE_STATE_UNCONFIRMED') return '';
  return table?.reason ? `connection table ${enumLabel(table.state, 'CONNECTION_TABLE_STATE_')} because ${table.reason}` : '';
}

/**
 * Groups the unverified pools of a brief report by their reason.
 * @param {Api.NodeReport} report
 * @param {Api.ClusterStatus} status
 */
function poolProblems(report, status) {
  const reported = report.pools.filter(({ state }) => !isLeaderless(status) || state !== 'INSTALL_STATE_FROZEN');
  /** @type {Map<string, string[]>} */
  const names = new Map();
  for (const pool of status.pools.filter(({ id }) => reported.some(({ poolId }) => poolId === id))) {
    const reason = unverifiedReason(report, pool);
    if (reason) names.set(reason, [...(names.get(reason) ?? []), pool.name]);
  }
  return [...names].map(([reason, group]) => `${group.length === 1 ? 'pool' : 'pools'} ${group.join(', ')}: ${reason}`);
}

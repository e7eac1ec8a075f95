import { copy, element, lines, list, part, say } from './dom.js';
import { clock, duration, word } from './format.js';

/** The nodes: who is heard, announced, and has proven the table of every pool. */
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
  const aside = maintenance ? [maintained(maintenance)] : [];
  if (!reachable) {
    const silent = heard ? `silent for ${duration(ageMillis)}` : 'never heard';
    return { name: node, role: '', heard: silent, announced: 'not known', proven: 'not known', well: Boolean(maintenance), reasons: aside };
  }
  const unproven = pools.filter((pool) => !report.pools.some((of) => of.poolId === pool.id && isProven(of, pool)));
  return {
    name: node,
    role: word(report.role, 'RAFT_ROLE_'),
    heard: 'yes',
    announced: report.announced ? 'yes' : 'no',
    proven: `${pools.length - unproven.length}/${pools.length}`,
    well: (report.announced || Boolean(maintenance)) && unproven.length === 0 && report.problems.length === 0,
    reasons: [
      ...aside,
      ...(report.announced || maintenance ? [] : [report.notAnnouncedReason || 'its routes are withdrawn']),
      ...unproven.map((pool) => unprovenReason(report.pools.find((of) => of.poolId === pool.id), pool)),
      ...report.problems,
    ],
  };
}

/** @param {Api.NodeMaintenance} maintenance */
export function maintained({ reason, sinceMillis, by }) {
  return `in maintenance since ${clock(Number(sinceMillis))}${by && ` by ${by}`}${reason && `: ${reason}`}`;
}

/**
 * @param {Api.PoolReport} report
 * @param {Api.PoolStatus} pool
 */
function isProven(report, pool) {
  return report.state === 'INSTALL_STATE_CONVERGED' && report.generation === pool.generation;
}

/**
 * @param {Api.PoolReport | undefined} report
 * @param {Api.PoolStatus} pool
 */
function unprovenReason(report, pool) {
  if (!report) return `pool ${pool.name}: nothing yet`;
  return `pool ${pool.name}: ${word(report.state, 'INSTALL_STATE_')}${report.detail && `, ${report.detail}`}`;
}

/**
 * @param {HTMLElement} element
 * @param {ReturnType<typeof row>} node
 */
function fill(element, node) {
  element.classList.toggle('out', !node.well);
  for (const name of /** @type {const} */ (['name', 'role', 'heard', 'announced', 'proven'])) say(part(element, name), node[name]);
  lines(part(element, 'reasons'), node.reasons);
}

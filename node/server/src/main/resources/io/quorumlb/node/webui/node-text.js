import { enumLabel, formatTime } from './format.js';

/** Formats the fields of a node. */

/** @param {Api.NodeStatus} node */
export function nodeRole({ reachable, report, voting }) {
  const raft = reachable ? enumLabel(report.role, 'RAFT_ROLE_') : '';
  const membership = voting === 'VOTING_ROLE_VOTER' ? '' : enumLabel(voting, 'VOTING_ROLE_').replace(' ', '-');
  return [raft, membership].filter(Boolean).join(', ');
}

/** @param {Api.NodeMaintenance | undefined} maintenance */
export function describeMaintenance(maintenance) {
  if (!maintenance) return '';
  const { reason, sinceMillis, by } = maintenance;
  return `in maintenance since ${formatTime(Number(sinceMillis))}${by && ` by ${by}`}${reason && `: ${reason}`}`;
}

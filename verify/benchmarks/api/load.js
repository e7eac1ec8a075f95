// Creates and deletes the pools of the API benchmark.

import { setTimeout as pause } from 'node:timers/promises';
import { status } from '../../js-client/cluster.js';

/** The name prefix of all benchmark objects. */
export const PREFIX = 'bench-';

const FIRST_PORT = 10_000;
const APPLY_MILLIS = 60_000;
const SETTLE_MILLIS = 600_000;
const TRIES = 60;
const PAUSE_MILLIS = 500;

/**
 * Returns a manifest of pools whose members are spread over the hosts, each on its own port. Nothing listens on those ports:
 * the monitor probes a common port at a long interval, so that the benchmark measures the control plane.
 *
 * @param values the options segment, host (repeated) and probe-port
 * @param segments segments to create with them
 */
export function siteOf(values, segments, pools, membersOfEach) {
  const site = { segments, pools: [], members: [], listeners: [] };
  for (let pool = 0; pool < pools; pool++) {
    const name = `${PREFIX}${pool}`;
    site.pools.push({
      name,
      slots: 256,
      monitor: {
        type: 'MONITOR_TYPE_TCP',
        port: Number(values['probe-port']),
        interval_millis: 120_000,
        timeout_millis: 5_000,
        rise: 1,
        fall: 10,
      },
    });
    for (let member = 0; member < membersOfEach; member++) {
      const number = pool * membersOfEach + member;
      const host = values.host[number % values.host.length];
      site.members.push({
        name: `m${member}`,
        pool: name,
        segment: values.segment,
        address: `${host}:${FIRST_PORT + Math.floor(number / values.host.length)}`,
        weight: 100,
        admin: 'ADMIN_STATE_ENABLED',
      });
    }
  }
  return site;
}

/** Applies a manifest as one revision. Resolves to the response time in milliseconds. */
export async function apply(cluster, site) {
  const start = performance.now();
  const { revision } = await cluster.write('Apply', { site, brief: true }, {}, APPLY_MILLIS);
  const millis = performance.now() - start;
  // The response means that the write is committed; after so large a write, this node may not have applied it yet.
  await cluster.reached(revision);
  return millis;
}

/** Resolves to the benchmark's members that take no traffic, in one pool or in all. */
async function waitingMembers(cluster, pool = '') {
  const listed = await cluster.list('ListMembers', 'members', { pool });
  return listed.filter(({ member, slots }) => member.pool.startsWith(PREFIX) && slots === 0);
}

/**
 * Waits until every benchmark member is eligible and every node has verified every pool. Resolves to the seconds.
 *
 * Listing all members would slow the cluster down, so it is repeated only when the last pool that was waiting is complete
 * and the cluster has converged.
 */
export async function settled(cluster) {
  const begin = Date.now();
  let lastWaiting = `${PREFIX}0`;
  let problem = '';
  while (Date.now() < begin + SETTLE_MILLIS) {
    try {
      const { converged, verdict } = await cluster.call('GetClusterStatus', { brief: true });
      problem = converged ? `members of pool ${lastWaiting} take no traffic` : verdict;
      if (converged && (await waitingMembers(cluster, lastWaiting)).length === 0) {
        const waiting = await waitingMembers(cluster);
        if (waiting.length > 0) {
          lastWaiting = waiting.at(-1).member.pool;
        } else if ((await cluster.call('GetClusterStatus', { brief: true })).converged) {
          return (Date.now() - begin) / 1_000;
        }
      }
    } catch (error) {
      // A node rejects reads while it is more than five seconds behind, as it can be right after a large write.
      if (error.code !== status.UNAVAILABLE) {
        throw error;
      }
      problem = error.message;
    }
    await pause(500);
  }
  throw new Error(`not settled after ${SETTLE_MILLIS / 1_000} s: ${problem}`);
}

/** Deletes all objects of the measurement, and a segment if it was made for it. */
export async function removeAll(cluster, segment) {
  for (let tries = 1; ; tries++) {
    const { site, revision } = await cluster.call('Export', {}, APPLY_MILLIS);
    const ours = ({ name }) => name.startsWith(PREFIX);
    for (const kind of ['pools', 'listeners', 'load_balancers', 'prefix_lists']) {
      site[kind] = site[kind].filter((object) => !ours(object));
    }
    site.members = site.members.filter(({ pool }) => !pool.startsWith(PREFIX));
    site.segments = site.segments.filter(({ name }) => name !== segment);
    try {
      // Prune deletes everything else, so the manifest must be the current configuration without the benchmark's objects.
      const less = await cluster.write('Apply', { site, prune: true }, { expected_revision: revision }, APPLY_MILLIS);
      await cluster.reached(less.revision);
      return;
    } catch (refusal) {
      if (refusal.code !== status.ABORTED || tries === TRIES) {
        throw refusal;
      }
      await pause(PAUSE_MILLIS);
    }
  }
}

import { call } from './api.js';
import { Timeline } from './timeline.js';

/**
 * Fetches the node's view of the cluster. Small responses are fetched on every refresh. A pool's slot table and its full member list are
 * fetched only while they are visible, and only after they have changed.
 */
const TROUBLED_MAX = 100;
const PAGE = 1_000;

export class Cluster {
  constructor() {
    this.timeline = new Timeline();
    this.authorised = false;
    /** @type {Map<string, {state: string, troubled: number[], members: Api.MemberStatus[]}>} */
    this.members = new Map();
    /** @type {{pool: string, state: string, slots: Api.Slots} | undefined} */
    this.table = undefined;
  }

  /**
   * @param {string[]} opened pools whose members are all shown
   * @param {string} chosen pool whose slots are shown; empty for the first
   * @returns {Promise<ClusterView>}
   */
  async refresh(opened, chosen) {
    // Make one call first, so that missing credentials cause one rejection and not one per call.
    if (!this.authorised) await call('ListServices', {});
    this.authorised = true;
    const [services, status, troubled] = await Promise.all([
      call('ListServices', {}),
      call('GetClusterStatus', {}),
      call('ListMembers', { troubled: true, pageSize: TROUBLED_MAX }),
      this.timeline.follow(),
    ]);
    const pool = status.pools.find((one) => one.name === chosen) ?? status.pools[0];
    const shown = status.pools.filter((one) => opened.includes(one.name));
    await Promise.all([pool && this.slots(pool), ...shown.map((one) => this.membersOf(one, status.revision, troubled))]);
    for (const name of this.members.keys()) if (!opened.includes(name)) this.members.delete(name);
    return {
      services,
      status,
      troubled: troubled.members,
      moreTroubled: troubled.nextPageToken !== '',
      members: new Map([...this.members].map(([name, cached]) => [name, current(cached.members, troubled.members)])),
      slots: pool && this.table?.pool === pool.name ? { pool: pool.name, table: this.table.slots } : undefined,
      changes: this.timeline.changes,
    };
  }

  /** @param {Api.PoolStatus} pool */
  async slots(pool) {
    if (this.table?.pool === pool.name && this.table.state === pool.generation) return;
    this.table = { pool: pool.name, state: pool.generation, slots: await call('GetPoolSlots', { pool: pool.name }) };
  }

  /**
   * Fetches a pool's members unless the cache is current. Healthy members change only with the revision or the generation, and unhealthy
   * ones are fetched on every refresh. The list is therefore also fetched again when a member recovers.
   * @param {Api.PoolStatus} pool
   * @param {string} revision
   * @param {Api.Members} troubled
   */
  async membersOf(pool, revision, troubled) {
    const state = `${revision}/${pool.generation}`;
    const ids = troubled.members.map((status) => status.member.id);
    const cached = this.members.get(pool.name);
    const complete = troubled.nextPageToken === '';
    if (complete && cached?.state === state && cached.troubled.every((id) => ids.includes(id))) return;
    const members = [];
    for (let next = { pageToken: '', more: true }; next.more; ) {
      const page = await call('ListMembers', { pool: pool.name, pageSize: PAGE, pageToken: next.pageToken });
      members.push(...page.members);
      next = { pageToken: page.nextPageToken, more: page.nextPageToken !== '' };
    }
    this.members.set(pool.name, { state, troubled: ids, members });
  }
}

/**
 * Overlays cached members with the latest status of the unhealthy ones.
 * @param {Api.MemberStatus[]} members
 * @param {Api.MemberStatus[]} troubled
 */
function current(members, troubled) {
  const now = new Map(troubled.map((status) => [status.member.id, status]));
  return members.map((status) => now.get(status.member.id) ?? status);
}

/**
 * @typedef {object} ClusterView
 * @property {Api.Services} services
 * @property {Api.ClusterStatus} status
 * @property {Api.MemberStatus[]} troubled
 * @property {boolean} moreTroubled
 * @property {Map<string, Api.MemberStatus[]>} members all members of the expanded pools, by pool
 * @property {{pool: string, table: Api.Slots} | undefined} slots
 * @property {import('./timeline.js').Change[]} changes newest first
 */

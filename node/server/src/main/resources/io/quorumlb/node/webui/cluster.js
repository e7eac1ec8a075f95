import { ask } from './api.js';
import { Timeline } from './timeline.js';

/**
 * What the node says of the cluster. Small answers are asked for at each look; a pool's table and all of its members only when somebody wants to
 * see them and they have changed.
 */
const TROUBLED_MAX = 100;
const PAGE = 1_000;

export class Cluster {
  constructor() {
    this.timeline = new Timeline();
    this.letIn = false;
    /** @type {Map<string, {state: string, troubled: number[], members: Api.MemberStatus[]}>} */
    this.members = new Map();
    /** @type {{pool: string, state: string, slots: Api.Slots} | undefined} */
    this.table = undefined;
  }

  /**
   * @param {string[]} opened pools whose members are all shown
   * @param {string} chosen pool whose slots are shown; empty for the first
   * @returns {Promise<Figures>}
   */
  async look(opened, chosen) {
    // Who is not let in is refused once, not once for each call.
    if (!this.letIn) await ask('ListServices', {});
    this.letIn = true;
    const [services, status, troubled] = await Promise.all([
      ask('ListServices', {}),
      ask('GetClusterStatus', {}),
      ask('ListMembers', { troubled: true, pageSize: TROUBLED_MAX }),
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
      members: new Map([...this.members].map(([name, known]) => [name, current(known.members, troubled.members)])),
      slots: pool && this.table?.pool === pool.name ? { pool: pool.name, table: this.table.slots } : undefined,
      changes: this.timeline.changes,
    };
  }

  /** @param {Api.PoolStatus} pool */
  async slots(pool) {
    if (this.table?.pool === pool.name && this.table.state === pool.generation) return;
    this.table = { pool: pool.name, state: pool.generation, slots: await ask('GetPoolSlots', { pool: pool.name }) };
  }

  /**
   * All members of a pool change only with the configuration and the generation, but for those in trouble, which come at each look: they are
   * asked for anew as soon as one of them is well again.
   * @param {Api.PoolStatus} pool
   * @param {string} revision
   * @param {Api.Members} troubled
   */
  async membersOf(pool, revision, troubled) {
    const state = `${revision}/${pool.generation}`;
    const ids = troubled.members.map((status) => status.member.id);
    const known = this.members.get(pool.name);
    const complete = troubled.nextPageToken === '';
    if (complete && known?.state === state && known.troubled.every((id) => ids.includes(id))) return;
    const members = [];
    for (let next = { pageToken: '', more: true }; next.more; ) {
      const page = await ask('ListMembers', { pool: pool.name, pageSize: PAGE, pageToken: next.pageToken });
      members.push(...page.members);
      next = { pageToken: page.nextPageToken, more: page.nextPageToken !== '' };
    }
    this.members.set(pool.name, { state, troubled: ids, members });
  }
}

/**
 * Returns the members as they are now.
 * @param {Api.MemberStatus[]} members
 * @param {Api.MemberStatus[]} troubled
 */
function current(members, troubled) {
  const now = new Map(troubled.map((status) => [status.member.id, status]));
  return members.map((status) => now.get(status.member.id) ?? status);
}

/**
 * @typedef {object} Figures
 * @property {Api.Services} services
 * @property {Api.ClusterStatus} status
 * @property {Api.MemberStatus[]} troubled
 * @property {boolean} moreTroubled
 * @property {Map<string, Api.MemberStatus[]>} members all of the opened pools, by pool
 * @property {{pool: string, table: Api.Slots} | undefined} slots
 * @property {import('./timeline.js').Change[]} changes newest first
 */

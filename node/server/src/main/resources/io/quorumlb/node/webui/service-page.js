import { call } from './api.js';
import { Changes } from './changes.js';
import { h, render } from './dom.js';
import { enumLabel, formatCount, formatInteger, formatTime, labelTexts } from './format.js';
import { describeSource, showHeading, showSections } from './layout.js';
import { loadMembers, showMembers } from './members.js';
import { showNodes } from './nodes.js';
import { showProblems } from './problems.js';
import { pathOf } from './route.js';
import { forwardingMode, isTroubled, servingPool } from './service-text.js';
import { showSlots } from './slots.js';
import { showSimulated, showTraffic, TrafficHistory } from './traffic.js';
import { factsView, linkTo, statusView, toned } from './widgets.js';

/** The page of one service. */
export class ServicePage {
  /** @param {import('./route.js').Place} place */
  constructor(place) {
    this.place = place;
    this.history = new TrafficHistory(place);
    this.changes = new Changes(place);
    /** @type {{version: string, pool?: Api.Pool, slots: Api.Slots} | undefined} */
    this.cached = undefined;
  }

  /** Fetches the page's data, and returns the function that renders it. */
  async load() {
    const found = await call('SearchServices', { service: this.place.name });
    const { services: [match], traffic } = found;
    if (!match) throw new Error('the response lacks the service');
    const service = match.status;
    const { listener, display } = service;
    const poolName = servingPool(listener);
    const [status, members] = await Promise.all([
      call('GetClusterStatus', { brief: true, pool: poolName }),
      loadMembers(this.place),
      // A tenant may see the state of another's service, but not its traffic.
      service.traffic && this.history.load(),
      this.changes.load(),
    ]);
    const poolStatus = status.pools.find(({ name }) => name === poolName);
    const { pool, slots } = await this.loadPool(poolName, `${poolStatus?.generation} ${this.changes.changes[0]?.entry.change.index} ${handovers(status, poolStatus)}`);
    return () => {
      showHeading({ title: display.port ? `Port ${display.port} of ${service.service}` : this.place.name, state: toned(display.state), detail: describeSource(status), cluster: status.clusterId });
      const problems = showProblems(status, [], found).any;
      showSections({ facts: true, problems, traffic: true, members: true, nodes: true, slots: slots.owners.length > 0, changes: true });
      render('facts', factsView([...serviceFacts(match), ...poolFacts(listener, pool)]));
      showSimulated(traffic);
      showTraffic(found, this.history.points);
      showMembers(members, status);
      showNodes(status.nodes, status, traffic, { pool: poolStatus });
      render('slots-scope', match.ports.some((port) => servingPool(port.listener) !== poolName) && `of port ${match.ports[0]?.display.port}`);
      showSlots(slots);
      this.changes.show();
    };
  }

  /**
   * Fetches the pool's settings and its slot table, which is large, unless they are unchanged.
   * @param {string} name
   * @param {string} version differs after a change of either
   */
  async loadPool(name, version) {
    if (this.cached?.version !== version) {
      const [{ pools: [pool] }, slots] = await Promise.all([call('ListPools', { name }), call('GetPoolSlots', { pool: name })]);
      this.cached = { version, pool, slots };
    }
    return this.cached;
  }
}

/**
 * Returns a text that differs once a handover of the pool has begun or ended, which needs no generation.
 * @param {Api.ClusterStatus} status
 * @param {Api.PoolStatus | undefined} pool
 */
function handovers({ nodes, answeredBy }, pool) {
  return nodes.find(({ node }) => node === answeredBy)?.report?.pools.find(({ poolId }) => poolId === pool?.id)?.handoverRevision;
}

/**
 * @param {Api.ServiceMatch} match
 * @returns {Parameters<typeof factsView>[0]}
 */
function serviceFacts({ status: service, address, ports, wholeService }) {
  const { listener, vipOwned, vipOwner, vipProvisionalHolder, nodes, sinceMillis, display } = service;
  const holder = vipProvisionalHolder || vipOwner;
  const owner = holder ? [vipProvisionalHolder ? 'ARP/ND, provisionally by ' : 'ARP/ND, by ', linkTo('node', holder)] : 'ARP/ND, no owner';
  const labels = labelTexts(listener.labels).flatMap((label) => [h('a', { class: 'label', href: `/?${new URLSearchParams({ label })}` }, label), ' ']);
  return [
    ['Service', wholeService && [linkTo('service', wholeService.service), ' ', statusView(wholeService.display.state)]],
    ['Address', address],
    ['Ports', ports.map(portView)],
    ['Announced', vipOwned ? owner : `BGP, by ${nodes} ${nodes === 1 ? 'node' : 'nodes'}`],
    ['Forwarding', forwardingMode(service)],
    ['Serving', `${display.membersPhrase}${sinceMillis === '0' ? '' : `, since ${formatTime(Number(sinceMillis))}`}`],
    ['Handshakes', display.handshakes],
    ['Rate limit', listener.maxNewConnectionsPerSecond > 0 && `${formatInteger(listener.maxNewConnectionsPerSecond)} new connections/s per node`],
    ['Limit per client', listener.maxNewConnectionsPerSecondPerClient > 0 && `${formatInteger(listener.maxNewConnectionsPerSecondPerClient)} new connections/s per node`],
    ['Notes', [...(isTroubled(service) ? [] : service.reasons), ...service.notes].join('; ')],
    ['Load balancer', listener.loadBalancer],
    ['Labels', labels],
  ];
}

/**
 * Returns the state of one port, with a link to the page of its listener unless that has the service's name.
 * @param {Api.Service} port
 */
function portView({ listener, service, targetPort, display: { port, state, members } }) {
  const name = listener.name === service ? port : h('a', { href: pathOf('service', listener.name) }, port);
  return h('span', { class: 'line' }, name, targetPort > 0 && targetPort !== listener.port && `→${targetPort}`, ' ', statusView(state), ` ${members}`);
}

/**
 * @param {Api.Listener} listener
 * @param {Api.Pool | undefined} pool
 * @returns {Parameters<typeof factsView>[0]}
 */
function poolFacts({ pool: name, whenEmpty, fallbackPool }, pool) {
  const monitor = pool?.monitor;
  return [
    ['Pool', name],
    ['Balance', pool && balanceMethod(pool)],
    ['Connection limit', Boolean(pool?.memberMaxConnections) && `${formatCount(pool?.memberMaxConnections)} per member`],
    ['Health check', monitor && `${enumLabel(monitor.type, 'MONITOR_TYPE_')} ${monitor.path} every ${monitor.intervalMillis / 1000} s`],
    ['When empty', `${enumLabel(whenEmpty, 'EMPTY_POLICY_').replace('unspecified', 'drop')} ${fallbackPool}`],
  ];
}

/** @param {Api.Pool} pool */
function balanceMethod({ singlePrimary, balance }) {
  return singlePrimary ? 'single primary' : enumLabel(balance, 'BALANCE_METHOD_').replace('unspecified', 'hash');
}

import { ApiError, call } from './api.js';
import { Changes } from './changes.js';
import { h, render } from './dom.js';
import { formatInteger } from './format.js';
import { describeSource, showHeading, showSections } from './layout.js';
import { loadMembers, showMembers } from './members.js';
import { describeMaintenance, nodeRole } from './node-text.js';
import { verifiedPools } from './nodes.js';
import { showProblems } from './problems.js';
import { loadServices, showServices } from './services.js';
import { showSimulated, showTraffic, TrafficHistory } from './traffic.js';
import { factsView, toned } from './widgets.js';

/** The page of one node. Its services and members show only the traffic through this node. */
const NOT_FOUND = 404;

export class NodePage {
  /** @param {import('./route.js').Place} place */
  constructor(place) {
    this.place = place;
    this.history = new TrafficHistory(place);
    this.changes = new Changes(place);
  }

  /** Fetches the page's data, and returns the function that renders it. */
  async load() {
    const status = await call('GetClusterStatus', { brief: true });
    const node = status.nodes.find((one) => one.node === this.place.name);
    if (!node) throw new ApiError(NOT_FOUND, 'NOT_FOUND', `The nodes are ${status.nodes.map((one) => one.node).join(', ')}.`);
    const forwards = !node.witness;
    const [services, members] = await Promise.all([
      forwards && loadServices(node.node),
      loadMembers(this.place),
      forwards && this.history.load(),
      this.changes.load(),
    ]);
    return () => {
      showHeading({ title: node.node, state: toned(node.state), detail: describeSource(status), cluster: status.clusterId });
      const problems = showProblems(status, [node]).any;
      showSections({ facts: true, problems, traffic: forwards, services: forwards, members: true, changes: true });
      render('facts', factsView([
        ['Role', nodeRole(node)],
        ['Maintenance', describeMaintenance(node.maintenance)],
        forwards ? ['Verified', verifiedPools(node, status)] : ['Witness', 'votes and probes, but forwards nothing'],
        ...(node.reachable && forwards ? reportFacts(node.report) : []),
        ['Owned VIPs', ownedVips(node)],
      ]));
      showMembers(members, status);
      this.changes.show();
      if (!services) return;
      showSimulated(services.traffic);
      showTraffic(services, this.history.points);
      showServices(services);
    };
  }
}

/** @param {Api.NodeStatus} node */
function ownedVips({ ownedVips: first, ownedVipCount }) {
  const links = first.map((address) => h('a', { class: 'line', href: `/?${new URLSearchParams({ q: address })}` }, address));
  return [...links, ownedVipCount > first.length && `and ${formatInteger(ownedVipCount - first.length)} more`];
}

/**
 * @param {Api.NodeReport} report
 * @returns {Parameters<typeof factsView>[0]}
 */
function reportFacts({ datapath, routes, segmentAddresses }) {
  const lines = (/** @type {string[]} */ texts) => texts.map((text) => h('span', { class: 'line' }, text));
  const kind = { system: 'kernel datapath', netdev: 'userspace datapath' }[datapath?.datapathType ?? ''];
  return [
    ['Open vSwitch', datapath && [datapath.connected ? 'connected' : 'not connected', datapath.version, kind].filter(Boolean).join(', ')],
    ['BGP sessions', lines((routes?.sessions ?? []).map(({ name, state }) => `${name}: ${state}`))],
    ['Addresses', lines(segmentAddresses.map(({ segment, address }) => `${address} in ${segment}`))],
  ];
}

import { call } from './api.js';
import { Changes } from './changes.js';
import { searchText } from './filters.js';
import { describeSource, showHeading, showSections } from './layout.js';
import { loadMembers, showMembers } from './members.js';
import { showNodes } from './nodes.js';
import { showProblems } from './problems.js';
import { loadServices, showServices } from './services.js';
import { showSimulated, showTraffic, TrafficHistory } from './traffic.js';
import { toned } from './widgets.js';

/** The overview of the cluster. During a search it shows only the matching services and nodes. */
export class OverviewPage {
  /** @param {import('./route.js').Place} place */
  constructor(place) {
    this.place = place;
    this.history = new TrafficHistory(place);
    this.changes = new Changes(place);
  }

  /** Fetches the page's data, and returns the function that renders it. */
  async load() {
    const words = searchText('q').toLowerCase();
    const whole = words === '';
    const [services, status, members] = await Promise.all([
      loadServices(''),
      call('GetClusterStatus', { brief: true }),
      whole ? loadMembers(this.place) : undefined,
      whole && this.history.load(),
      whole && this.changes.load(),
    ]);
    return () => {
      const { traffic } = services;
      const nodes = status.nodes.filter(({ node }) => node.includes(words));
      showHeading({ ...summary(services, status), detail: describeSource(status), cluster: status.clusterId });
      const listed = whole ? showProblems(status, status.nodes, services) : undefined;
      showSections({ problems: listed?.any, traffic: whole, services: true, members: Boolean(members?.total), nodes: nodes.length > 0, changes: whole });
      showSimulated(traffic);
      showServices(services, listed?.services);
      showNodes(nodes, status, traffic, { explained: listed?.nodes });
      if (!members) return;
      showTraffic(services, this.history.points);
      showMembers(members, status);
      this.changes.show();
    };
  }
}

/**
 * A lost quorum outranks the states of the services, which may be outdated.
 * @param {Api.FoundServices} services
 * @param {Api.ClusterStatus} status
 */
function summary({ headline }, { quorumLoss }) {
  const lost = quorumLoss?.state.text.replace(/^./, (letter) => letter.toUpperCase());
  return { title: lost ? `${lost}: ${headline.text}` : headline.text, state: { tone: toned(quorumLoss?.state ?? headline).tone } };
}

import { call } from './api.js';
import { Changes } from './changes.js';
import { searchText } from './filters.js';
import { count, formatInteger } from './format.js';
import { describeSource, showHeading, showSections } from './layout.js';
import { loadMembers, showMembers } from './members.js';
import { showNodes } from './nodes.js';
import { showProblems } from './problems.js';
import { loadServices, showServices, sum } from './services.js';
import { showSimulated, showTraffic, TrafficHistory } from './traffic.js';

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
      const { all, traffic } = services;
      const nodes = status.nodes.filter(({ node }) => node.includes(words));
      showHeading({ ...summary(all), detail: describeSource(status), cluster: status.clusterId });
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
 * @param {Api.ServiceCounts} counts
 * @returns {{title: string, state: {tone: import('./widgets.js').Tone}}}
 */
function summary(counts) {
  const { down, degraded, serving, idle } = counts;
  const active = count(sum(counts) - idle, 'service', 'services');
  if (down > 0) return { title: `${formatInteger(down)} of ${active} down${degraded > 0 ? `, ${formatInteger(degraded)} degraded` : ''}`, state: { tone: 'bad' } };
  if (degraded > 0) return { title: `${formatInteger(degraded)} of ${active} degraded`, state: { tone: 'warn' } };
  if (serving > 0) return { title: `${formatInteger(serving)} of ${active} serving`, state: { tone: 'good' } };
  return { title: idle > 0 ? `${count(idle, 'service is', 'services are')} idle` : 'No services yet', state: { tone: 'idle' } };
}

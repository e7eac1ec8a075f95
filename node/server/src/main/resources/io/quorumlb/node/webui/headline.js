import { element, escapeControls, setText } from './dom.js';
import { count, enumLabel } from './format.js';

/** Renders the headline, which summarises the state of all services. */
const headline = element('headline', HTMLHeadingElement);

/** @param {import('./cluster.js').ClusterView} view */
export function showHeadline({ services: { services, verdict, answeredBy }, status }) {
  const { text, state } = summary(services);
  setText(headline, text);
  if (headline.className !== state) headline.className = state;
  setText(element('cluster', HTMLElement), status.clusterId);
  setText(element('source', HTMLElement), `${verdict} · reported by ${answeredBy}`);
  document.title = escapeControls(`${text} · ${status.clusterId}`);
}

/** @param {Api.Service[]} services */
function summary(services) {
  const inState = (/** @type {string} */ state) => services.filter((service) => service.state === `SERVICE_STATE_${state}`).length;
  const active = services.length - inState('IDLE');
  const all = count(active, 'service', 'services');
  const troubled = ['DOWN', 'DEGRADED'].filter((state) => inState(state) > 0);
  if (troubled[0]) {
    const text = troubled.map((state, index) => `${inState(state)}${index === 0 ? ` of ${all}` : ''} ${enumLabel(state, '')}`).join(', ');
    return { text, state: enumLabel(troubled[0], '') };
  }
  if (services.length === 0) return { text: 'No services yet', state: 'idle' };
  return { text: `${active} of ${all} serving`, state: 'serving' };
}

import { element, plain, say } from './dom.js';
import { count, word } from './format.js';

/** The first thing to see: whether everybody is served. */
const headline = element('headline', HTMLHeadingElement);

/** @param {import('./cluster.js').Figures} figures */
export function showHeadline({ services: { services, verdict, answeredBy }, status }) {
  const { text, state } = summary(services);
  say(headline, text);
  if (headline.className !== state) headline.className = state;
  say(element('cluster', HTMLElement), status.clusterId);
  say(element('source', HTMLElement), `${verdict} · told by ${answeredBy}`);
  document.title = plain(`${text} · ${status.clusterId}`);
}

/** @param {Api.Service[]} services */
function summary(services) {
  const inState = (/** @type {string} */ state) => services.filter((service) => service.state === `SERVICE_STATE_${state}`).length;
  const all = count(services.length - inState('IDLE'), 'service', 'services');
  const troubled = ['DOWN', 'DEGRADED'].filter((state) => inState(state) > 0);
  if (troubled[0]) {
    const text = troubled.map((state) => `${inState(state)} ${word(state, '')}`).join(', ');
    return { text: `${text} of ${all}`, state: word(troubled[0], '') };
  }
  if (services.length === 0) return { text: 'There is no service yet', state: 'idle' };
  return { text: all.startsWith('1 ') ? 'The one service is served' : `All ${all} are served`, state: 'serving' };
}

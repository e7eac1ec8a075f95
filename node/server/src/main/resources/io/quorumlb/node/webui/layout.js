import { showTitle } from './connection.js';
import { h, render, setVisible } from './dom.js';
import { place } from './route.js';
import { stateView } from './widgets.js';

/** The heading of a page and the choice of its sections. All pages share the sections of one document. */
const SECTIONS = /** @type {const} */ (['problems', 'facts', 'traffic', 'services', 'members', 'nodes', 'slots', 'changes']);

/**
 * @param {object} heading
 * @param {string} heading.title
 * @param {{tone: import('./widgets.js').Tone, text?: string}} [heading.state] colours the title if it has no text
 * @param {string} [heading.detail]
 * @param {string} [heading.cluster] its ID
 */
export function showHeading({ title, state, detail = '', cluster }) {
  const { kind } = place();
  const marked = state && !state.text ? stateView(state.tone, title) : title;
  render('headline', marked, state?.text && [' ', h('span', { class: `state beside ${state.tone}` }, state.text)]);
  render('detail', detail);
  render('breadcrumb', kind !== 'overview' && [h('a', { href: '/' }, 'Overview'), ` / ${kind}`]);
  if (cluster) render('cluster', cluster);
  showTitle([title, state?.text].filter(Boolean).join(' · '), cluster);
}

/** @param {Partial<Record<(typeof SECTIONS)[number], boolean>>} visible */
export function showSections(visible) {
  for (const name of SECTIONS) setVisible(`${name}-section`, visible[name] ?? false);
}

/**
 * Shows a message in place of a page.
 * @param {string} title
 * @param {string} [detail]
 */
export function showMessage(title, detail) {
  showHeading({ title, detail });
  showSections({});
}

/** @param {Api.ClusterStatus} status */
export function describeSource({ verdict, answeredBy }) {
  return `${verdict} · reported by ${answeredBy}`;
}

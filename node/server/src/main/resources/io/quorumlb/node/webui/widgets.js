import { h } from './dom.js';
import { labelTexts } from './format.js';
import { pathOf } from './route.js';

/** The small elements that several sections share. */

/** @typedef {'good' | 'warn' | 'bad' | 'idle'} Tone */

/** @type {Record<string, Tone>} */
const TONES = { STATUS_SEVERITY_GOOD: 'good', STATUS_SEVERITY_WARNING: 'warn', STATUS_SEVERITY_ERROR: 'bad' };

/**
 * Returns the text and the colour of a state that the node has decided.
 * @param {Api.StatusText} state
 */
export function toned({ text, severity }) {
  return { text, tone: TONES[severity] ?? 'idle' };
}

/** @param {Api.StatusText} state */
export function statusView(state) {
  return stateView(toned(state).tone, state.text);
}

/**
 * Returns a state. Its marker differs in shape as well as in colour.
 * @param {Tone} tone
 * @param {string} text
 */
export function stateView(tone, text) {
  return h('span', { class: `state ${tone}` }, text);
}

/**
 * @param {'service' | 'node'} kind
 * @param {string} name
 */
export function linkTo(kind, name) {
  return h('a', { href: pathOf(kind, name), class: 'name' }, name);
}

/**
 * Returns a line of secondary text; nothing if the text is empty.
 * @param {string} text
 */
export function note(text) {
  return text !== '' && h('span', { class: 'note' }, text);
}

/** @param {Record<string, string>} labels */
export function labelsView(labels) {
  return labelTexts(labels).flatMap((text) => [' ', h('span', { class: 'label' }, text)]);
}

/**
 * Returns one choice of a filter.
 * @param {string} href
 * @param {boolean} chosen
 * @param {...import('./dom.js').Child} content
 */
export function choice(href, chosen, ...content) {
  return h('a', { href, 'aria-current': chosen }, ...content);
}

/**
 * Returns the entries of a description list, without those that have no value.
 * @param {[string, import('./dom.js').Child | import('./dom.js').Child[]][]} facts
 */
export function factsView(facts) {
  return facts
    .map(([term, value]) => ({ term, description: h('dd', {}, value) }))
    .filter(({ description }) => description.children.length > 0)
    .map(({ term, description }) => h('div', { key: term }, h('dt', {}, term), description));
}

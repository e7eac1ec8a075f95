/**
 * Describes elements as plain data and patches the document to match. Only differences are written, so a refresh keeps the focus and the
 * selection. User-supplied data is only ever set as text.
 */

/**
 * @typedef {Record<string, string | number | boolean | undefined>} Attributes `key` identifies an element among its siblings, and a name
 *   that starts with `--` is a custom CSS property. False and undefined leave an attribute out.
 * @typedef {{tag: string, attributes: Attributes, children: (View | string)[]}} View
 * @typedef {View | string | number | false | undefined} Child false, undefined and the empty string are left out
 */

/** @type {WeakMap<Node, {key: string, attributes: Attributes}>} */
const rendered = new WeakMap();

/**
 * Returns the element of the document with the id.
 * @template {HTMLElement} E
 * @param {string} id
 * @param {new () => E} type the expected class
 * @returns {E}
 */
export function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`the page has no ${type.name} '${id}'`);
  return found;
}

/**
 * Describes an element.
 * @param {string} tag
 * @param {Attributes} attributes
 * @param {...(Child | Child[])} children
 * @returns {View}
 */
export function h(tag, attributes, ...children) {
  const present = children.flat().filter((child) => child !== false && child !== undefined && child !== '');
  return { tag, attributes, children: present.map((child) => (typeof child === 'object' ? child : String(child))) };
}

/**
 * Sets the content of an element.
 * @param {string} id
 * @param {...(Child | Child[])} children
 */
export function render(id, ...children) {
  patchChildren(element(id, HTMLElement), h('', {}, ...children).children);
}

/**
 * Shows or hides an element.
 * @param {string} id
 * @param {boolean} visible
 */
export function setVisible(id, visible) {
  const target = element(id, HTMLElement);
  if (target.hidden === visible) target.hidden = !visible;
}

/**
 * Escapes control characters, line separators and bidirectional controls.
 * @param {string} text
 */
export function escapeControls(text) {
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * @param {HTMLElement} parent
 * @param {(View | string)[]} views
 */
function patchChildren(parent, views) {
  const unused = new Map([...parent.childNodes].map((node, index) => [rendered.get(node)?.key ?? `static ${index}`, node]));
  const nodes = views.map((view, index) => {
    const key = typeof view === 'string' ? `text ${index}` : `${view.tag} ${view.attributes.key ?? `#${index}`}`;
    const node = patch(unused.get(key), view, key);
    unused.delete(key);
    return node;
  });
  for (const node of unused.values()) remove(node);
  if (nodes.every((node, index) => parent.childNodes[index] === node)) return;
  // Moving a node drops its focus and selection, so the others move around the one in use.
  const inUse = nodes.find((node) => node.contains(document.activeElement)) ?? nodes.find((node) => node.contains(getSelection()?.anchorNode ?? null));
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next || node === inUse) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/**
 * Removes a node. If it has the focus, the heading of its section gets it.
 * @param {ChildNode} node
 */
function remove(node) {
  if (node.contains(document.activeElement)) node.parentElement?.closest('section')?.querySelector('h2')?.focus({ preventScroll: true });
  node.remove();
}

/**
 * @param {ChildNode | undefined} existing
 * @param {View | string} view
 * @param {string} key
 * @returns {ChildNode}
 */
function patch(existing, view, key) {
  if (typeof view === 'string') {
    const node = existing ?? document.createTextNode('');
    const text = escapeControls(view);
    if (node.nodeValue !== text) node.nodeValue = text;
    rendered.set(node, { key, attributes: {} });
    return node;
  }
  const node = existing instanceof HTMLElement ? existing : document.createElement(view.tag);
  const before = rendered.get(node)?.attributes ?? {};
  for (const name of Object.keys({ ...before, ...view.attributes })) {
    if (name !== 'key' && before[name] !== view.attributes[name]) setAttribute(node, name, view.attributes[name]);
  }
  rendered.set(node, { key, attributes: view.attributes });
  patchChildren(node, view.children);
  return node;
}

/**
 * @param {HTMLElement} target
 * @param {string} name
 * @param {Attributes[string]} value
 */
function setAttribute(target, name, value) {
  if (name.startsWith('--')) target.style.setProperty(name, String(value ?? ''));
  else if (value === undefined || value === false) target.removeAttribute(name);
  else target.setAttribute(name, escapeControls(String(value)));
}

/** DOM helpers. Elements come from the document's templates, and user-supplied data is only ever set as text. */

/** @type {WeakMap<Element, Map<string, HTMLElement>>} */
const keyed = new WeakMap();

/** @type {WeakMap<Element, string>} */
const filled = new WeakMap();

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
 * Returns a new copy of a template's content.
 * @param {string} template its id
 * @returns {HTMLElement}
 */
export function copy(template) {
  const first = element(template, HTMLTemplateElement).content.firstElementChild;
  if (!first) throw new Error(`template '${template}' is empty`);
  return /** @type {HTMLElement} */ (document.importNode(first, true));
}

/**
 * Returns the descendant with the given data-part name.
 * @param {Element} root
 * @param {string} name
 * @returns {HTMLElement}
 */
export function part(root, name) {
  const found = root.querySelector(`[data-part="${name}"]`);
  if (!(found instanceof HTMLElement)) throw new Error(`there is no part '${name}'`);
  return found;
}

/**
 * Escapes control characters, line separators and bidirectional controls.
 * @param {string} text
 */
export function escapeControls(text) {
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Sets the text of an element. Unchanged text is not written, which avoids a repaint.
 * @param {Element} target
 * @param {string | number} text
 */
export function setText(target, text) {
  const escaped = escapeControls(String(text));
  if (target.textContent !== escaped) target.textContent = escaped;
}

/**
 * Shows or hides an element.
 * @param {HTMLElement} target
 * @param {boolean} visible
 */
export function setVisible(target, visible) {
  if (target.hidden === visible) target.hidden = !visible;
}

/**
 * Reconciles an element's children with a keyed list. A child is reused while its key exists, and is filled again only when its item
 * has changed.
 * @template T
 * @param {Element} parent
 * @param {T[]} items plain data
 * @param {(item: T, index: number) => string} key unique in the list
 * @param {(item: T) => HTMLElement} create
 * @param {(child: HTMLElement, item: T) => void} fill
 */
export function list(parent, items, key, create, fill) {
  const before = keyed.get(parent) ?? new Map();
  const now = new Map();
  const focused = document.activeElement;
  items.forEach((item, index) => {
    const name = key(item, index);
    const child = before.get(name) ?? create(item);
    now.set(name, child);
    before.delete(name);
    const content = JSON.stringify(item);
    if (filled.get(child) !== content) {
      fill(child, item);
      filled.set(child, content);
    }
  });
  for (const removed of before.values()) removed.remove();
  let target = parent.firstElementChild;
  for (const child of now.values()) {
    if (child === target) target = child.nextElementSibling;
    else parent.insertBefore(child, target);
  }
  keyed.set(parent, now);
  // Moving an element drops its focus.
  if (focused instanceof HTMLElement && focused !== document.activeElement && focused.isConnected) focused.focus();
}

/**
 * Renders lines of text into an element.
 * @param {HTMLElement} parent a list, or an element that cannot contain one
 * @param {string[]} texts
 */
export function lines(parent, texts) {
  const kind = parent instanceof HTMLUListElement ? 'li' : 'span';
  list(parent, texts, (_, index) => String(index), () => document.createElement(kind), setText);
  setVisible(parent, texts.length > 0);
}

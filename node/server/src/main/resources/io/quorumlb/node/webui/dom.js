/** Elements from the document's templates. What comes from people is only ever set as text. */

/** @type {WeakMap<Element, Map<string, HTMLElement>>} */
const keyed = new WeakMap();

/** @type {WeakMap<Element, string>} */
const filled = new WeakMap();

/**
 * Returns the element of the document with the id.
 * @template {HTMLElement} E
 * @param {string} id
 * @param {new () => E} type what it must be
 * @returns {E}
 */
export function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`the page has no ${type.name} '${id}'`);
  return found;
}

/**
 * Returns a new copy of what a template holds.
 * @param {string} template its id
 * @returns {HTMLElement}
 */
export function copy(template) {
  const first = element(template, HTMLTemplateElement).content.firstElementChild;
  if (!first) throw new Error(`template '${template}' is empty`);
  return /** @type {HTMLElement} */ (document.importNode(first, true));
}

/**
 * Returns the part with the name within a copy.
 * @param {Element} whole
 * @param {string} name
 * @returns {HTMLElement}
 */
export function part(whole, name) {
  const found = whole.querySelector(`[data-part="${name}"]`);
  if (!(found instanceof HTMLElement)) throw new Error(`there is no part '${name}'`);
  return found;
}

/**
 * Returns the text with escapes for control characters, line separators and whatever changes the direction of writing.
 * @param {string} text
 */
export function plain(text) {
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Sets the text of an element, if it is another one: what has not changed is not drawn anew.
 * @param {Element} place
 * @param {string | number} text
 */
export function say(place, text) {
  const wanted = plain(String(text));
  if (place.textContent !== wanted) place.textContent = wanted;
}

/**
 * Shows or hides an element.
 * @param {HTMLElement} place
 * @param {boolean} visible
 */
export function reveal(place, visible) {
  if (place.hidden === visible) place.hidden = !visible;
}

/**
 * Makes the children of an element those of a list. A child stays the same element as long as its key is there, and is filled
 * only when its item has changed.
 * @template T
 * @param {Element} parent
 * @param {T[]} items plain data
 * @param {(item: T, index: number) => string} key unique in the list
 * @param {(item: T) => HTMLElement} make
 * @param {(child: HTMLElement, item: T) => void} fill
 */
export function list(parent, items, key, make, fill) {
  const before = keyed.get(parent) ?? new Map();
  const now = new Map();
  const focused = document.activeElement;
  items.forEach((item, index) => {
    const name = key(item, index);
    const child = before.get(name) ?? make(item);
    now.set(name, child);
    before.delete(name);
    const content = JSON.stringify(item);
    if (filled.get(child) !== content) {
      fill(child, item);
      filled.set(child, content);
    }
  });
  for (const gone of before.values()) gone.remove();
  let place = parent.firstElementChild;
  for (const child of now.values()) {
    if (child === place) place = child.nextElementSibling;
    else parent.insertBefore(child, place);
  }
  keyed.set(parent, now);
  // An element that is moved loses the focus.
  if (focused instanceof HTMLElement && focused !== document.activeElement && focused.isConnected) focused.focus();
}

/**
 * Makes an element hold some lines of text.
 * @param {HTMLElement} parent a list, or what takes no list
 * @param {string[]} texts
 */
export function lines(parent, texts) {
  const kind = parent instanceof HTMLUListElement ? 'li' : 'span';
  list(parent, texts, (_, index) => String(index), () => document.createElement(kind), say);
  reveal(parent, texts.length > 0);
}

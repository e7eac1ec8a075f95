import { element } from './dom.js';
import { go, parameter, place, withParameters } from './route.js';

/** Binds the search box and the filter fields to their query parameters. */
const TYPING_MILLIS = 150;
const TEXT_MAX = 200;

const search = element('search', HTMLInputElement);

/** Each field with its parameter, and the parameter of the page number that it resets. */
const FIELDS = [
  { input: search, name: 'q', page: 'page' },
  { input: element('label', HTMLInputElement), name: 'label', page: 'page' },
  { input: element('member', HTMLInputElement), name: 'member', page: 'member-page' },
];

/** @type {number | undefined} */
let typing;

for (const field of FIELDS) {
  field.input.addEventListener('input', () => {
    clearTimeout(typing);
    typing = setTimeout(() => apply(field), TYPING_MILLIS);
  });
  field.input.form?.addEventListener('submit', (event) => {
    event.preventDefault();
    apply(field);
    if (field.input === search) element('headline', HTMLElement).focus();
  });
}

document.addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  search.focus();
  search.select();
});

/**
 * Returns the search words in a query parameter, cut to the length that the API accepts.
 * @param {string} name
 */
export function searchText(name) {
  return parameter(name).trim().slice(0, TEXT_MAX).toWellFormed();
}

/** Fills the fields from the URL. */
export function showFilters() {
  clearTimeout(typing);
  for (const { input, name } of FIELDS) {
    if (input.value !== parameter(name)) input.value = parameter(name);
  }
}

/** @param {(typeof FIELDS)[number]} field */
function apply({ input, name, page }) {
  clearTimeout(typing);
  if (input === search && place().kind !== 'overview') {
    if (input.value) go(`/?${new URLSearchParams({ q: input.value })}`);
    return;
  }
  // The back button undoes a whole search, not each letter.
  go(withParameters({ [name]: input.value, [page]: '' }), parameter(name) ? 'replace' : 'push');
}

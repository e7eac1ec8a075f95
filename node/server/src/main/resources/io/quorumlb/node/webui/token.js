/** The token of who looks, kept for this tab only. */
const KEY = 'quorumlb-token';

/** @returns {string | null} */
export function token() {
  return sessionStorage.getItem(KEY);
}

/** @param {string} given */
export function keepToken(given) {
  sessionStorage.setItem(KEY, given.trim());
}

export function forgetToken() {
  sessionStorage.removeItem(KEY);
}

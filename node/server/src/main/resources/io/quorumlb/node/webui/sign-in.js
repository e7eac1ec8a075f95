import { element, reveal, say } from './dom.js';
import { forgetToken, keepToken, token } from './token.js';

/** Asks who looks, where the node wants to know it. */
const form = element('sign-in', HTMLFormElement);
const field = element('token', HTMLInputElement);
const forget = element('forget', HTMLButtonElement);

/** @param {() => void} changed is called when somebody else looks from now on */
export function whenSignedIn(changed) {
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    keepToken(field.value);
    field.value = '';
    changed();
  });
  forget.addEventListener('click', () => {
    forgetToken();
    changed();
  });
}

/** @param {string} reason of the node */
export function showSignIn(reason) {
  say(element('refusal', HTMLElement), reason);
  if (!form.hidden) return;
  reveal(form, true);
  field.focus();
}

export function hideSignIn() {
  reveal(form, false);
  reveal(forget, token() !== null);
}

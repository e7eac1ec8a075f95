import { element, render, setVisible } from './dom.js';
import { clearToken, storeToken, token } from './token.js';

/** The sign-in form, shown if the node requires authentication. */
const form = element('sign-in', HTMLFormElement);
const field = element('token', HTMLInputElement);
const signOut = element('sign-out', HTMLButtonElement);

/** @param {() => void} changed called when the credentials change */
export function onCredentialsChanged(changed) {
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    storeToken(field.value);
    field.value = '';
    changed();
  });
  signOut.addEventListener('click', () => {
    clearToken();
    // A reload also discards the data in the document.
    location.reload();
  });
}

/** @param {string} reason the node's error message */
export function showSignIn(reason) {
  render('sign-in-error', reason);
  if (!form.hidden) return;
  setVisible('sign-in', true);
  field.focus();
}

export function hideSignIn() {
  setVisible('sign-in', false);
  setVisible('sign-out', token() !== null);
}

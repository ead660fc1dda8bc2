// Keeps the open form and a new token while their user signs in again, which may leave this page. No other user gets them.
import {state} from './state.js';
import {userId} from './token.js';

const KEY = 'draft';

/** {user, dialog, newToken} or null. It is in sessionStorage only while the tab is at the identity provider. */
let kept = JSON.parse(sessionStorage.getItem(KEY));
sessionStorage.removeItem(KEY);

/** Sets the work of the current user aside, if there is any. */
export function keepDraft() {
  const {dialog, newToken} = state;
  if (dialog || newToken) {
    kept = {user: userId(), dialog: dialog && {name: dialog.name, values: dialog.values}, newToken};
  }
}

/** Makes the work of the current user survive the next page load. */
export function storeDraft() {
  keepDraft();
  if (kept !== null) {
    sessionStorage.setItem(KEY, JSON.stringify(kept));
  }
}

export function discardDraft() {
  kept = null;
}

/** Returns the work that was set aside, once its user is signed in. Discards it if another user is. An anonymous user's work is anyone's. */
export function takeDraft() {
  const draft = kept;
  if (draft === null || userId() === null) {
    return null;
  }
  kept = null;
  return [null, userId()].includes(draft.user) ? draft : null;
}

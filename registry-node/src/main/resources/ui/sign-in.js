// Signs the user in and out, renews the token, and shares it with the other open tabs of this origin.
import {ORIGIN, send} from './api.js';
import {discardDraft, keepDraft, storeDraft} from './drafts.js';
import {responds, signOutAt} from './member-sign-out.js';
import {authorizationUrl, completeAuthorization, logoutUrl, refreshTokens} from './oidc.js';
import {refresh} from './polling.js';
import {OIDC} from './settings.js';
import {changed, closeWork, resetCaller, state} from './state.js';
import {RESUME_KEY, announceSignOut, credentials, hasMissedSignOut, predatesSignOut, storeCredentials, storeMissedMembers, tabs, userId} from './token.js';
import {watchRoute} from './watch.js';

/** Also the time that other tabs have to respond before a new tab goes to the provider. */
const TICK_MILLIS = 500;
const RETRY_MILLIS = 10_000;

/** Neither stored nor shared: a provider that rotates refresh tokens ends the session if two tabs use the same one. */
let refreshToken = null;
let retryAt = 0;
let isLeaving = false;

/** Completes a sign-in if the provider has redirected to this page. Must finish before the route is read. Returns an error message or ''. */
export async function startSignIn() {
  if (hasMissedSignOut()) {
    storeCredentials(null);
  }
  let error = '';
  try {
    const tokens = await completeAuthorization();
    if (tokens !== null) {
      keep(tokens);
      localStorage.setItem(RESUME_KEY, 'true');
    }
  } catch (failure) {
    error = credentials() === null ? failure.message : '';
  }
  tabs.onmessage = onMessage;
  window.addEventListener('pageshow', event => event.persisted && onRestored());
  if (credentials() === null) {
    tabs.postMessage({wanted: Date.now()});
  }
  if (OIDC !== null) {
    keepSignedIn();
  }
  return error;
}

export function signInWithToken(token) {
  localStorage.removeItem(RESUME_KEY);
  tabs.postMessage({next: {token}});
  adopt({token});
}

/** Goes to the provider, which returns to the current page. Its open dialog and new token are restored then. */
export async function signInWithProvider(silent) {
  isLeaving = silent;
  try {
    const url = await authorizationUrl(location.hash, silent);
    storeDraft();
    location[silent ? 'replace' : 'assign'](url);
  } catch (error) {
    isLeaving = false;
    showError(error.message);
  }
}

/** Signs out at this origin, then at those of the other members, and then at the identity provider. */
export async function signOut() {
  const {idToken} = credentials();
  const members = findMembers();
  state.signingOut = true;
  announceSignOut();
  adopt(null);
  storeMissedMembers(await signOutAt(await members));
  try {
    const url = idToken && await logoutUrl(idToken, await responds(ORIGIN));
    if (url) {
      location.assign(url);
      return;
    }
  } catch (error) {
    showError(`You are signed out of the registry, but not of the identity provider. ${error.message}`);
  }
  state.signingOut = false;
  changed();
}

/** Returns the members. If the page has not loaded them yet, it requests them with the token that is stored at the time of the call. */
async function findMembers() {
  try {
    // Stored, because originOf() needs their TLS modes.
    state.members ??= await (await send(state.connection.origin, '/v1/members', {signal: AbortSignal.timeout(5_000)})).json();
  } catch (error) {
    if (error.status !== 401 && error.status !== 403) { // a token that may not list them has no permissions anywhere
      showError(`You are signed out only at this address, because the members could not be listed. ${error.message}`);
    }
  }
  return state.members?.members ?? [];
}

/** Handles a return to this page from the back-forward cache, in which it received no messages. */
function onRestored() {
  state.signingOut = false;
  if (hasMissedSignOut()) {
    adopt(null);
  }
  changed();
}

/** Returns true if the page is about to sign in without the user's help. */
export function isResuming() {
  return isLeaving || (OIDC !== null && credentials() === null && localStorage.getItem(RESUME_KEY) !== null);
}

/** `wanted` is the time at which another tab asked for credentials. */
function onMessage({data: {wanted, offered, next}}) {
  const own = credentials();
  if (next === null) {
    // The sender has removed it too, but a message can arrive before a change of localStorage. This tab would then sign in again.
    localStorage.removeItem(RESUME_KEY);
  }
  if (wanted) {
    // A tab that the browser had frozen receives old requests before it learns of the sign-out that followed them.
    if (own !== null && !isExpired(own) && state.authError === null && !predatesSignOut(wanted)) {
      tabs.postMessage({offered: true, next: own});
    }
  } else if (own?.idToken && own.idToken === next?.idToken && !offered) {
    storeCredentials(next); // a renewal
  } else if (!offered || own === null) {
    adopt(next);
  }
}

async function keepSignedIn() {
  while (!isLeaving) {
    await new Promise(resolve => setTimeout(resolve, TICK_MILLIS));
    if (refreshToken !== null && Date.now() >= Math.max(retryAt, credentials().renewAt)) {
      await renew(credentials());
    }
    if (!document.hidden && !state.dialog?.busy) {
      if (isExpired(credentials())) {
        keepDraft();
        switchTo(null);
      }
      if (isResuming()) {
        localStorage.removeItem(RESUME_KEY);
        await signInWithProvider(true);
      }
    }
  }
}

/** Keeps the first ID token, by which the other tabs recognize the sign-in. A failure is retried until the token expires. */
async function renew({subject, idToken}) {
  const tokens = await refreshTokens(refreshToken).catch(() => null);
  if (tokens === null) {
    retryAt = Date.now() + RETRY_MILLIS;
  } else if (credentials()?.idToken === idToken) { // the user may have signed out in the meantime
    keep({...tokens, subject, idToken});
    refresh();
  }
}

function keep({refreshToken: rotated, ...next}) {
  refreshToken = rotated ?? refreshToken;
  storeCredentials(next);
  tabs.postMessage({next});
}

/** Follows a sign-in, or a sign-out if `next` is null. */
function adopt(next) {
  if (next === null) {
    discardDraft();
  }
  switchTo(next);
}

/** Reloads all data with other credentials. The page itself is not reloaded, because the node that served it may be down. */
function switchTo(next) {
  if (userId() !== null && userId() !== userId(next)) {
    closeWork();
  }
  refreshToken = null;
  storeCredentials(next);
  resetCaller();
  watchRoute(refresh);
  refresh();
  changed();
}

function isExpired(own) {
  return Date.now() >= (own?.expiresAt ?? Infinity);
}

function showError(error) {
  state.signIn = {error};
  changed();
}

// Stores the user's token for this tab. It is not a cookie, so another site cannot make the browser send it.

const KEY = 'credentials';
const SIGNED_OUT_KEY = 'signedOutAt';
const MISSED_KEY = 'missedBySignOut';

/** Present in localStorage if the provider probably has a session. Each attempt to use that removes it, so redirects cannot loop. */
export const RESUME_KEY = 'singleSignOn';

/** The channel to the other tabs of this origin. */
export const tabs = new BroadcastChannel('credentials');

/** Leaves room for the other headers within a node's limit of 32 KiB. */
export const MAX_TOKEN_LENGTH = 30_000;

/** Returns the stored token, or null if the user has not signed in. */
export function token() {
  return credentials()?.token ?? null;
}

/** Returns {token} or null. After a sign-in with the identity provider, it also has `subject`, `idToken`, `renewAt` and `expiresAt`. */
export function credentials() {
  return JSON.parse(sessionStorage.getItem(KEY));
}

/** Identifies the user of credentials, also across renewals and sign-ins at the identity provider. Returns null for none. */
export function userId(of = credentials()) {
  return of?.subject ?? of?.token ?? null;
}

/** Stores credentials, or removes them if `next` is null. */
export function storeCredentials(next) {
  if (next === null) {
    sessionStorage.removeItem(KEY);
  } else {
    sessionStorage.removeItem(MISSED_KEY);
    sessionStorage.setItem(KEY, JSON.stringify({...next, storedAt: Date.now()}));
  }
}

/** Signs out the other tabs of this origin, including those that cannot receive a message now, such as closed ones that are restored later. */
export function announceSignOut() {
  localStorage.setItem(SIGNED_OUT_KEY, String(Date.now()));
  localStorage.removeItem(RESUME_KEY);
  tabs.postMessage({next: null});
}

/** Returns true if the stored credentials predate a sign-out. */
export function hasMissedSignOut() {
  return predatesSignOut(credentials()?.storedAt);
}

export function predatesSignOut(millis) {
  return millis <= Number(localStorage.getItem(SIGNED_OUT_KEY));
}

/** Keeps the members that a sign-out did not reach until the next sign-in, also across a visit to the identity provider. */
export function storeMissedMembers(members) {
  if (members.length > 0) {
    sessionStorage.setItem(MISSED_KEY, JSON.stringify(members));
  }
}

export function missedMembers() {
  return JSON.parse(sessionStorage.getItem(MISSED_KEY)) ?? [];
}

/** Returns the Authorization header for a node. A page that was loaded over HTTPS never sends the token in plaintext. */
export function authorization(origin) {
  const isDowngrade = location.protocol === 'https:' && !origin.startsWith('https:');
  return token() === null || isDowngrade ? {} : {authorization: `Bearer ${token()}`};
}

/** Extracts the token from pasted text or from the content of a file. Returns null if the text is not a token. */
export function parseToken(text) {
  const found = /^(?:authorization:\s*)?(?:bearer\s+)?(["']?)([\w.~+/-]+=*)\1$/i.exec(text.trim());
  return found !== null && found[2].length <= MAX_TOKEN_LENGTH ? found[2] : null;
}

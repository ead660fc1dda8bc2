// The token of whoever has signed in. It stays in this tab; it is no cookie, so no other site can make the browser send it.

const KEY = 'token';

/** Half of what a node takes of all headers together. */
export const MAX_TOKEN_LENGTH = 8_192;

/** Null when nobody has signed in. */
export function token() {
  return sessionStorage.getItem(KEY);
}

/** Keeps another token, or none. */
export function keepToken(next) {
  if (next === null) {
    sessionStorage.removeItem(KEY);
  } else {
    sessionStorage.setItem(KEY, next);
  }
}

/** The header for a node. What was entrusted to an encrypted page never leaves it in plaintext. */
export function authorization(base) {
  const isDowngrade = location.protocol === 'https:' && !base.startsWith('https:');
  return token() === null || isDowngrade ? {} : {authorization: `Bearer ${token()}`};
}

/** The token in what was pasted or read from a file; null when that is something else, which is then sent nowhere. */
export function tokenIn(text) {
  // Tokens are ASCII (RFC 6750): UTF-16 that was read as UTF-8 only adds zeros, and two bad bytes for its mark.
  const found = /^(?:authorization:\s*)?(?:bearer\s+)?(["']?)([\w.~+/-]+=*)\1$/i.exec(text.replace(/[\0\ufffd]/g, '').trim());
  return found !== null && found[2].length <= MAX_TOKEN_LENGTH ? found[2] : null;
}

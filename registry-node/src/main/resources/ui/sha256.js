// SHA-256 for new tokens and PKCE. Browsers provide crypto.subtle only over HTTPS and on localhost.

/** Returns the SHA-256 hash of the UTF-8 encoding of a text, as an array of bytes. */
export async function sha256(text) {
  return [...new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text)))];
}

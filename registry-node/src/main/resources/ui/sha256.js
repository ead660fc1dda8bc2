// SHA-256 as specified in FIPS 180-4, for new tokens and PKCE. Browsers provide crypto.subtle only over HTTPS and on localhost.

const PRIMES = Array.from({length: 310}, (_, i) => i + 2).filter((n, _, all) => all.every(d => d >= n || n % d !== 0));
const fractionBits = root => Math.floor((root % 1) * 2 ** 32) | 0;
const INITIAL_HASH = PRIMES.slice(0, 8).map(prime => fractionBits(Math.sqrt(prime)));
const ROUND_CONSTANTS = PRIMES.map(prime => fractionBits(Math.cbrt(prime)));

const rotate = (word, bits) => (word >>> bits) | (word << (32 - bits));

/** Returns the SHA-256 hash of the UTF-8 encoding of a text, as 64 hexadecimal digits. */
export function sha256(text) {
  const bytes = new TextEncoder().encode(text);
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  const message = new DataView(padded.buffer);
  message.setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
  let hash = INITIAL_HASH;
  for (let offset = 0; offset < padded.length; offset += 64) {
    hash = compress(hash, Array.from({length: 16}, (_, i) => message.getInt32(offset + 4 * i)));
  }
  return hash.map(word => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

function compress(hash, words) {
  let [a, b, c, d, e, f, g, h] = hash;
  for (let i = 0; i < 64; i++) {
    if (i >= 16) {
      const [x, y] = [words[i - 15], words[i - 2]];
      words[i] = (words[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) + words[i - 7] + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10))) | 0;
    }
    const t1 = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + ROUND_CONSTANTS[i] + words[i];
    const t2 = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    [a, b, c, d, e, f, g, h] = [(t1 + t2) | 0, a, b, c, (d + t1) | 0, e, f, g];
  }
  return [a, b, c, d, e, f, g, h].map((word, i) => (hash[i] + word) | 0);
}

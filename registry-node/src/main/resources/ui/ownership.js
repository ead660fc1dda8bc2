// Recognizes the mark with which `registryctl apply` owns a key. KeyResource in registry-cli defines it.

const MARK_BIT = 2 ** 20;

/** Returns true if the flags of a key are an ownership mark. The mark has only a checksum of the set, so its name is unknown. */
export function isOwnedByApplySet({namespace, key, flags}) {
  return Math.floor(Number(flags) / 2 ** 32) === MARK_BIT + crc32(`${namespace}/${key}`) % MARK_BIT;
}

function crc32(text) {
  let crc = ~0;
  for (const byte of new TextEncoder().encode(text)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) {
      crc = (crc >>> 1) ^ (crc & 1 ? 0xEDB88320 : 0);
    }
  }
  return ~crc >>> 0;
}

// Converts the values of keys between Base64, which the API uses, and text.

/** Keeps a byte order mark, so that saving an unchanged text writes the same bytes. */
const UTF8 = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});
/** Matches control characters other than tabs and line breaks. */
const CONTROL = /[^\P{Cc}\t\n\r]/u;

/** Returns a value as {size, text}. `text` is null if the value is binary: not UTF-8, or with control characters. */
export function decodeValue(base64) {
  const bytes = Uint8Array.from(atob(base64), character => character.charCodeAt(0));
  try {
    const text = UTF8.decode(bytes);
    return {size: bytes.length, text: CONTROL.test(text) ? null : text};
  } catch {
    return {size: bytes.length, text: null};
  }
}

/**
 * Returns a decoded key's value for a text area, as {value, base64, crlf}. A text area converts all line breaks to LF, so a text with
 * mixed line breaks is edited as Base64, like a binary value.
 */
export function toEditable({value, text}) {
  const lines = text?.split('\r\n');
  const crlf = lines?.length > 1;
  return text === null || lines.some(line => line.includes('\r') || (crlf && line.includes('\n')))
      ? {value, base64: 'true'}
      : {value: lines.join('\n'), crlf: String(crlf)};
}

/** Returns the Base64 of an edited value, or null if the value should be Base64 already and is invalid. */
export function fromEditable({value = '', base64, crlf}) {
  if (base64 === 'true') {
    try {
      return btoa(atob(value));
    } catch {
      return null;
    }
  }
  const bytes = new TextEncoder().encode(crlf === 'true' ? value.replaceAll('\n', '\r\n') : value);
  return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
}

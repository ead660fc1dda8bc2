// Shows names that may differ only in characters that cannot be seen.
import {el} from '../dom.js';

/** Matches a space that HTML would hide or collapse, any other white space, and format characters such as a zero-width space. */
const INVISIBLE = /((?<!\S) | (?!\S)|[^\S ]|\p{Cf})/u;

export function hasInvisibleCharacters(name) {
  return INVISIBLE.test(name);
}

/** Returns a name in which each invisible character is replaced with a highlighted symbol. */
export function exactText(name) {
  return el.span({class: 'mono'}, name.split(INVISIBLE).map((part, i) => (i % 2 === 0 ? part : el.mark(null, symbolOf(part)))));
}

function symbolOf(character) {
  return character === ' ' ? '␣' : `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
}

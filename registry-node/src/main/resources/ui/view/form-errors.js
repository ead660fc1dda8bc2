// Explains the errors of a dialog in the words of its form, without the names that the API has for reasons and fields.

/**
 * Returns an error as a sentence. An invalid field is named by the label of its input in the open dialog. That input has the last name in
 * the path of the field, unless `form.inputOf(path)` returns another.
 */
export function inWords(error, form) {
  const {field, value, rule} = error.particulars ?? {};
  if (error.reason !== 'INVALID_FIELD' || field === undefined) {
    return sentence(error.denied ? error.text : error.message, !error.reason);
  }
  const name = form?.inputOf?.(field) ?? field.split('.').at(-1);
  const label = (form && labelOf(name)) || name.replaceAll('_', ' ');
  return sentence(`${label} ${value === '' ? 'is missing' : `cannot be “${value}”`}. Expected: ${rule}`);
}

function labelOf(name) {
  const input = document.querySelector('#dialog form')?.elements.namedItem(name);
  const parts = [input?.closest('fieldset')?.querySelector('legend'), input?.closest('.field')?.querySelector('.label')];
  return parts.filter(Boolean).map(each => each.textContent).join(': ');
}

/** A text that may start with a host name keeps its first letter. */
function sentence(text, keepCase) {
  return `${keepCase ? text : text.charAt(0).toUpperCase() + text.slice(1)}`.replace(/\.?$/, '.');
}

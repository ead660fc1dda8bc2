// The dialog forms that create, edit and delete keys. dialog.js describes the structure of a form. Every write is a compare-and-set, so
// it never overwrites a change that the user has not seen.
import {ApiError, get, namespacePath} from '../api.js';
import {el} from '../dom.js';
import {isOwnedByApplySet} from '../ownership.js';
import {decodeValue, fromEditable} from '../values.js';
import {withFailover} from '../write.js';
import {badge, field} from './components.js';
import {exactText, hasInvisibleCharacters} from './exact-text.js';

const CHANGED = 'The key was changed after this form was opened.';
const DELETED = 'The key was deleted after this form was opened.';
/** The condition for a key that does not exist. */
const ABSENT = {revision: '0', flags: '0', session: '0', entry: null};
const storeRevision = response => response.revision;

export const KEY_FORMS = {
  createKey: {
    title: 'Create key',
    text: 'An existing key is not overwritten without your confirmation.',
    subject: () => null,
    fields: values => [keyFields(values), sessionNotice(values), ownerNotice(values), valueFields(values)],
    onInput: (values, input) => input === 'key' && Object.assign(values, ABSENT),
    action: 'Create key',
    save: putKey,
    findConflict: conflictFinder({text: 'The key already exists.', inputs: ['key']}, {text: DELETED, values: ABSENT, inputs: ['key']}),
    success: ({key}) => `Created key ${key}`,
    revision: storeRevision,
  },
  editKey: {
    title: 'Edit key',
    text: 'The value is saved only if the key has not changed in the meantime.',
    subject: keySubject,
    fields: values => [sessionNotice(values), ownerNotice(values), valueFields(values)],
    action: 'Save',
    save: putKey,
    findConflict: conflictFinder({text: CHANGED}, {text: DELETED, values: ABSENT}),
    success: ({key}) => `Saved key ${key}`,
    revision: storeRevision,
  },
  deleteKey: {
    title: 'Delete key',
    text: 'The key is deleted only if it has not changed in the meantime. The store keeps no history, so this cannot be undone.',
    subject: keySubject,
    fields: values => [sessionNotice(values), ownerNotice(values)],
    action: 'Delete key',
    save: (write, {namespace, key, revision = '0'}) => write('DELETE', `${keyPath(namespace)}?${new URLSearchParams({key, if_revision: revision})}`),
    findConflict: conflictFinder({text: CHANGED}, {text: DELETED, values: null}),
    success: ({key}) => `Deleted key ${key}`,
    revision: storeRevision,
  },
};

/** Returns the form values on which a change of an existing key is based. */
export function basisOf({modified_revision: revision, flags, session_id: session, value}) {
  return {revision, flags, session, entry: {value}};
}

function keyPath(namespace) {
  return `${namespacePath(namespace)}/keys/value`;
}

function keySubject({namespace, key = '', revision}) {
  return [exactText(key), ` in ${namespace}, ${revision === '0' ? 'to be created again' : `revision ${revision}`}`];
}

function keyFields({namespace, key = '', revision = '0'}) {
  return [
    field(`Key in namespace ${namespace}`,
        el.input({name: 'key', class: 'mono', required: true, maxlength: 1024, defaultValue: key, spellcheck: false, autocomplete: 'off'})),
    hasInvisibleCharacters(key) && el.p({class: 'notice warn'}, 'The key ', exactText(key), ' has spaces or characters that are easy to overlook. They are part of its name.'),
    revision !== '0' && el.p({class: 'notice warn'}, 'This overwrites the existing key.'),
  ];
}

function sessionNotice({session = '0'}) {
  return session === '0' ? null : el.p({class: 'notice warn'}, `The key is attached to session ${session}, whose client may depend on it.`);
}

function ownerNotice(values) {
  return isOwnedByApplySet(values) && el.p({class: 'notice warn'}, el.b(null, 'An apply set owns this key. '),
      'The next run of registryctl apply reverts this change, unless you also make it in the files of the set.');
}

function valueFields({value = '', base64}) {
  return [
    field('Value', el.textarea({name: 'value', class: 'mono', rows: 10, defaultValue: value, spellcheck: false, autocomplete: 'off'})),
    el.label({class: 'check'}, el.input({type: 'checkbox', name: 'base64', defaultChecked: base64 === 'true'}), 'Decode as Base64 when saving'),
  ];
}

/** Writes a key. Sends its flags and session again, because a write replaces them. */
function putKey(write, values) {
  const {namespace, key, flags = '0', session = '0', revision = '0'} = values;
  const value = fromEditable(values);
  if (value === null) {
    throw new ApiError('The value is not valid Base64.');
  }
  return write('PUT', keyPath(namespace), {key, value, flags, session_id: session, if_revision: revision});
}

/** Returns the `findConflict` of a form, given the parts of the conflict for a key that has changed and for one that is gone. */
function conflictFinder(ifChanged, ifDeleted) {
  return async ({namespace, key, revision = '0', entry: before}, {reason}) => {
    if (reason !== 'CONDITION_FAILED' && reason !== 'SESSION_NOT_FOUND') {
      return null;
    }
    const {entry: now} = await withFailover(origin => get(origin, `${keyPath(namespace)}?${new URLSearchParams({key})}`));
    if ((now?.modified_revision ?? '0') === revision) {
      return null;
    }
    const rows = [['Value', storedValue(before), storedValue(now)], ['Revision', revision !== '0' && revision, now?.modified_revision]];
    return now ? {...ifChanged, rows, values: basisOf(now)} : {...ifDeleted, rows};
  };
}

function storedValue(entry) {
  if (entry?.value === undefined) {
    return null;
  }
  const {text} = decodeValue(entry.value);
  return [text === null && badge('Base64'), text === '' ? el.span({class: 'dim'}, 'empty') : el.pre({class: 'mono wrap'}, text ?? entry.value)];
}

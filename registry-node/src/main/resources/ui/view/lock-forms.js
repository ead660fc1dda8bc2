// The dialog forms that close sessions, and create, edit and delete keys. dialog.js describes the structure of a form. Every write of a
// key is a compare-and-set, so it never overwrites a change that the user has not seen.
import {ApiError, namespacePath, write} from '../api.js';
import {el} from '../dom.js';
import {isOwnedByApplySet} from '../ownership.js';
import {fromEditable} from '../values.js';
import {field} from './components.js';

const CHANGED = 'The key was changed or deleted after this form was opened, so nothing was written. Cancel, and start again from its current value.';
const storeRevision = response => response.revision;

export const LOCK_FORMS = {
  closeSession: {
    title: 'Close session',
    text: 'The keys of the session are deleted or released. Its locks pass to their next waiters when its client has noticed the loss, '
        + 'or at the latest after its TTL.',
    subject: ({namespace, id, about}) => `session ${id} (${about}) in ${namespace}`,
    action: 'Close session',
    submit: ({namespace, id}) => write('DELETE', `${namespacePath(namespace)}/sessions/${encodeURIComponent(id)}`),
    success: ({id}) => `Closed session ${id}`,
    revision: () => null,
  },
  createKey: {
    title: 'Create key',
    text: 'An existing key is not overwritten.',
    subject: () => null,
    fields: values => [
      field(`Key in namespace ${values.namespace}`,
          el.input({name: 'key', class: 'mono', required: true, maxlength: 512, defaultValue: values.key ?? '', spellcheck: false, autocomplete: 'off'})),
      valueFields(values),
    ],
    action: 'Create key',
    submit: values => putKey({...values, revision: '0'}).catch(onConflict('The key already exists.')),
    success: ({key}) => `Created key ${key}`,
    revision: storeRevision,
  },
  editKey: {
    title: 'Edit key',
    text: 'The value is saved only if the key has not changed in the meantime.',
    subject: keySubject,
    fields: values => [sessionNotice(values), ownerNotice(values), valueFields(values)],
    action: 'Save',
    submit: values => putKey(values).catch(onConflict(CHANGED)),
    success: ({key}) => `Saved key ${key}`,
    revision: storeRevision,
  },
  deleteKey: {
    title: 'Delete key',
    text: 'The key is deleted only if it has not changed in the meantime. The store keeps no history, so this cannot be undone.',
    subject: keySubject,
    fields: values => [sessionNotice(values), ownerNotice(values)],
    action: 'Delete key',
    submit: ({namespace, key, revision = '0'}) =>
      write('DELETE', `${namespacePath(namespace)}/keys/value?${new URLSearchParams({key, if_revision: revision})}`).catch(onConflict(CHANGED)),
    success: ({key}) => `Deleted key ${key}`,
    revision: storeRevision,
  },
};

function keySubject({namespace, key, revision}) {
  return `${key} in ${namespace}, revision ${revision}`;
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
async function putKey(values) {
  const {namespace, key, flags = '0', session = '0', revision = '0'} = values;
  const value = fromEditable(values);
  if (value === null) {
    throw new ApiError('The value is not valid Base64.');
  }
  return write('PUT', `${namespacePath(namespace)}/keys/value`, {key, value, flags, session_id: session, if_revision: revision});
}

/** Returns an error handler that replaces the message of a failed compare-and-set. */
function onConflict(message) {
  return error => {
    throw error.reason === 'CONDITION_FAILED' ? new ApiError(message) : error;
  };
}

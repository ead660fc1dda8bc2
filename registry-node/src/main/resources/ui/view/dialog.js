// The modal dialog that confirms every write.
import {ApiError, ORIGIN, host} from '../api.js';
import {el} from '../dom.js';
import {refresh} from '../polling.js';
import {changed, originOf, state} from '../state.js';
import {token, userId} from '../token.js';
import {writeOnce, writeOrigin} from '../write.js';
import {conflictView} from './conflict.js';
import {effectView, isEffectAccepted, needsConfirmation, updateEffect} from './effect.js';
import {inWords} from './form-errors.js';
import {HOLD_FORMS} from './hold-forms.js';
import {KEY_FORMS} from './key-forms.js';
import {OVERRIDE_FORMS} from './override-forms.js';
import {SESSION_FORMS} from './session-forms.js';
import {TOKEN_FORMS} from './token-forms.js';
import {WEIGHT_FORMS} from './weight-forms.js';

/**
 * The forms by name. A form has the texts `title`, `text` and `action`, and the functions `subject`, `fields` (optional) and
 * `success`, which receive its values. A form that does not change the catalog also has the function `revision`, which
 * returns the revision to report from the response, or null.
 *
 * `save(write, values)` sends the change with `write(method, path, body)`, which adds a request id and resolves a lost response. The change
 * must be conditional on what the form has shown. If the node rejects it, `findConflict(values, error)` returns the conflict (see
 * conflict.js), or null if the error has another cause. The optional `inputOf` helps to explain an invalid field (see form-errors.js).
 *
 * The optional `load` reads further values from the node when the form is first shown. The fields appear once it has succeeded.
 * The optional `onInput` receives the values and the name of the field that has changed, and may adjust the other values.
 *
 * A form that moves traffic has a `dryRun`: its `request` converts the values, or returns null while they are incomplete, and its `send`
 * returns the effect (see effect.js). A third argument gives `save` the preview: its `effect`, and whether the user has `confirmed` an outage.
 * The optional `remedy` may offer a way around the outage.
 */
export const FORMS = {...OVERRIDE_FORMS, ...HOLD_FORMS, ...WEIGHT_FORMS, ...TOKEN_FORMS, ...SESSION_FORMS, ...KEY_FORMS};

const TOAST_MILLIS = 8_000;

let lastId = 0;
let shownId = 0;
/** The last dialog that has asked the user whether to retry a write. Closing it means no. */
let undecided = null;

export function openDialog(name, values) {
  state.dialog = {name, form: FORMS[name], values, id: ++lastId, edition: 0, error: null, conflict: null, unresolved: null, busy: false,
    loading: null, loaded: !FORMS[name].load};
  state.toast = '';
  changed();
}

function close() {
  state.dialog = null;
  changed();
}

/** Handles the close event. Browsers fire it asynchronously, so it must not close a dialog that was opened in the meantime. */
function onClose(event) {
  if (!event.target.open && state.dialog?.id === shownId) {
    close();
  }
}

/** Returns the values of a form. Unlike FormData, it includes unchecked checkboxes. */
function readForm(form) {
  return Object.fromEntries([...form.elements].filter(each => each.name).map(each => [each.name, each.type === 'checkbox' ? String(each.checked) : each.value]));
}

/** Returns the dialog element. It stays in the document while it is closed, so that the browser restores the focus. */
export function dialogView(mayShow) {
  return el.dialog({id: 'dialog', 'aria-labelledby': 'dialog-title', onClose}, mayShow && state.dialog !== null ? formView(state.dialog) : null);
}

function formView(dialog) {
  const {form, values, conflict, unresolved, busy} = dialog;
  const error = unresolved?.error ?? dialog.error;
  updateEffect(dialog);
  const subject = form.subject(values);
  dialog.loading ??= form.load && load(dialog);
  const fields = dialog.loaded ? form.fields?.(values) : !error && el.p({class: 'dim'}, 'Loading…');
  return el.form({
    key: dialog.id,
    onInput: event => {
      Object.assign(values, readForm(event.currentTarget));
      form.onInput?.(values, event.target.name);
      dialog.error = null;
      dialog.conflict = dialog.conflict?.inputs?.includes(event.target.name) ? null : dialog.conflict;
      changed();
    },
    onSubmit: event => {
      event.preventDefault();
      if (unresolved) {
        unresolved.decide(true);
      } else {
        Object.assign(values, readForm(event.target));
        submit(dialog);
      }
    },
  },
  el.h2({id: 'dialog-title'}, form.title),
  el.div({class: 'dialog-body'},
      el.div({class: 'stack'},
          subject === null ? null : el.p({class: 'mono subject'}, subject),
          el.p({class: 'dim'}, form.text),
          error ? null : unavailableNotice(),
          conflict && conflictView(conflict, () => continueAfterConflict(dialog)),
          fields && el.div({key: dialog.edition, class: 'stack', inert: unresolved !== null}, fields)),
      effectView(dialog)),
  error ? el.p({class: 'notice bad', role: 'alert'}, errorText(dialog, error), error.unreachable ? linkToOtherNode() : null) : null,
  el.p({class: 'buttons'},
      el.button({type: 'button', onClick: close}, unresolved ? 'Close' : 'Cancel'),
      el.button({type: 'submit', class: dialog.preview.confirmed ? 'primary danger' : 'primary', disabled: !unresolved && !maySubmit(dialog)},
          unresolved ? 'Retry' : busy ? 'Saving…' : form.action)));
}

async function load(dialog) {
  try {
    Object.assign(dialog.values, await dialog.form.load(dialog.values));
    dialog.loaded = true;
  } catch (error) {
    dialog.error = error;
  }
  changed();
}

function maySubmit(dialog) {
  return dialog.loaded && !dialog.busy && dialog.conflict === null && !needsConfirmation(dialog);
}

function errorText({form, unresolved}, error) {
  return [error.indeterminate && 'The change may have been applied.', inWords(error, form), unresolved && 'A retry does not apply it twice.'].filter(Boolean).join(' ');
}

/** Makes the current state the basis of the form. A new edition renders the fields again, because their values may have changed. */
function continueAfterConflict(dialog) {
  Object.assign(dialog.values, dialog.conflict.values);
  Object.assign(dialog, {conflict: null, preview: null, edition: dialog.edition + 1});
  changed();
}

/** Returns a notice if the node for the next write is known to be unreachable or not ready, and otherwise null. */
function unavailableNotice() {
  const origin = writeOrigin();
  const member = state.members?.members.find(each => originOf(each) === origin);
  const isUnreachable = member ? !member.status : state.connection.allUnreachable;
  const problem = isUnreachable ? 'is unreachable' : member?.status && !member.status.ready ? `is not ready: ${member.status.not_ready_reason}` : '';
  return problem === '' ? null : el.p({class: 'notice bad', role: 'alert'},
      `This page sends changes to ${member?.node_id ?? host(origin)}, which ${problem}.`, linkToOtherNode());
}

/** Without a token, writes cannot fail over. A user who has one gets no link, because the other address would need a second sign-in. */
function linkToOtherNode() {
  const other = state.members?.members.find(each => each.status?.ready && each.http_address !== '' && originOf(each) !== ORIGIN);
  return other && token() === null && [' ', el.a({href: `${originOf(other)}/ui/${location.hash}`, rel: 'noreferrer'}, `Open this page on ${other.node_id}`), '.'];
}

/** Opens or closes the dialog element to match the state. While `mayShow` is false, an open dialog is hidden but keeps its values. */
export function syncDialog(mayShow) {
  if (undecided !== state.dialog) {
    undecided?.unresolved?.decide(false);
  }
  const element = document.getElementById('dialog');
  const shouldShow = mayShow && state.dialog !== null;
  if (shouldShow && !element.open) {
    shownId = state.dialog.id;
    element.showModal();
  } else if (!shouldShow && element.open) {
    shownId = 0;
    element.close();
  }
}

/** Sends the change. Its result is shown only to the user who submitted it. */
async function submit(dialog) {
  const values = {...dialog.values};
  const user = userId();
  const mayShowResult = () => userId() === user || state.dialog === dialog;
  Object.assign(dialog, {error: null, busy: true});
  changed();
  try {
    updateEffect(dialog);
    if (!await isEffectAccepted(dialog) || state.dialog !== dialog) {
      throw new ApiError('Nothing was changed. Review the current effect first.');
    }
    const write = (method, path, body) => writeOnce(method, path, body, user, error => askToRetry(dialog, error));
    const response = await dialog.form.save(write, values, dialog.preview);
    if (mayShowResult()) {
      showSuccess(dialog, values, response);
    }
  } catch (error) {
    if (mayShowResult()) {
      await showFailure(dialog, values, error instanceof ApiError ? error : new ApiError(String(error)));
    }
  }
  changed();
}

function showSuccess(dialog, values, response) {
  const {form} = dialog;
  state.writtenRevision = Number(response.header.revision);
  const revision = form.revision ? form.revision(response) : response.header.revision;
  showBriefly(`${form.success(values, response)}${revision === null ? '' : ` (revision ${revision})`}.`);
  if (state.dialog === dialog) {
    state.dialog = null;
  }
  refresh();
}

/** Returns whether the user wants to repeat a write whose outcome is unknown. */
async function askToRetry(dialog, error) {
  if (state.dialog !== dialog) {
    return false;
  }
  const {promise, resolve: decide} = Promise.withResolvers();
  dialog.unresolved = {error, decide};
  undecided = dialog;
  changed();
  const retry = await promise;
  dialog.unresolved = null;
  changed();
  return retry;
}

async function showFailure(dialog, values, error) {
  const {form} = dialog;
  if (state.dialog !== dialog) {
    state.toast = `${form.title}: ${error.indeterminate ? 'the change may have been applied' : 'the change failed'}. ${inWords(error)}`;
    return;
  }
  // If the current state cannot be read, the rejection itself is shown.
  const conflict = error.reason && !error.indeterminate ? await Promise.resolve(form.findConflict?.(values, error)).catch(() => null) ?? null : null;
  Object.assign(dialog, {conflict, error: conflict ? null : error, busy: false});
  if (error.reason === 'LAST_HEALTHY_INSTANCE') {
    dialog.preview = null;
  }
}

function showBriefly(text) {
  state.toast = text;
  setTimeout(() => {
    state.toast = state.toast === text ? '' : state.toast;
    changed();
  }, TOAST_MILLIS);
}

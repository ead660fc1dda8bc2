// The reason, owner and expiry, which status and weight overrides have in common.
import {ApiError} from '../api.js';
import {el} from '../dom.js';
import {duration} from '../format.js';
import {registryNow, state} from '../state.js';
import {credentials} from '../token.js';
import {dash, field, selectField} from './components.js';

const EXPIRIES = [['0', 'Never'], ['900000', 'In 15 minutes'], ['3600000', 'In 1 hour'], ['14400000', 'In 4 hours'], ['28800000', 'In 8 hours'],
  ['86400000', 'In 24 hours']];

/** Returns the form values with which an edit keeps the note of an override, if there is one. */
export function noteValues(override) {
  if (!override) {
    return {};
  }
  // A drain that lasts while its host has instances keeps this default only if the request names no lifetime.
  const expiry = Number(override.vacant_millis) ? {} : {expiresAt: override.expires_at_millis};
  return {reason: override.reason, oldReason: override.reason, owner: override.owner, ...expiry};
}

/** Returns the fields. `expires` stays empty unless the user selects a time, and `byDefault` describes that case for a new override. */
export function noteFields({reason = '', owner, expires = '', expiresAt}, byDefault = 'never') {
  return [
    field('Reason', el.input({name: 'reason', maxlength: 255, defaultValue: reason, autocomplete: 'off'})),
    el.div({class: 'field-row'},
        field('Owner', el.input({name: 'owner', maxlength: 128, defaultValue: owner ?? (state.owner || credentials()?.user || ''), autocomplete: 'off'})),
        selectField('Expires', 'expires', [['', expiresAt ? `Keep: ${expiryText(expiresAt)}` : `Default: ${byDefault}`], ...EXPIRIES], expires)),
  ];
}

/** Returns the table cells of the caller that the node verified, and of the owner, which is free text. */
export function authorCells({set_by: setBy, owner}) {
  return [setBy, owner].map(name => el.td({class: 'actor'}, name || dash()));
}

export function expiryText(expiresAt, vacantMillis) {
  if (expiresAt === '0' && Number(vacantMillis)) {
    return `${duration(Number(vacantMillis))} after its last instance`;
  }
  return expiresAt === '0' ? 'never' : `in ${duration(Number(expiresAt) - registryNow())}`;
}

/** Returns the request fields that the user has changed, and remembers the owner for the next form. */
export function changedNote({reason = '', oldReason = '', owner = '', expires}) {
  state.owner = owner;
  return {owner, reason: reason === oldReason ? undefined : reason, expires_after_millis: expires || undefined};
}

/** Returns the request fields for a write that replaces an override, and so must repeat what has not changed. */
export function wholeNote(values) {
  const {oldReason, expiresAt} = values;
  const {owner, reason = oldReason, expires_after_millis: lifetime = remaining(expiresAt)} = changedNote(values);
  return {owner, reason, expires_after_millis: lifetime};
}

function remaining(expiresAt) {
  if (!Number(expiresAt)) {
    return expiresAt;
  }
  const millis = Math.floor(expiresAt - registryNow());
  if (millis <= 0) {
    throw new ApiError('The override has expired in the meantime. Select a new expiry.');
  }
  return String(millis);
}

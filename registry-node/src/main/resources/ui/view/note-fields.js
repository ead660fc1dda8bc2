// The reason, owner and expiry, which status and weight overrides have in common.
import {ApiError} from '../api.js';
import {el} from '../dom.js';
import {duration} from '../format.js';
import {registryNow, state} from '../state.js';
import {dash, field, selectField} from './components.js';

const EXPIRIES = [['0', 'Never'], ['900000', 'In 15 minutes'], ['3600000', 'In 1 hour'], ['14400000', 'In 4 hours'], ['28800000', 'In 8 hours'],
  ['86400000', 'In 24 hours']];

/** Returns the owner that a form suggests for a new override. */
export function defaultOwner() {
  return state.owner || state.caller?.user || '';
}

/** Returns the fields for the values and the shown override. `expires` stays empty unless the user selects a time, and `byDefault` describes that case for a new override. */
export function noteFields({reason = '', owner, expires = ''}, {expiresAt, vacantMillis}, byDefault = 'never') {
  return [
    field('Reason', el.input({name: 'reason', maxlength: 255, defaultValue: reason, autocomplete: 'off'})),
    el.div({class: 'field-row'},
        field('Owner', el.input({name: 'owner', maxlength: 128, defaultValue: owner ?? defaultOwner(), autocomplete: 'off'})),
        selectField('Expires', 'expires', [['', expiresAt ? `Keep: ${expiryText(expiresAt, vacantMillis)}` : `Default: ${byDefault}`], ...EXPIRIES], expires)),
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

/** Calls `send` with the request fields of the note. If that succeeds, an owner that the user has entered is suggested in the next form. */
export async function saveWithNote({reason = '', owner = ''}, shown, send) {
  const response = await send({owner, reason});
  state.owner = owner === shown.owner ? state.owner : owner;
  return response;
}

/** Returns the lifetime with which a write that replaces an override keeps its expiry. A drain of a vacant host must name none. */
export function keptLifetime({expiresAt, vacantMillis}) {
  if (!Number(expiresAt)) {
    return vacantMillis ? undefined : expiresAt;
  }
  const millis = Math.floor(expiresAt - registryNow());
  if (millis <= 0) {
    throw new ApiError('The override has expired in the meantime. Select a new expiry.');
  }
  return String(millis);
}

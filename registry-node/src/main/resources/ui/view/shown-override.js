// The stored override on which the draft of a dialog is based. A write is conditional on it, so that it never replaces one that was not shown.
//
// The form value `shown` has its properties as a query string, which is empty if there is none, and `shownFor` names the group for
// which the node has reported it.
import {ApiError, get} from '../api.js';
import {el} from '../dom.js';
import {number, plural, status} from '../format.js';
import {fullNameOf, toMessage} from '../groups.js';
import {withFailover} from '../write.js';
import {defaultOwner, expiryText} from './note-fields.js';

/** The properties that are also fields of a form. */
const FIELDS = ['status', 'share', 'weight', 'except', 'reason', 'owner'];
const DESCRIPTIONS = Object.entries({
  'Status': each => status(each.status),
  'Share': each => each.share && `${each.share}%`,
  'Weight': each => each.weight && number(each.weight),
  'Leaves out': each => each.except,
  'Reason': each => each.reason,
  'Owner': each => each.owner,
  'Set by': each => each.setBy,
  'Expires': each => each.expiresAt && expiryText(each.expiresAt, each.vacantMillis),
});

/** Returns the form values for a group and its listed override. The list may be out of date, so the first dry run corrects them. */
export function editValues(group, override) {
  return override ? {...group, ...rebased({}, override)} : {...group};
}

/** Returns the properties of the shown override, which are all undefined if there is none. */
export function shownOverride({shown}) {
  return Object.fromEntries(new URLSearchParams(shown));
}

/** Formats services as the form value `except`. */
export function exceptValue(keys) {
  return keys.map(({namespace, service}) => `${namespace}/${service}`).join(' ');
}

/** Returns the functions with which a form follows the override of `groupOf(values)`. A dry run must return that override as `stored`. */
export function conditionalForm(groupOf, {weight = false, clears = false} = {}) {
  return {
    onEffect: (values, {stored}) => {
      const shownFor = fullNameOf(groupOf(values));
      if (values.shownFor !== shownFor) {
        Object.assign(values, rebased(values, stored), {shownFor});
      }
    },
    checkEffect: (values, {stored}) => {
      if (encode(stored) !== (values.shown ?? '')) {
        throw new ApiError('The override has changed. Nothing was saved.', {reason: 'CONDITION_FAILED'});
      }
    },
    findConflict: async (values, {reason}) => (['CONDITION_FAILED', 'OVERRIDE_NOT_FOUND'].includes(reason)
      ? conflict(values, (await previewClear(groupOf(values), weight)).stored, clears) : null),
  };
}

/** Returns the dry run of a form that clears a status or weight override. */
export function clearDryRun(groupOf, weight) {
  return {
    isRequired: true,
    request: groupOf,
    send: async group => {
      const {stored, etag, registered, resumed, services, traffic_splits: splits, omitted_traffic_splits: omittedSplits} = await previewClear(group, weight);
      const gain = resumed > 0 ? ` ${plural(resumed, 'instance')} would get calls again.` : weight ? '' : ' No further instance would get calls.';
      const summary = stored ? `Applies to ${plural(registered, 'registered instance')}.${gain}` : 'There is no such override.';
      return {stored, etag, summary, services, splits, omittedSplits};
    },
  };
}

async function previewClear(group, weight) {
  const criteria = Object.entries(toMessage(group)).map(([name, value]) => [`group.${name}`, value]);
  const response = await withFailover(origin => get(origin, `/v1/overrides:previewClear?${new URLSearchParams([...criteria, ['weight', weight]])}`, 15_000));
  return {...response, stored: response.status_override ?? response.weight_override};
}

/** Returns the request field that makes a write conditional. A cluster that is being upgraded issues no tag, so only the dry run checks there. */
export function condition({etag}) {
  return Number(etag) ? {if_etag: etag} : {};
}

/** Returns a notice that describes the shown override, if there is one. */
export function shownNotice(values, heading) {
  const shown = shownOverride(values);
  return Boolean(values.shown) && el.p({class: 'notice info'}, el.b(null, `${heading} `),
      DESCRIPTIONS.filter(([, text]) => text(shown)).map(([label, text]) => `${label}: ${text(shown)}`).join(' · '));
}

/** Omits what the cluster derives, as the entity tag of the node does: the weight of a share, and the expiry of a vacant host. */
function encode(override) {
  if (!override) {
    return '';
  }
  const {status: imposed, share_percent: share, except_services: except, vacant_millis: vacantMillis} = override;
  const target = imposed ? {status: imposed, except: exceptValue(except ?? [])} : share === undefined ? {weight: override.weight} : {share};
  const expiry = Number(vacantMillis) ? {expiresAt: '0', vacantMillis} : {expiresAt: override.expires_at_millis};
  return String(new URLSearchParams({...target, reason: override.reason, owner: override.owner, setBy: override.set_by, ...expiry}));
}

/** Returns the values that base a draft on another override. Fields that the user has changed keep their values, and the others follow. */
function rebased(values, override) {
  const shown = encode(override);
  const [before, now] = [values, {shown}].map(each => ({status: 'EFFECTIVE_STATUS_DRAINING', owner: defaultOwner(), ...shownOverride(each)}));
  // With a free selector, the user has typed the share or weight, even if it equals that of the override.
  const typed = values.free ? ['share', 'weight'] : [];
  const untouched = FIELDS.filter(name => !typed.includes(name) && [undefined, before[name] ?? ''].includes(values[name]));
  return {...Object.fromEntries(untouched.map(name => [name, now[name] ?? ''])), shown};
}

function conflict(values, stored, clears) {
  const [before, now] = [values, {shown: encode(stored)}].map(shownOverride);
  return {
    text: stored ? `Someone ${values.shown ? 'changed this override' : 'set an override'} while this form was open.` : 'The override was cleared, or has expired.',
    rows: DESCRIPTIONS.map(([label, text]) => [label, text(before), text(now)]).filter(([, ...texts]) => texts.some(Boolean)),
    values: stored ? rebased(values, stored) : clears ? null : {shown: ''},
  };
}

// The dialog forms that set and clear weights and shares. dialog.js describes the structure of a form.
import {servicePath} from '../api.js';
import {el} from '../dom.js';
import {number, percent, plural} from '../format.js';
import {toGroup} from '../groups.js';
import {resource} from '../state.js';
import {sendDryRun} from '../write.js';
import {field} from './components.js';
import {noteFields, saveWithNote} from './note-fields.js';
import {clearDryRun, condition, conditionalForm, shownNotice, shownOverride} from './shown-override.js';
import {remainingWarmup} from './splits.js';

const PERCENT = /^ *(100([.,]0*)?|\d{1,2}([.,]\d{0,2})?|[.,]\d{1,2}) *%? *$/;
/** A text field, because a number field drops a decimal comma, which turns 5,5 into 55. */
const SHARE_FIELD = {name: 'share', inputmode: 'decimal', pattern: PERCENT.source, title: 'A percentage from 0 to 100, with up to two decimals'};
const MAX_WEIGHT = 1_000_000;
const WEIGHT = /^ *0*([1-9]\d{0,5}|1000000) *$/;
const WEIGHT_FIELD = {name: 'weight', inputmode: 'numeric', pattern: WEIGHT.source, title: 'A whole number from 1 to 1000000. For no calls, drain the instances or give them a share of 0%.'};
const REPLACES = 'This replaces an existing override.';
const CONDITIONAL = conditionalForm(toGroup, {weight: true});

export const WEIGHT_FORMS = {
  weight: {
    ...shiftForm(({weight}) => WEIGHT.test(weight) && {weight: Number(weight)}),
    title: 'Override weight',
    text: 'Clients use this weight instead of the declared one. The override also applies to instances that register later.',
    fields: values => fields(values, 'Weight', WEIGHT_FIELD, {placeholder: 'version=2, or empty for all'}),
    onEffect: followWeight,
    action: 'Set weight',
    success: values => `Set the weight of ${weightScopeName(values)}`,
  },
  share: {
    ...shiftForm(({share, selector, instance_id: id}) => PERCENT.test(share) && (selector || id) && {share_percent: parseFloat(String(share).replace(',', '.'))}),
    title: 'Set share',
    text: 'These instances together get this share of the calls, also when the service scales. At 100%, the instances without a share are drained.',
    fields: values => fields(values, 'Share of the calls (%)', SHARE_FIELD, {placeholder: 'version=2', required: true}),
    action: 'Set share',
    success: shareResult,
  },
  rollBack: {
    ...shiftForm(() => ({share_percent: 0})),
    title: 'Stop calls',
    text: 'Sets the share of these instances to 0%, so that the other instances get all calls. '
        + 'They get no new calls, even if they return under a new id, until you change or clear the share.',
    fields: values => [shownNotice(values, REPLACES), noteFields(values, shownOverride(values))],
    action: 'Stop calls',
    success: shareResult,
  },
  clearWeight: {
    ...conditionalForm(toGroup, {weight: true, clears: true}),
    title: 'Clear weight or share',
    text: 'The instances get calls according to their declared weight, unless another override applies.',
    subject,
    fields: values => shownNotice(values, 'This clears the following override.'),
    dryRun: clearDryRun(toGroup, true),
    action: 'Clear',
    save: (send, values, {effect}) => send('DELETE', `${path(values)}/weight-override?${new URLSearchParams({...scopeOf(values), ...condition(effect)})}`),
    success: values => `Cleared the weight override of ${weightScopeName(values)}`,
  },
};

export function weightScopeName({service, instance_id: id, selector}) {
  return id ? `${service}/${id}` : selector ? `${service} where ${selector}` : service;
}

/** Returns the loaded weight override of exactly this group, if there is one. */
export function weightOverrideOf(group) {
  return resource('weights').value?.find(each => subject(each) === subject(toGroup(group)));
}

/** Returns the common parts of the forms. `targetOf` returns the weight or share as request fields, or nothing while a value is missing. */
function shiftForm(targetOf) {
  const request = values => ({...toGroup(values), ...targetOf(values), expires_after_millis: values.expires || undefined});
  return {
    ...CONDITIONAL,
    subject,
    dryRun: {
      request: values => (targetOf(values) ? request(values) : null),
      send: async each => toEffect(each, await shift(sendDryRun, {...each, dry_run: true})),
    },
    inputOf: name => (name === 'share_percent' ? 'share' : undefined),
    save: (send, values, {effect, confirmed}) =>
      saveWithNote(values, shownOverride(values), note => shift(send, {...request(values), ...note, ...condition(effect ?? {}), if_available: !confirmed})),
  };
}

/** Replaces the weight with which the form was opened by the one that the node reports, because the page cannot tell which override decides it. */
function followWeight(values, effect) {
  CONDITIONAL.onEffect(values, effect);
  if (values.weight === values.declaredWeight && effect.previousWeight > 0) {
    values.weight = String(effect.previousWeight);
  }
  values.declaredWeight = '';
}

function shift(send, {namespace, service, ...body}) {
  return send('POST', `${servicePath(namespace, service)}/traffic`, body);
}

function toEffect({weight}, response) {
  const {registered, resulting_share_percent: share, service, traffic_split: split, weight_factor: factor} = response;
  const losesMost = 2 * service.healthy_after < service.healthy_before;
  return {
    summary: `${plural(registered, 'matching instance')} would get ${percent(share)} of the calls. `
        + `The service would have ${plural(service.healthy_after, 'healthy instance')}.`,
    services: losesMost ? [service] : [],
    emptied: losesMost && service.healthy_after === 0 ? 1 : 0,
    splits: split ? [split] : [],
    warnings: response.warnings,
    notes: weight && factor > 1 ? [`A share of this service multiplies every weight by ${number(factor)}, so lookups return this one as ${number(Math.min(MAX_WEIGHT, weight * factor))}.`] : [],
    stored: response.previous,
    etag: response.etag,
    previousWeight: response.previous_weight,
  };
}

function shareResult(values, {resulting_share_percent: share, warnings, traffic_split: split}) {
  const warmup = share > 0 && share < 100 && remainingWarmup([split]);
  return `${warnings.length > 0 ? 'Saved, but ' : ''}${weightScopeName(values)} ${warmup ? 'will get' : 'now gets'} ${percent(share)} of the calls`
      + `${warmup ? ` when the warm-up ends in ${warmup}` : ''}`;
}

function fields(values, label, target, selector) {
  return [
    el.div({class: 'field-row'},
        values.free && field('Selector', el.input({...selector, name: 'selector', maxlength: 255, defaultValue: values.selector ?? '', spellcheck: false, autocomplete: 'off'})),
        field(label, el.input({...target, required: true, autocomplete: 'off', defaultValue: values[target.name] ?? ''}))),
    shownNotice(values, REPLACES),
    noteFields(values, shownOverride(values)),
  ];
}

function subject(values) {
  return `${values.namespace}/${weightScopeName(values)}`;
}

function path({namespace, service}) {
  return servicePath(namespace, service);
}

function scopeOf({instance_id: id, selector}) {
  return id ? {instance_id: id} : selector ? {selector} : {};
}

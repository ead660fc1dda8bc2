// The dialog forms that set and clear weights and shares. dialog.js describes the structure of a form.
import {servicePath, write} from '../api.js';
import {el} from '../dom.js';
import {percent, plural} from '../format.js';
import {toGroup} from '../groups.js';
import {resource} from '../state.js';
import {field} from './components.js';
import {changedNote, noteFields} from './note-fields.js';

const PERCENT = /^ *(100([.,]0*)?|\d{1,2}([.,]\d{0,2})?|[.,]\d{1,2}) *%? *$/;
/** A text field, because a number field drops a decimal comma, which turns 5,5 into 55. */
const SHARE_FIELD = {name: 'share', inputmode: 'decimal', pattern: PERCENT.source, title: 'A percentage from 0 to 100, with up to two decimals'};

export const WEIGHT_FORMS = {
  weight: {
    ...shiftForm(({weight}) => /^ *\d+ *$/.test(weight) && {weight: Number(weight)}),
    title: 'Override weight',
    text: 'Clients use this weight instead of the declared one. The override also applies to instances that register later.',
    fields: values => fields(values, 'Weight', {name: 'weight', inputmode: 'numeric', pattern: ' *[0-9]+ *', title: 'A whole number from 1 to 1000000'}, {placeholder: 'version=2, or empty for all'}),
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
    fields: values => noteFields(values),
    action: 'Stop calls',
    success: shareResult,
  },
  clearWeight: {
    title: 'Clear weight or share',
    text: 'The instances get calls according to their declared weight, unless another override applies.',
    subject,
    fields: ({share}) => share === '0' && el.p({class: 'notice warn'}, 'These instances have a share of 0%. Clearing it sends calls to them again.'),
    action: 'Clear',
    submit: values => write('DELETE', `${path(values)}/weight-override?${new URLSearchParams(scopeOf(values))}`),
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
    subject,
    dryRun: {
      request: values => (targetOf(values) ? request(values) : null),
      send: async each => toEffect(await shift({...each, dry_run: true})),
    },
    submit: (values, confirmed) => shift({...request(values), ...changedNote(values), if_available: !confirmed}),
  };
}

function shift({namespace, service, ...body}) {
  return write('POST', `${servicePath(namespace, service)}/traffic`, body);
}

function toEffect({registered, resulting_share_percent: share, service, traffic_split: split, warnings}) {
  const losesMost = 2 * service.healthy_after < service.healthy_before;
  return {
    summary: `${plural(registered, 'matching instance')} would get ${percent(share)} of the calls. `
        + `The service would have ${plural(service.healthy_after, 'healthy instance')}.`,
    services: losesMost ? [service] : [],
    emptied: losesMost && service.healthy_after === 0 ? 1 : 0,
    splits: split ? [split] : [],
    warnings,
  };
}

function shareResult(values, {resulting_share_percent: share, warnings}) {
  return `${warnings.length > 0 ? 'Saved, but ' : ''}${weightScopeName(values)} now gets ${percent(share)} of the calls`;
}

function fields(values, label, target, selector) {
  return [
    el.div({class: 'field-row'},
        values.free && field('Selector', el.input({...selector, name: 'selector', maxlength: 255, defaultValue: values.selector ?? '', spellcheck: false, autocomplete: 'off'})),
        field(label, el.input({...target, required: true, autocomplete: 'off', defaultValue: values[target.name] ?? ''}))),
    noteFields(values, values.free ? 'as before, or never' : 'never'),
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

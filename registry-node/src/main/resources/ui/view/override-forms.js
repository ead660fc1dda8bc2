// The dialog forms that set and clear status overrides. dialog.js describes the structure of a form.
import {overridePath, write} from '../api.js';
import {el} from '../dom.js';
import {plural, status} from '../format.js';
import {allowedServices, missingPermission} from '../permissions.js';
import {state} from '../state.js';
import {isWatched} from '../watch.js';
import {field, selectField} from './components.js';

const STATUSES = [
  ['EFFECTIVE_STATUS_DRAINING', 'Draining: receives no new requests'],
  ['EFFECTIVE_STATUS_OUT_OF_SERVICE', 'Out of service: receives no requests'],
  ['EFFECTIVE_STATUS_DOWN', 'Down: treated as failed'],
];
const EXPIRIES = [['0', 'Never'], ['900000', 'In 15 minutes'], ['3600000', 'In 1 hour'], ['28800000', 'In 8 hours'], ['86400000', 'In 24 hours']];

export const OVERRIDE_FORMS = {
  override: {
    title: 'Override status',
    text: 'Clients see this status unless the actual status is worse. The override also applies to instances that register later.',
    subject: values => (values.free ? null : subject(values)),
    fields: overrideFields,
    action: 'Set override',
    submit: values => write('PUT', overridePath(toScope(values)), {
      status: values.status ?? 'EFFECTIVE_STATUS_DRAINING',
      ...noteOf(values),
    }),
    success: (values, {registered}) => `Set the override of ${nameOf(values)}${registered === '0' ? ', which has no registered instances' : ''}`,
  },
  clear: {
    title: 'Clear override',
    text: 'The status is again determined by the lease, the health checks and the reported status.',
    subject,
    action: 'Clear override',
    submit: values => write('DELETE', overridePath(toScope(values))),
    success: values => `Cleared the override of ${nameOf(values)}`,
  },
};

/** Converts a scope ({instance}, {service} or {zone}) to form values. */
export function toValues({instance, service, zone}) {
  return instance
      ? {on: 'instance', namespace: instance.namespace, service: instance.service, instance: instance.instance_id}
      : service ? {on: 'service', ...service} : {on: 'zone', ...zone};
}

function toScope({on, namespace, service = '', instance = '', zone = ''}) {
  return on === 'instance'
      ? {instance: {namespace, service: service.trim(), instance_id: instance.trim()}}
      : on === 'zone' ? {zone: {namespace, zone: zone.trim()}} : {service: {namespace, service: service.trim()}};
}

function nameOf({on, service, instance, zone}) {
  return on === 'instance' ? instance : on === 'zone' ? `zone ${zone}` : `service ${service}`;
}

function subject({on, namespace, service, instance, zone}) {
  return on === 'instance' ? `${namespace}/${service}/${instance}` : on === 'zone' ? `zone ${namespace}/${zone}` : `${namespace}/${service}`;
}

/** Returns the number of instances in the scope of an override, or null if the watched catalog does not contain all of them. */
export function instancesIn({instance, service, zone}) {
  const key = instance ?? service ?? zone;
  if (!isWatched(key.namespace, key.service) || (zone ? allowedServices('DISCOVER') : missingPermission('DISCOVER', key.service))) {
    return null;
  }
  const {catalog} = state;
  if (zone) {
    return catalog.sorted.reduce((count, each) => count + [...each.instances.values()].filter(({spec}) => spec.zone === zone.zone).length, 0);
  }
  return service ? catalog.services.get(service.service)?.counts.total ?? 0 : catalog.get(instance.service, instance.instance_id) ? 1 : 0;
}

function overrideFields(values) {
  return [
    values.free ? scopeFields(values) : null,
    instanceCount(values),
    selectField('Status', 'status', STATUSES, values.status),
    noteFields(values),
    values.current ? el.p({class: 'dim'}, `The current override is ${status(values.current)}.`) : null,
  ];
}

/** Returns the fields that status and weight overrides have in common. */
export function noteFields(values) {
  return [
    field('Reason', el.input({name: 'reason', maxlength: 255, defaultValue: values.reason ?? '', autocomplete: 'off'})),
    field('Owner', el.input({name: 'owner', maxlength: 128, defaultValue: values.owner || state.owner, autocomplete: 'off'})),
    selectField('Expires', 'expires', EXPIRIES, values.expires),
  ];
}

/** Converts the values of `noteFields` to request fields, and remembers the owner for the next form. */
export function noteOf(values) {
  state.owner = values.owner ?? '';
  return {reason: values.reason ?? '', owner: state.owner, expires_after_millis: values.expires ?? '0'};
}

/** Returns the fields that select the scope of an override. The scope does not need to have any instances. */
function scopeFields({on, service = '', instance = '', zone = ''}) {
  const services = state.catalog?.sorted.map(each => each.name) ?? [];
  const zones = new Set(state.catalog?.sorted.flatMap(each => [...each.instances.values()].map(({spec}) => spec.zone)) ?? []);
  const name = {maxlength: 255, required: true, spellcheck: false, autocomplete: 'off'};
  return el.div({class: 'field-row'},
      selectField('Scope', 'on', [['service', 'Service'], ['zone', 'Zone'], ['instance', 'Instance']], on),
      on === 'zone'
          ? field('Zone', el.input({...name, key: 'zone', name: 'zone', maxlength: 64, defaultValue: zone, list: 'zones'}))
          : field('Service', el.input({...name, key: 'service', name: 'service', defaultValue: service, list: 'services'})),
      on === 'instance' ? field('Instance', el.input({...name, key: 'instance', name: 'instance', defaultValue: instance})) : null,
      el.datalist({id: 'services'}, services.slice(0, 200).map(value => el.option({value}))),
      el.datalist({id: 'zones'}, [...zones].filter(Boolean).sort().slice(0, 200).map(value => el.option({value}))));
}

function instanceCount(values) {
  const isComplete = (values[values.on] ?? '').trim() !== '' && (values.on !== 'instance' || (values.service ?? '').trim() !== '');
  const count = isComplete ? instancesIn(toScope(values)) : null;
  if (count === null) {
    return values.free || values.on !== 'instance' ? el.p({class: 'dim'}, '\u00a0') : null; // reserves the line, so the form does not shift
  }
  return count === 0
      ? el.p({class: 'warn-text', role: 'status'}, 'No instances are currently registered in this scope.')
      : values.on === 'instance' ? null : el.p({class: 'dim', role: 'status'}, `Applies to ${plural(count, 'registered instance')}.`);
}

// The dialog forms that set and clear weight overrides. dialog.js describes the structure of a form.
import {servicePath, write} from '../api.js';
import {el} from '../dom.js';
import {sharesOf} from '../shares.js';
import {state} from '../state.js';
import {isWatched} from '../watch.js';
import {field} from './components.js';
import {noteFields, noteOf} from './override-forms.js';

export const WEIGHT_FORMS = {
  weight: {
    title: 'Override weight',
    text: 'Clients use this weight instead of the declared one. The override also applies to instances that register later.',
    subject,
    fields: values => [
      values.free ? field('Selector', el.input({name: 'selector', maxlength: 255, defaultValue: values.selector ?? '',
        placeholder: 'version=2, or empty for all instances', spellcheck: false, autocomplete: 'off'})) : null,
      field('Weight', el.input({name: 'weight', type: 'number', min: 1, max: 1_000_000, required: true, defaultValue: values.weight ?? ''})),
      values.instance_id ? sharePreview(values) : null,
      noteFields(values),
    ],
    action: 'Set weight',
    submit: values => write('PUT', path(values), {...scopeOf(values), weight: Number(values.weight), ...noteOf(values)}),
    success: values => `Set the weight of ${weightScopeName(values)}`,
  },
  clearWeight: {
    title: 'Clear weight override',
    text: 'The instances return to their declared weight, unless another weight override applies.',
    subject,
    action: 'Clear weight',
    submit: values => write('DELETE', `${path(values)}?${new URLSearchParams(scopeOf(values))}`),
    success: values => `Cleared the weight override of ${weightScopeName(values)}`,
  },
};

export function weightScopeName({service, instance_id: id, selector}) {
  return id ? `${service}/${id}` : selector ? `${service} where ${selector}` : service;
}

function subject(values) {
  return `${values.namespace}/${weightScopeName(values)}`;
}

function path({namespace, service}) {
  return `${servicePath(namespace, service)}/weight-override`;
}

function scopeOf({instance_id: id, selector}) {
  return id ? {instance_id: id} : selector ? {selector} : {};
}

function sharePreview({namespace, service, instance_id: id, weight}) {
  const instances = isWatched(namespace, service) && Number(weight) >= 1 ? state.catalog.services.get(service)?.sorted ?? [] : [];
  const share = sharesOf(instances.map(each => (each.spec.key.instance_id === id ? {...each, spec: {...each.spec, weight: Number(weight)}} : each))).get(id);
  return el.p({class: 'dim', role: 'status'}, share ? `The instance would now get ${share} of the calls.` : '\u00a0');
}

// The dialog forms that set and clear status overrides. dialog.js describes the structure of a form.
import {ApiError} from '../api.js';
import {el} from '../dom.js';
import {duration, plural} from '../format.js';
import {cannotOperate, fullNameOf, nameOf, toGroup, toMessage} from '../groups.js';
import {allowedServices, missingPermission} from '../permissions.js';
import {changed, resource, state} from '../state.js';
import {sendDryRun} from '../write.js';
import {actionButton, field, selectField} from './components.js';
import {keptLifetime, noteFields, saveWithNote} from './note-fields.js';
import {clearDryRun, condition, conditionalForm, exceptValue, shownNotice, shownOverride} from './shown-override.js';

const DRAINING = 'EFFECTIVE_STATUS_DRAINING';
const STATUSES = [
  [DRAINING, 'Draining: receives no new requests'],
  ['EFFECTIVE_STATUS_OUT_OF_SERVICE', 'Out of service: receives no requests'],
  ['EFFECTIVE_STATUS_DOWN', 'Down: treated as failed'],
];
/** The scopes that the user can select, with their fields. */
const SCOPES = new Map(Object.entries({
  service: {title: 'Service', required: ['service']},
  zone: {title: 'Zone', required: ['zone']},
  host: {title: 'Host', required: ['host']},
  selector: {title: 'Selector', required: ['selector'], optional: ['service']},
  instance: {title: 'Instance', required: ['service', 'instance_id']},
}));
const LABELS = {service: 'Service', instance_id: 'Instance', zone: 'Zone', host: 'Host', selector: 'Selector'};
const PLACEHOLDERS = {host: 'Host name or IP address', selector: 'version=2'};
const DRAIN_PATH = '/v1/overrides:drain';
const MAX_EXCEPTIONS = 100;
const MAX_SUGGESTIONS = 200;

export const OVERRIDE_FORMS = {
  override: {
    ...conditionalForm(selectedGroup),
    title: 'Drain',
    text: 'Clients stop sending new calls to these instances, and to matching ones that register later.',
    subject: values => (SCOPES.has(values.on) ? null : fullNameOf(values)),
    fields: drainFields,
    onInput: followScope,
    dryRun: {request: drainRequest, send: async request => toEffect(request, await sendDryRun('POST', DRAIN_PATH, {...request, dry_run: true}))},
    remedy: leaveOutButton,
    action: 'Drain',
    inputOf: path => (path.startsWith('except_services') ? 'except' : undefined),
    save: saveDrain,
    success: (values, {registered, expires_after_millis: lifetime}) => `Drained ${nameOf(selectedGroup(values))}`
        + `${lifetime > 0 ? ` for ${duration(Number(lifetime))}` : ''}${registered === 0 ? ', which has no registered instances' : ''}`,
  },
  clear: {
    ...conditionalForm(toGroup, {clears: true}),
    title: 'Undrain',
    text: 'Clears the status override. Healthy instances get calls again, unless another override applies.',
    subject: fullNameOf,
    fields: values => shownNotice(values, 'This clears the following drain.'),
    dryRun: clearDryRun(toGroup, false),
    action: 'Undrain',
    save: (send, values, {effect}) => send('POST', '/v1/overrides:undrain', {group: toMessage(toGroup(values)), ...condition(effect)}),
    success: values => `Undrained ${nameOf(values)}`,
  },
};

/** Returns the namespaces in which the user may operate any service, after '*' if a drain of all namespaces is possible. */
export function operableNamespaces() {
  const known = new Set([state.route.namespace, ...resource('namespaces').value?.namespaces.map(each => each.namespace) ?? []]);
  return [...(cannotOperate({namespace: '*'}) ? [] : ['*']), ...[...known].filter(each => !missingPermission('OPERATE', undefined, each))];
}

/** Widens a drain to all namespaces when the user selects a host, and narrows it again for a scope that needs one namespace. */
function followScope(values, changedField) {
  if (changedField === 'on' && values.on === 'host' && operableNamespaces().includes('*')) {
    values.namespace = '*';
  } else if (values.on && values.namespace === '*' && isOneService(values)) {
    values.namespace = state.route.namespace;
  }
}

/** Returns true if the group is within one service, or will be once the form is complete. */
function isOneService(values) {
  return Boolean(selectedGroup(values).service || SCOPES.get(values.on)?.required.includes('service'));
}

function saveDrain(send, values, {effect, confirmed}) {
  const request = drainRequest(values);
  if (request === null) {
    throw new ApiError('Enter what to drain.');
  }
  const shown = shownOverride(values);
  const body = {...request, status: values.status ?? DRAINING, expires_after_millis: values.expires || keptLifetime(shown)};
  return saveWithNote(values, shown, note => send('POST', DRAIN_PATH, {...body, ...note, ...condition(effect), if_available: !confirmed}));
}

/** The value `on` names one of the SCOPES if the user selects the group. The values of the other scopes are then ignored. */
function selectedGroup(values) {
  const scope = SCOPES.get(values.on);
  return toGroup(values, scope && fieldsOf(scope));
}

function fieldsOf({required, optional = []}) {
  return [...required, ...optional];
}

function drainRequest(values) {
  const group = selectedGroup(values);
  return SCOPES.get(values.on)?.required.some(name => !group[name]) ? null : {group: toMessage(group), except_services: exceptions(values)};
}

/** A name without a namespace has that of the group, or that of the page if the group covers all namespaces. */
function exceptions(values) {
  const names = isOneService(values) ? [] : values.except?.match(/[^\s,]+/g) ?? [];
  const implied = selectedGroup(values).namespace === '*' ? state.route.namespace : '';
  return names.map(name => ({namespace: name.slice(0, Math.max(0, name.indexOf('/'))) || implied, service: name.slice(name.indexOf('/') + 1)}));
}

function toEffect({group}, response) {
  const {registered, emptied_services: emptied, still_unavailable_services: stillUnavailable, uncovered_namespaces: uncovered} = response;
  const mayHideNamespaces = !group.service && !group.all_namespaces && allowedServices('DISCOVER', '*') && allowedServices('OPERATE', '*');
  return {
    summary: registered === 0 ? 'No instances are currently registered in this scope.'
        : `Applies to ${plural(registered, 'registered instance')}.${emptied === 0 && stillUnavailable.length === 0 ? ' No service loses its last healthy instance.' : ''}`,
    stored: response.previous,
    etag: response.etag,
    services: response.services,
    emptied,
    stillUnavailable,
    splits: response.traffic_splits,
    omittedSplits: response.omitted_traffic_splits,
    warnings: [
      uncovered.length > 0 && `Not covered, and still serving: ${uncovered.map(each => `${plural(each.instances, 'instance')} in namespace ${each.namespace}`).join(', ')}.`,
      mayHideNamespaces && `This covers only namespace ${group.namespace}. Namespaces that you may not see can have matching instances too.`,
    ].filter(Boolean),
  };
}

function leaveOutButton(values, services) {
  const denied = exceptions(values).length + services.length > MAX_EXCEPTIONS ? `A drain can leave out at most ${MAX_EXCEPTIONS} services` : '';
  return !isOneService(values) && actionButton(`Leave ${services.length === 1 ? 'it' : 'them'} out of the drain`, {denied}, () => {
    values.except = `${values.except ?? ''} ${exceptValue(services)}`.trim();
    changed();
  });
}

function drainFields(values) {
  const {host} = selectedGroup(values);
  return [
    SCOPES.has(values.on) && scopeFields(values),
    shownNotice(values, 'This replaces an existing drain.'),
    selectField('Status', 'status', STATUSES, values.status),
    !isOneService(values) && field('Leave out', el.input({name: 'except', value: values.except ?? '', placeholder: 'service or namespace/service, separated by spaces', spellcheck: false, autocomplete: 'off'})),
    noteFields(values, shownOverride(values), host ? '4 hours after its last instance' : 'never'),
    host && el.p({class: 'dim'}, 'A host is found by its address. Let the drain expire, or it also applies to a later machine with this address.'),
  ];
}

/** Returns the fields that select a group. It does not need to have any instances. */
function scopeFields(values) {
  const scope = SCOPES.get(values.on);
  const services = resource('serviceNames').value?.services.map(each => each.service) ?? [];
  const zones = resource('overview').value?.zones.zones.map(each => each.zone) ?? [];
  const scopes = [...SCOPES].map(([name, {title}]) => [name, title]);
  const namespaces = [...new Set([...operableNamespaces(), values.namespace])].filter(each => each !== '*' || !isOneService(values))
      .map(each => [each, each === '*' ? 'All namespaces' : each]);
  return el.div({class: 'field-row'},
      selectField('Scope', 'on', scopes, values.on),
      fieldsOf(scope).map(name => field(LABELS[name], el.input({key: name, name, required: scope.required.includes(name), defaultValue: values[name] ?? '',
        placeholder: scope.required.includes(name) ? PLACEHOLDERS[name] : 'All', list: `${name}-names`, spellcheck: false, autocomplete: 'off'}))),
      selectField('Namespace', 'namespace', namespaces, values.namespace),
      suggestions('service-names', services),
      suggestions('zone-names', zones.filter(Boolean).sort()));
}

function suggestions(id, names) {
  return el.datalist({id}, names.slice(0, MAX_SUGGESTIONS).map(value => el.option({value})));
}

// Changes, each after a look at what it will do. A page can write through the node that it came from alone: when that cannot, the dialog
// says so at once, and the same dialog, filled in as it is, is a click away on another node.
import {HOME, Problem, change, host, overridePath, servicePath} from '../api.js';
import {plural, status} from '../format.js';
import {lack, limitsOf} from '../rights.js';
import {toWith} from '../route.js';
import {baseOf, changed, state} from '../state.js';
import {el} from '../tags.js';

const STATUSES = {
  EFFECTIVE_STATUS_DRAINING: 'Draining: finishes the calls it has, gets no new ones',
  EFFECTIVE_STATUS_OUT_OF_SERVICE: 'Out of service: gets no calls',
  EFFECTIVE_STATUS_DOWN: 'Down: taken for unable to serve',
};

const EXPIRIES = {0: 'Never: until it is cleared', 900000: 'In 15 minutes', 3600000: 'In an hour', 28800000: 'In 8 hours', 86400000: 'In a day'};

/** The kinds of dialogs by the name that an address has for them. Each is made of texts, so that it fits into one. */
const KINDS = {
  override: {
    title: 'Override the status',
    text: 'Callers see this status in place of what the instance reports, if it is lower. It survives registrations, on every node.',
    fields: overrideFields,
    action: 'Set override',
    run: values => change('PUT', overridePath(scopeOf(values)), {
      status: values.status ?? 'EFFECTIVE_STATUS_DRAINING',
      reason: values.reason ?? '',
      owner: state.owner = values.owner ?? '',
      expires_after_millis: values.expires ?? '0',
    }),
    done: (values, {registered}) => `${nameOf(values)} is overridden${registered === '0' ? '; nobody is registered there now' : ''}`,
  },
  clear: {
    title: 'Clear the override',
    text: 'What it was on goes back to the status that leases, checks and own reports give it.',
    action: 'Clear override',
    run: values => change('DELETE', overridePath(scopeOf(values))),
    done: values => `the override of ${nameOf(values)} is cleared`,
  },
  release: {
    title: 'Release the hold',
    text: 'Its lapsed instances leave the healthy answers at once, and are removed when their time is up. Do so when they are really gone, '
        + 'not when the network between them and the registry is down.',
    action: 'Release',
    run: ({namespace, service}) => change('DELETE', `${servicePath(namespace, service)}/hold`),
    done: ({service}) => `${service} is not held any more`,
  },
};

/** Asks for an override of {instance}, {service} or {zone}; of whatever somebody names, when it is of none. */
export function askOverride(scope, present) {
  const given = present ? {status: present.status, reason: present.reason, owner: present.owner} : {};
  ask('override', scope ? {...valuesOf(scope), ...given} : {namespace: state.route.namespace, on: 'service', free: 'yes'}, present);
}

export function askClear(scope) {
  ask('clear', valuesOf(scope));
}

export function askRelease(namespace, service) {
  ask('release', {on: 'service', namespace, service});
}

/** Opens the dialog that an address asks for, and takes it out of the address: a reload is not to ask again. */
export function askAsGiven({dialog: kind, ...values}) {
  if (Object.hasOwn(KINDS, kind ?? '')) {
    history.replaceState(null, '', location.hash.split('?')[0]);
    ask(kind, values);
  }
}

/** {instance: key}, {service: key} or {zone: key} as texts. */
function valuesOf({instance, service, zone}) {
  return instance
      ? {on: 'instance', namespace: instance.namespace, service: instance.service, instance: instance.instance_id}
      : service ? {on: 'service', ...service} : {on: 'zone', ...zone};
}

function scopeOf({on, namespace, service = '', instance = '', zone = ''}) {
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

/** How many instances are registered where an override would be on, as this page knows it; null when it does not. */
export function registeredIn({instance, service, zone}) {
  const {catalog} = state;
  if (catalog === null || (instance ?? service ?? zone).namespace !== state.route.namespace) {
    return null;
  }
  if (zone ? limitsOf('DISCOVER') : lack('DISCOVER', (instance ?? service).service)) {
    return null;
  }
  if (zone) {
    return catalog.sorted.reduce((count, each) => count + [...each.instances.values()].filter(({spec}) => spec.zone === zone.zone).length, 0);
  }
  return service ? catalog.services.get(service.service)?.counts.total ?? 0 : catalog.get(instance.service, instance.instance_id) ? 1 : 0;
}

let asked = 0;
let shown = 0;

function ask(kind, values, present) {
  state.dialog = {...KINDS[kind], kind, values, present, number: ++asked, error: null, busy: false};
  state.notice = '';
  changed();
}

function close() {
  state.dialog = null;
  changed();
}

/** Browsers tell of the end of a dialog a little later: the next one may have been asked for by then, or be there. */
function hasClosed(event) {
  if (!event.target.open && state.dialog?.number === shown) {
    close();
  }
}

/** The dialog, which is there even when it is closed: where the focus was it goes back to. */
export function dialogView() {
  const {dialog} = state;
  return el.dialog({id: 'dialog', 'aria-labelledby': 'dialog-title', onClose: hasClosed}, dialog === null ? null : el.form({
    key: dialog.number,
    onInput: event => {
      state.dialog = {...state.dialog, values: {...state.dialog.values, ...Object.fromEntries(new FormData(event.currentTarget))}};
      changed();
    },
    onSubmit: event => {
      event.preventDefault();
      submit(Object.fromEntries(new FormData(event.target)));
    },
  },
  el.h2({id: 'dialog-title'}, dialog.title),
  dialog.values.free ? null : el.p({class: 'mono subject'}, subject(dialog.values)),
  el.p({class: 'dim'}, dialog.text),
  dialog.error ? null : cannotWrite(dialog),
  dialog.fields?.(dialog),
  dialog.error ? el.p({class: 'notice bad', role: 'alert'}, dialog.error.text, dialog.error.unreachable ? elsewhere(dialog) : null) : null,
  el.p({class: 'buttons'},
      el.button({type: 'button', onClick: close}, 'Cancel'),
      el.button({type: 'submit', class: 'primary', disabled: dialog.busy}, dialog.busy ? 'Waiting for the cluster…' : dialog.action))));
}

/** What keeps the node that this page came from from writing, as far as the members have told. */
function cannotWrite(dialog) {
  const home = state.members?.members.find(each => baseOf(each) === HOME);
  const isAway = home ? !home.status : state.live.alone;
  const why = isAway ? 'does not answer' : home?.status && !home.status.ready ? `cannot write now: ${home.status.not_ready_reason}` : '';
  return why === '' ? null : el.p({class: 'notice bad', role: 'alert'},
      `This page makes its changes through ${home?.node_id ?? host(HOME)}, which ${why}.`, elsewhere(dialog));
}

/** The same dialog on a node that can write. */
function elsewhere({kind, values}) {
  const other = (state.members?.members ?? []).find(each => each.status?.ready && each.http_address !== '' && baseOf(each) !== HOME);
  if (!other) {
    return ' No other node can write either.';
  }
  const {page, namespace, service, instanceId} = state.route;
  const here = toWith({dialog: kind, ...values}, ...[page, namespace, service, instanceId].filter(Boolean).map(each =>
      (['service', 'instance'].includes(each) && each === page ? 'services' : each)));
  return [' ', el.a({href: `${baseOf(other)}/ui/${here}`, rel: 'noreferrer'}, `Go on with this on ${other.node_id}`), '.'];
}

/** Makes what is on the screen follow the state. A dialog that may not be shown waits, as it was filled in. */
export function showDialog(mayBeShown) {
  const dialog = document.getElementById('dialog');
  const isWanted = mayBeShown && state.dialog !== null;
  if (isWanted && !dialog.open) {
    shown = state.dialog.number;
    dialog.showModal();
  } else if (!isWanted && dialog.open) {
    shown = 0;
    dialog.close();
  }
}

async function submit(form) {
  const values = {...state.dialog.values, ...form};
  const sent = {...state.dialog, values, error: null, busy: true};
  state.dialog = sent;
  changed();
  try {
    const answer = await sent.run(values);
    state.notice = `Done: ${sent.done(values, answer)}, at revision ${answer.header.revision}.`;
    if (state.dialog === sent) {
      state.dialog = null;
    }
  } catch (error) {
    const problem = error instanceof Problem ? error : new Problem(String(error));
    if (state.dialog === sent) {
      state.dialog = {...sent, busy: false, error: problem};
    } else {
      state.notice = `Not done: ${problem.text}`;
    }
  }
  changed();
}

function overrideFields({values, present}) {
  return [
    values.free ? scopeFields(values) : null,
    whoIsThere(values),
    field('Status', el.select({name: 'status'}, Object.entries(STATUSES).map(([value, text]) =>
        el.option({value, selected: value === values.status}, text)))),
    field('Why', el.input({name: 'reason', maxlength: 255, defaultValue: values.reason ?? '', autocomplete: 'off'})),
    field('Who', el.input({name: 'owner', maxlength: 128, defaultValue: values.owner || state.owner, autocomplete: 'off'})),
    field('Ends', el.select({name: 'expires'}, Object.entries(EXPIRIES).map(([value, text]) =>
        el.option({value, selected: value === values.expires}, text)))),
    present ? el.p({class: 'dim'}, `Now overridden to ${status(present.status)}.`) : null,
  ];
}

/** Names what the override is to be on; nothing need be registered there. */
function scopeFields(values) {
  const {on, service = '', instance = '', zone = ''} = values;
  const services = state.catalog?.sorted.map(each => each.name) ?? [];
  const zones = new Set(state.catalog?.sorted.flatMap(each => [...each.instances.values()].map(({spec}) => spec.zone)) ?? []);
  const name = {maxlength: 255, required: true, spellcheck: false, autocomplete: 'off'};
  return el.div({class: 'beside-fields'},
      field('On', el.select({name: 'on'}, [['service', 'a service'], ['zone', 'a zone'], ['instance', 'an instance']].map(([value, text]) =>
          el.option({value, selected: value === on}, text)))),
      on === 'zone'
          ? field('Zone', el.input({...name, key: 'zone', name: 'zone', maxlength: 64, defaultValue: zone, list: 'zones'}))
          : field('Service', el.input({...name, key: 'service', name: 'service', defaultValue: service, list: 'services'})),
      on === 'instance' ? field('Instance', el.input({...name, key: 'instance', name: 'instance', defaultValue: instance})) : null,
      el.datalist({id: 'services'}, services.slice(0, 200).map(value => el.option({value}))),
      el.datalist({id: 'zones'}, [...zones].filter(Boolean).sort().slice(0, 200).map(value => el.option({value}))));
}

function whoIsThere(values) {
  const isNamed = (values[values.on] ?? '').trim() !== '' && (values.on !== 'instance' || (values.service ?? '').trim() !== '');
  const registered = isNamed ? registeredIn(scopeOf(values)) : null;
  if (registered === null) {
    return values.free || values.on !== 'instance' ? el.p({class: 'dim'}, '\u00a0') : null; // what comes there must not push the rest
  }
  return registered === 0
      ? el.p({class: 'warn-text', role: 'status'}, 'Nobody is registered there: it holds for whoever comes.')
      : values.on === 'instance' ? null : el.p({class: 'dim', role: 'status'}, `${plural(registered, 'instance')} registered there now.`);
}

function field(label, input) {
  return el.label({class: 'field wide'}, el.span({class: 'label'}, label), input);
}

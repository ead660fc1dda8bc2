// The overrides of a namespace: of instances, services and zones.
import {duration, plural} from '../format.js';
import {to} from '../route.js';
import {registryNow, state} from '../state.js';
import {el} from '../tags.js';
import {denied, partly} from './access.js';
import {askClear, askOverride, registeredIn} from './dialog.js';
import {empty, instanceLink, moreButton, namespaceField, someRows, sorted, statusChip, table} from './parts.js';

const COLUMNS = [
  {text: 'On', by: kindOf},
  {text: 'Name', class: 'clip', by: ({instance, service, zone}) => instance?.service ?? service?.service ?? zone.zone},
  {text: 'Status', by: override => override.status},
  {text: 'Registered there', class: 'right', by: registeredIn},
  {text: 'Why', class: 'clip', by: override => override.reason},
  {text: 'Who', by: override => override.owner},
  {text: 'Ends', by: override => Number(override.expires_at_millis) || undefined},
  '',
];

export function overridesPage() {
  const {overrides, overridesError} = state;
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Overrides'),
          el.button({type: 'button', class: 'end', onClick: () => askOverride(null)}, 'Override…')),
      el.div({class: 'tools'}, namespaceField()),
      denied('OPERATE') ?? [
        overridesError ? el.p({class: 'notice warn'}, `The overrides cannot be read now: ${overridesError}`) : null,
        list(overrides),
        partly('OPERATE'),
      ]);
}

function list(overrides) {
  if (overrides === null) {
    return empty('Asking for the overrides…');
  }
  return overrides.length === 0
      ? empty('Nothing is overridden in this namespace. An override lowers the status of an instance, a service or a zone, whatever its owners say.')
      : [table(COLUMNS, someRows(sorted('Overrides', COLUMNS, overrides), row), {label: 'Overrides'}), moreButton(overrides, 'overrides')];
}

function kindOf({instance, service}) {
  return instance ? 'instance' : service ? 'service' : 'zone';
}

function row(override) {
  const {instance, service, zone, status, reason, owner, expires_at_millis: expires} = override;
  const registered = registeredIn(override);
  const name = instance?.instance_id ?? service?.service ?? zone.zone;
  return el.tr({key: `${kindOf(override)} ${instance?.service ?? ''} ${name}`},
      el.td(null, kindOf(override)),
      el.th({scope: 'row', class: 'clip', title: name},
          instance ? [instance.service, el.span({class: 'dim'}, ' / '), instanceLink(instance)]
              : service ? el.a({href: to('services', service.namespace, service.service)}, service.service) : zone.zone),
      el.td(null, statusChip(status)),
      el.td({class: `right ${registered === 0 ? 'warn-text' : ''}`}, registered === 0 ? 'nobody' : registered === null ? '–' : plural(registered, 'instance')),
      el.td({class: 'clip', title: reason}, reason || el.span({class: 'dim'}, '–')),
      el.td({title: owner}, owner.length > 24 ? `${owner.slice(0, 23)}…` : owner || el.span({class: 'dim'}, '–')),
      el.td({class: 'number'}, expires === '0' ? el.span({class: 'dim'}, 'when cleared') : `in ${duration(Number(expires) - registryNow())}`),
      el.td({class: 'right actions'},
          el.button({type: 'button', 'aria-label': `Clear the override of ${kindOf(override)} ${name}`, onClick: () => askClear(override)}, 'Clear…'),
          el.button({type: 'button', 'aria-label': `Change the override of ${kindOf(override)} ${name}`, onClick: () => askOverride(override, override)}, 'Change…')));
}

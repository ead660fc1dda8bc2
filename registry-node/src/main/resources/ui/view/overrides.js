// The lists of the status and weight overrides in a namespace.
import {el} from '../dom.js';
import {duration, number} from '../format.js';
import {to} from '../route.js';
import {registryNow} from '../state.js';
import {deniedNotice, partialNote} from './access.js';
import {dash, empty, instanceLink, moreButton, namespaceField, sorted, statusChip, table, visibleRows, withResource} from './components.js';
import {openClearOverride, openOverride} from './dialog.js';
import {instancesIn} from './override-forms.js';
import {weightOverridesSection} from './weights.js';

const COLUMNS = [
  {text: 'Scope', by: scopeType},
  {text: 'Name', class: 'clip', by: ({instance, service, zone}) => instance?.service ?? service?.service ?? zone.zone},
  {text: 'Status', by: override => override.status},
  {text: 'Instances', class: 'right', by: instancesIn},
  {text: 'Reason', class: 'clip', by: override => override.reason},
  {text: 'Owner', by: override => override.owner},
  {text: 'Expires', by: override => Number(override.expires_at_millis) || undefined},
  '',
];

export function overridesPage() {
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Overrides'),
          el.button({type: 'button', class: 'end', onClick: () => openOverride(null)}, 'Add override…')),
      el.div({class: 'tools'}, namespaceField()),
      deniedNotice('OPERATE') ?? [withResource('overrides', 'overrides', list), weightOverridesSection(), partialNote('OPERATE')]);
}

function list({overrides}) {
  return overrides.length === 0
      ? empty('No status overrides in this namespace. Use an override to drain an instance, a service or a zone, or to take it out of service for maintenance.')
      : [table(COLUMNS, visibleRows(sorted('Overrides', COLUMNS, overrides), row), {label: 'Overrides'}), moreButton(overrides.length, 'overrides')];
}

function scopeType({instance, service}) {
  return instance ? 'instance' : service ? 'service' : 'zone';
}

function row(override) {
  const {instance, service, zone, status, reason, owner, expires_at_millis: expires} = override;
  const count = instancesIn(override);
  const type = scopeType(override);
  const name = instance?.instance_id ?? service?.service ?? zone.zone;
  return el.tr({key: `${type} ${instance?.service ?? ''} ${name}`},
      el.td(null, type),
      el.th({scope: 'row', class: 'clip', title: name},
          instance ? [instance.service, el.span({class: 'dim'}, ' / '), instanceLink(instance)]
              : service ? el.a({href: to('services', service.namespace, service.service)}, service.service) : zone.zone),
      el.td(null, statusChip(status)),
      el.td({class: `number right ${count === 0 ? 'warn-text' : ''}`}, count === null ? dash() : count === 0 ? 'none' : number(count)),
      el.td({class: 'clip', title: reason}, reason || dash()),
      el.td({title: owner}, owner.length > 24 ? `${owner.slice(0, 23)}…` : owner || dash()),
      el.td({class: 'number'}, expires === '0' ? el.span({class: 'dim'}, 'never') : `in ${duration(Number(expires) - registryNow())}`),
      el.td({class: 'right actions'},
          el.button({type: 'button', 'aria-label': `Clear the override of ${type} ${name}`, onClick: () => openClearOverride(override)}, 'Clear…'),
          el.button({type: 'button', 'aria-label': `Edit the override of ${type} ${name}`, onClick: () => openOverride(override, override)}, 'Edit…')));
}

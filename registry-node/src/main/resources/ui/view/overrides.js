// The lists of the status and weight overrides in a namespace.
import {el} from '../dom.js';
import {number} from '../format.js';
import {cannotOperate, fullNameOf, groupOf, kindOf, nameOf} from '../groups.js';
import {missingPermission} from '../permissions.js';
import {MAX_RESULTS} from '../polling.js';
import {to} from '../route.js';
import {resource, state} from '../state.js';
import {deniedNotice, partialNote, readOnlyNote} from './access.js';
import {actionButton, badge, collapsible, dash, empty, instanceLink, moreButton, namespaceField, section, serviceLink, sorted, statusChip, table, visibleRows,
  withResource} from './components.js';
import {openDialog} from './dialog.js';
import {drainButton, isWide, undrainButton} from './drains.js';
import {authorCells, expiryText} from './note-fields.js';
import {weightOverridesSection} from './weights.js';

const COUNT_COLUMN = {text: 'Instances', class: 'right', by: override => override.instances};
const COLUMNS = [
  {text: 'Applies to', by: override => fullNameOf(groupOf(override))},
  {text: 'Status', by: override => override.status},
  COUNT_COLUMN,
  {text: 'Reason', class: 'clip', by: override => override.reason},
  {text: 'Set by', by: override => override.set_by},
  {text: 'Owner', by: override => override.owner},
  {text: 'Expires', by: override => Number(override.expires_at_millis) || undefined},
  '',
];

export function overridesPage() {
  const open = () => openDialog('override', {namespace: state.route.namespace, on: 'service'});
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Overrides'), el.span({class: 'end'}, actionButton('Drain…', {denied: missingPermission('OPERATE')}, open))),
      el.div({class: 'tools'}, namespaceField()),
      missingPermission('OPERATE') ? readOnlyList() : [withResource('overrides', 'overrides', list), weightOverridesSection(), partialNote('OPERATE')]);
}

function readOnlyList() {
  return missingPermission('DISCOVER') ? deniedNotice('OPERATE') : [readOnlyNote(), withResource('appliedOverrides', 'overrides', list), partialNote('DISCOVER')];
}

/** Returns the overrides that the user may change, and those of the instances that it may discover. `instances` is their number, if known. */
function knownOverrides() {
  const byName = overrides => (overrides ?? []).map(each => [fullNameOf(groupOf(each)), each]);
  const applied = new Map(byName(resource('appliedOverrides').value?.overrides));
  const operable = byName(resource('overrides').value).map(([name, each]) => ({...each, instances: applied.get(name)?.instances}));
  return [...operable, ...[...applied.values()].filter(each => cannotOperate(groupOf(each))).reverse()];
}

/** Returns the overrides of more than one instance that pass the filter, for a page that covers all namespaces. */
export function drainsSection(filter = () => true) {
  const all = knownOverrides().filter(each => isWide(each) && filter(groupOf(each)));
  return all.length > 0 && section('Drains', '',
      collapsible('Drains', COLUMNS.filter(each => each !== COUNT_COLUMN).map(each => each.text ?? each), all.slice(0, state.rows), row, moreButton(all.length, 'drains')));
}

/** The overrides that were loaded for the previous page may include those of other namespaces. */
function list() {
  const overrides = knownOverrides().filter(each => ['*', state.route.namespace].includes(groupOf(each).namespace));
  return overrides.length === 0
      ? empty(missingPermission('OPERATE') ? 'No status override applies to an instance that you may see.'
          : 'No status overrides in this namespace. Drain an instance, a service, a zone, a host, or the instances that match a selector.')
      : [table(COLUMNS, visibleRows(sorted('Overrides', COLUMNS, overrides), row), {label: 'Overrides'}), moreButton(overrides.length, 'overrides'),
        missingPermission('OPERATE') && resource('appliedOverrides').value.more && el.p({class: 'more dim'}, `Only ${number(MAX_RESULTS)} overrides are shown.`)];
}

function row(override) {
  const {status, reason, except_services: excepted = []} = override;
  const group = groupOf(override);
  const isOneNamespace = state.route.page === 'overrides';
  const count = missingPermission('DISCOVER', group.service ?? '*', group.namespace) && override.instances === 0 ? undefined : override.instances;
  return el.tr({key: fullNameOf(group)},
      el.th({scope: 'row', class: 'name'}, groupLink(group), group.namespace === '*' ? badge('all namespaces') : !isOneNamespace && badge(group.namespace),
          excepted.length > 0 && el.div({class: 'dim'}, 'except ', excepted.map((key, i) => [i > 0 ? ', ' : '', serviceLink(key)]))),
      el.td(null, statusChip(status)),
      isOneNamespace && el.td({class: `number right ${count === 0 ? 'warn-text' : ''}`}, count === undefined ? dash() : count === 0 ? 'none' : number(count)),
      el.td({class: 'clip', title: reason}, reason || dash()),
      authorCells(override),
      el.td({class: 'number'}, expiryText(override.expires_at_millis, override.vacant_millis)),
      el.td({class: 'right actions'}, undrainButton(group), drainButton(group, override)));
}

function groupLink(group) {
  if (kindOf(group) === 'instance') {
    return [group.service, el.span({class: 'dim'}, ' / '), instanceLink(group)];
  }
  return group.service && group.namespace !== '*' ? el.a({href: to('services', group.namespace, group.service)}, nameOf(group)) : el.span(null, nameOf(group));
}

// The list of the services in a namespace. The node filters and sorts it, so the page loads only the rows that it shows.
import {el} from '../dom.js';
import {number, plural} from '../format.js';
import {allowedServices, missingPermission} from '../permissions.js';
import {MAX_SERVICE_ROWS} from '../polling.js';
import {to, toWith} from '../route.js';
import {resource, state} from '../state.js';
import {deniedNotice, partialNote} from './access.js';
import {badge, chip, empty, filterField, healthCells, lastChange, moreButton, namespaceField, registrationHint, selfPreservationBadge, shownStatuses,
  statusFilter, table, unhealthyCheckbox, withResource} from './components.js';

const MAX_TAGS = 6;

const COLUMNS = [
  {text: 'Service', class: 'clip', by: 'NAME'},
  {text: 'Healthy', class: 'right', by: 'HEALTHY'},
  '',
  {text: 'Status', by: 'STATUS', descending: true},
  {text: 'Tags', class: 'clip'},
  {text: 'Last change', by: 'LAST_CHANGE', descending: true},
];

export function servicesPage() {
  const {namespace} = state.route;
  const loaded = missingPermission('DISCOVER') ? null : resource('services').value;
  const query = state.filter.text.trim();
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Services'),
          loaded === null ? null : el.p({class: 'dim'}, countText(loaded)),
          statusFilter(loaded === null ? {} : shownStatuses(loaded)), loaded?.removed > 0 && chip('REMOVED', loaded.removed)),
      el.div({class: 'tools'}, namespaceField(), filterField('text', 'Filter', 'Service name or tag'), unhealthyCheckbox(),
          query === '' ? null : el.a({class: 'check', href: toWith({q: query}, 'search', namespace)}, 'Search hosts, addresses and metadata too')),
      deniedNotice('DISCOVER') ?? withResource('services', 'services', list),
      partialNote('DISCOVER'));
}

function countText({matching, service_count: all}) {
  return matching === all ? plural(all, 'service') : `${number(matching)} of ${plural(all, 'service')}`;
}

function list({services, matching, service_count: all}) {
  if (all === 0) {
    return empty(el.p(null, `No services are ${allowedServices('DISCOVER') ? 'visible to you' : 'registered'} in this namespace.`), registrationHint());
  }
  if (matching === 0) {
    return empty('No services match the filter.');
  }
  return [
    table(COLUMNS, services.map(row), {label: 'Services'}),
    state.rows < MAX_SERVICE_ROWS
        ? moreButton(matching, 'services')
        : matching > MAX_SERVICE_ROWS && el.p({class: 'more dim'}, `Only the first ${number(MAX_SERVICE_ROWS)} services are shown. Use the filter to find others.`),
  ];
}

function row(counts) {
  const {namespace, service: name, tags} = counts;
  return el.tr({key: name},
      el.th({scope: 'row', class: 'clip', title: name}, el.a({href: to('services', namespace, name)}, name),
          counts.held ? selfPreservationBadge() : null,
          counts.overridden ? badge(plural(counts.overridden, 'override'), 'accent') : null),
      healthCells(counts),
      el.td({class: 'clip minor'}, el.span({class: 'tags'}, tags.slice(0, MAX_TAGS).map(tag => badge(tag)), tags.length > MAX_TAGS ? ' …' : null)),
      el.td(null, lastChange(counts)));
}

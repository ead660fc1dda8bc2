// The list of the services in a namespace.
import {el} from '../dom.js';
import {number, plural} from '../format.js';
import {allowedServices, missingPermission} from '../permissions.js';
import {to, toWith} from '../route.js';
import {hasLoaded, resource, state} from '../state.js';
import {deniedNotice, partialNote} from './access.js';
import {badge, chip, empty, filterField, healthCells, lastChange, matches, moreButton, namespaceField, registrationHint, selfPreservationBadge, shownStatuses,
  sorted, statusFilter, table, unhealthyCheckbox, visibleRows} from './components.js';

const MAX_TAGS = 6;

const COLUMNS = [
  {text: 'Service', class: 'clip', by: service => service.name},
  {text: 'Healthy', class: 'right', by: ({counts}) => counts.healthy / Math.max(1, counts.total + counts.removed)},
  '',
  {text: 'Status', by: ({counts}) => notUp(counts), descending: true},
  {text: 'Tags', class: 'clip'},
  {text: 'Last change', by: ({counts}) => counts.removal?.revision ?? counts.revision, descending: true},
];

export function servicesPage() {
  const {namespace} = state.route;
  const all = state.catalog === null ? [] : withRemovals(state.catalog);
  const shown = all.filter(isShown);
  const count = shown.length === all.length ? plural(all.length, 'service') : `${number(shown.length)} of ${plural(all.length, 'service')}`;
  const removed = all.reduce((sum, {counts}) => sum + counts.removed, 0);
  const query = state.filter.text.trim();
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Services'),
          state.catalog === null || missingPermission('DISCOVER') ? null : el.p({class: 'dim'}, count),
          statusFilter(sumStatuses(all)), removed > 0 && chip('REMOVED', removed)),
      el.div({class: 'tools'}, namespaceField(), filterField('text', 'Filter', 'Service name or tag'), unhealthyCheckbox(),
          query === '' ? null : el.a({class: 'check', href: toWith({q: query}, 'search', namespace)}, 'Search hosts, addresses and metadata too')),
      resource('removals').error && el.p({class: 'notice warn'}, `Failed to load the removed instances: ${resource('removals').error}`),
      deniedNotice('DISCOVER') ?? list(namespace, all, shown),
      moreButton(shown.length, 'services'),
      partialNote('DISCOVER'));
}

/** Adds the data that a watch does not deliver: the removals of each service, and in first place the services that have lost all instances. */
function withRemovals(catalog) {
  const removals = new Map(resource('removals').value?.services.map(each => [each.service, each]));
  const dead = [...removals.values()].filter(each => each.cause === 'REMOVED' && !catalog.services.has(each.service));
  return [...dead.map(counts => ({name: counts.service, tags: [], counts})), ...catalog.sorted.map(({name, tags, counts}) => {
    const {removed = 0, removal} = removals.get(name) ?? {};
    return {name, tags, counts: {...counts, removed, removal: removal?.revision >= counts.revision ? removal : undefined}};
  })];
}

function notUp({total, removed, statuses}) {
  return Math.max(1, total + removed) - (statuses.EFFECTIVE_STATUS_UP ?? 0);
}

function sumStatuses(services) {
  const sums = {};
  for (const {counts} of services) {
    Object.entries(shownStatuses(counts)).forEach(([status, count]) => {
      sums[status] = (sums[status] ?? 0) + count;
    });
  }
  return sums;
}

function isShown(service) {
  const {text, unhealthy, status} = state.filter;
  return (matches(text, service.name) || service.tags.some(tag => matches(text, tag)))
      && (!unhealthy || notUp(service.counts) > 0)
      && (status === '' || shownStatuses(service.counts)[status] > 0);
}

function list(namespace, all, shown) {
  if (state.catalog === null || !hasLoaded('removals')) {
    return empty('Loading services…');
  }
  if (all.length === 0) {
    return empty(el.p(null, `No services are ${allowedServices('DISCOVER') ? 'visible to you' : 'registered'} in this namespace.`), registrationHint());
  }
  if (shown.length === 0) {
    return empty('No services match the filter.');
  }
  return table(COLUMNS, visibleRows(sorted('Services', COLUMNS, shown), service => row(namespace, service)), {label: 'Services'});
}

function row(namespace, {name, counts, tags}) {
  return el.tr({key: name},
      el.th({scope: 'row', class: 'clip', title: name}, el.a({href: to('services', namespace, name)}, name),
          counts.held ? selfPreservationBadge() : null,
          counts.overridden ? badge(plural(counts.overridden, 'override'), 'accent') : null),
      healthCells(counts),
      el.td({class: 'clip minor'}, el.span({class: 'tags'}, tags.slice(0, MAX_TAGS).map(tag => badge(tag)), tags.length > MAX_TAGS ? ' …' : null)),
      el.td(null, lastChange(counts)));
}

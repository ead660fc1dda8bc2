// The services of a namespace, and those of them that are in trouble.
import {plural, reason} from '../format.js';
import {lack, limitsOf} from '../rights.js';
import {to} from '../route.js';
import {changed, state} from '../state.js';
import {el} from '../tags.js';
import {denied, partly} from './access.js';
import {ago, badge, bar, empty, filterField, howToRegister, matches, moreButton, namespaceField, sorted, statusChips, statusFilter,
  table} from './parts.js';

const COLUMNS = [
  {text: 'Service', class: 'clip', by: service => service.name},
  {text: 'Healthy', class: 'right', by: ({counts}) => counts.healthy / counts.total},
  '',
  {text: 'By status', by: ({counts}) => counts.trouble, down: true},
  {text: 'Last change', by: ({counts}) => counts.modified, down: true},
];

export function servicesPage() {
  const {namespace} = state.route;
  const all = state.catalog?.sorted ?? [];
  const shown = all.filter(isShown);
  const count = shown.length === all.length ? plural(all.length, 'service') : `${shown.length} of ${plural(all.length, 'service')}`;
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Services'),
          state.catalog === null || lack('DISCOVER') ? null : el.p({class: 'dim'}, count),
          statusFilter(sum(all))),
      el.div({class: 'tools'}, namespaceField(), filterField('services', 'Filter', 'part of a name'), troubleBox()),
      denied('DISCOVER') ?? list(namespace, all, shown),
      moreButton(shown, 'services'),
      partly('DISCOVER'));
}

/** The services that are not wholly healthy, the largest trouble first. */
export function inTrouble(catalog) {
  return catalog.sorted.filter(({counts}) => counts.trouble > 0).sort((a, b) => b.counts.trouble - a.counts.trouble);
}

/** A table of services, as they come or as somebody has sorted them; the first of many. */
export function servicesTable(namespace, services, label, limit) {
  return table(COLUMNS, sorted(label, COLUMNS, services).slice(0, limit).map(service => row(namespace, service)), {label});
}

function sum(services) {
  const all = {};
  for (const {counts: {statuses}} of services) {
    Object.entries(statuses).forEach(([status, count]) => {
      all[status] = (all[status] ?? 0) + count;
    });
  }
  return all;
}

function isShown({name, counts}) {
  const {services, trouble, status} = state.filter;
  return matches(services, name) && (!trouble || counts.trouble > 0) && (status === '' || counts.statuses[status] > 0);
}

function troubleBox() {
  return el.label({class: 'check'}, el.input({
    type: 'checkbox',
    checked: state.filter.trouble,
    onChange: event => {
      state.filter.trouble = event.target.checked;
      changed();
    },
  }), 'Not wholly healthy');
}

function list(namespace, all, shown) {
  if (state.catalog === null) {
    return empty('Waiting for the first snapshot…');
  }
  if (all.length === 0) {
    return empty(el.p(null, `No service${limitsOf('DISCOVER') ? ' that you may see' : ''} is registered in this namespace.`), howToRegister());
  }
  if (shown.length === 0) {
    return empty('No service matches.');
  }
  return servicesTable(namespace, shown, 'Services', state.rows);
}

function row(namespace, service) {
  const {total, healthy, held, overridden, modified, statuses, latest} = service.counts;
  return el.tr({key: service.name},
      el.th({scope: 'row', class: 'clip', title: service.name}, el.a({href: to('services', namespace, service.name)}, service.name),
          held ? badge('held', 'warn', 'the storm governor holds it') : null,
          overridden ? badge(plural(overridden, 'override'), 'accent') : null),
      el.td({class: `number right ${healthy === 0 ? 'bad-text' : healthy < total ? 'warn-text' : ''}`}, `${healthy} / ${total}`),
      el.td({class: 'minor'}, bar('healthy instances', healthy, total, healthy === 0 ? 'bad' : healthy < total ? 'warn' : 'good')),
      el.td(null, statusChips(statuses)),
      el.td(null, reason(latest), el.span({class: 'dim'}, ' ', ago(modified))));
}

// The list of hosts, and the page of one host. A host is the host name or IP address in an endpoint of an instance.
import {el} from '../dom.js';
import {plural} from '../format.js';
import {canonicalHost} from '../groups.js';
import {to, toWith} from '../route.js';
import {resource, state} from '../state.js';
import {acrossNamespaces} from './access.js';
import {empty, filterField, healthCells, serviceLink, table, unhealthyCheckbox, withResource} from './components.js';
import {wideDrainButton} from './drains.js';
import {drainsSection} from './overrides.js';
import {moreResults, searchResults} from './search.js';

export function hostsPage() {
  const {value} = resource('hosts');
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Hosts'),
          value === null ? null : el.p({class: 'dim'}, `${value.more ? 'first ' : ''}${plural(value.hosts.length, 'host')} in all namespaces`)),
      el.div({class: 'tools'}, filterField('text', 'Filter', 'Host name or IP address'), unhealthyCheckbox()),
      acrossNamespaces(() => withResource('hosts', 'hosts', list)));
}

function list({hosts, more}) {
  if (hosts.length === 0) {
    return empty(state.filter.text || state.filter.unhealthy ? 'No hosts match the filter.' : 'No instance has an endpoint.');
  }
  return [
    table(['Host', {text: 'Healthy', class: 'right'}, '', 'Status', {text: 'Services', class: 'clip'}, ''], hosts.map(row), {label: 'Hosts'}),
    moreResults(more, 'hosts'),
  ];
}

function row(counts) {
  const {host} = counts;
  return el.tr({key: host},
      el.th({scope: 'row', class: 'name'}, el.a({href: toWith({host}, 'hosts', state.route.namespace), class: 'mono'}, host)),
      healthCells(counts),
      el.td({class: 'clip'}, servicesOnHost(counts)),
      el.td({class: 'right actions'}, wideDrainButton({host})));
}

export function servicesOnHost({services, service_count: count}) {
  return el.span(null, services.map((key, i) => [i > 0 ? ', ' : '', serviceLink(key)]),
      count > services.length ? el.span({class: 'dim'}, ` and ${count - services.length} more`) : null);
}

export function hostPage() {
  const {host, namespace} = state.route;
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Breadcrumb'}, el.a({href: to('hosts', namespace)}, 'Hosts')),
      el.header({class: 'page'}, el.h1({tabindex: -1, class: 'mono'}, host), el.span({class: 'end'}, wideDrainButton({host}))),
      acrossNamespaces(() => searchResults(empty('No instance has an endpoint on this host.'))),
      drainsSection(group => group.host && canonicalHost(group.host) === canonicalHost(host)));
}

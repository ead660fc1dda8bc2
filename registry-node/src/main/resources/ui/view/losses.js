// The instances that were lost in the last hour: as a page for all namespaces, and as a section of a service's page.
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {resource, state} from '../state.js';
import {acrossNamespaces} from './access.js';
import {badge, collapsible, dash, empty, endpointText, eventsHeader, filterField, instanceLink, pointInTime, section, selfPreservationBadge, serviceLink, table,
  withResource} from './components.js';
import {moreResults} from './search.js';

const COLUMNS = [{text: 'Instance', class: 'clip'}, 'Zone', {text: 'Address', class: 'clip'}, 'Lost at', 'Cause', 'State'];

export function lossesPage() {
  return el.section(null, eventsHeader(),
      el.div({class: 'tools'}, filterField('zone', 'Zone', 'Exact name')),
      acrossNamespaces(() => withResource('losses', 'lost instances', list)));
}

function list({instances, total, mass_expiries: massExpiries}) {
  return [
    massExpiries.map(each => el.p({class: 'notice warn'}, el.b(null, each.summary), `: ${massExpiryExtent(each)}, starting at `, pointInTime(each.first_at_unix_millis))),
    total === 0 ? empty(`No instance${state.filter.zone ? ' of this zone' : ''} was lost in the last hour, or all have returned or been replaced.`) : [
      el.p({class: 'dim count'}, `${plural(total, 'instance')} lost in the last hour, in all namespaces`),
      table(['Service', ...COLUMNS], instances.map(row), {label: 'Lost instances'}),
      moreResults(instances.length < total, 'instances'),
    ],
  ];
}

export function massExpiryExtent({services, first_at_unix_millis: first, last_at_unix_millis: last}) {
  return `${plural(services, 'service')} within ${duration(Math.max(1_000, last - first))}`;
}

export function lossesSection() {
  return resource('losses').path === null ? null : withResource('losses', 'lost instances', ({instances, total}) => total > 0
      && section('Lost instances', `${number(total)} · in the last hour, neither returned nor replaced`,
          collapsible('Lost instances', COLUMNS, instances, row, moreResults(instances.length < total, 'instances'))));
}

function row({key, zone, endpoint, lost_at_unix_millis: at, lease_expired: expired, crashed, removed, held}) {
  return el.tr({key: `${key.namespace}/${key.service}/${key.instance_id}`},
      state.route.page === 'losses' ? el.td(null, serviceLink(key)) : null,
      el.th({scope: 'row', class: 'clip', title: key.instance_id}, instanceLink(key)),
      el.td(null, zone || dash()),
      el.td({class: 'clip', title: endpoint}, endpoint ? endpointText(endpoint) : dash()),
      el.td(null, pointInTime(at)),
      el.td(null, crashed ? 'crash' : expired ? 'lease expired' : 'critical check'),
      el.td(null, held ? selfPreservationBadge() : badge(removed ? 'removed' : 'still registered', removed ? 'bad' : 'quiet')));
}

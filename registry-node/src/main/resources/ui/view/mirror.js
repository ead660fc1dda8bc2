// The read-only pages of a mirror: the services of one namespace in a remote cluster, and the instances of one of them.
import {isOutdated, reportedAge} from '../clock.js';
import {el} from '../dom.js';
import {duration} from '../format.js';
import {to} from '../route.js';
import {hasLoaded, state} from '../state.js';
import {deniedNotice, partialNote} from './access.js';
import {badge, chip, dash, empty, endpointText, healthCells, pageLinks, selfPreservationBadge, shownStatus, statusChip, table, tagBadges,
  withResource} from './components.js';
import {consumersSection} from './consumers.js';
import {toMirror} from './federation.js';

const SERVICE_COLUMNS = [{text: 'Service', class: 'clip wide'}, {text: 'Healthy', class: 'right'}, '', 'Status'];
const INSTANCE_COLUMNS = [{text: 'Instance', class: 'clip'}, 'Status', {text: 'Address', class: 'clip'}, 'Zone', {text: 'Weight', class: 'right'},
  {text: 'Metadata', class: 'clip'}];

export function mirrorPage() {
  const {namespace, params: {cluster, service}} = state.route;
  const name = `${cluster}/${namespace}`;
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Breadcrumb'}, el.a({href: to('federation', namespace)}, 'Federation'),
          service ? [' / ', el.a({href: toMirror(cluster, namespace)}, name)] : null),
      el.header({class: 'page'}, el.h1({tabindex: -1}, service || name), badge('read-only mirror')),
      deniedNotice('DISCOVER', service) ?? [
        withResource('mirror', 'the mirror', response => [
          origin(response.header),
          service ? instances(response) : services(response),
          pageLinks(service ? {cluster, service} : {cluster}, response.next_page_token),
        ]),
        service ? hasLoaded('mirror') && consumersSection(service) : partialNote('DISCOVER'),
      ]);
}

function origin({cluster, stale, age_millis: age, age_unknown: isAgeUnknown}) {
  return el.p({class: 'count origin'}, chip(stale ? 'STALE' : isOutdated('mirror') ? 'UNKNOWN' : 'FRESH'), el.span({class: stale ? 'warn-text' : 'dim'},
      ` The data from ${cluster} is ${isAgeUnknown || age === undefined ? 'of unknown age' : `${duration(reportedAge('mirror', age))} old`}.`));
}

function services({services: all}) {
  return all.length === 0 ? empty('The mirror has no services.') : table(SERVICE_COLUMNS, all.map(serviceRow), {label: 'Services'});
}

function serviceRow({service, counts, total, healthy, held}) {
  const {namespace, params: {cluster}} = state.route;
  return el.tr({key: service},
      el.th({scope: 'row', class: 'clip wide', title: service}, el.a({href: toMirror(cluster, namespace, service)}, service),
          held ? selfPreservationBadge() : null),
      healthCells({total, healthy, statuses: Object.fromEntries(counts.map(({status, count}) => [status, count]))}));
}

function instances({instances: all}) {
  return all.length === 0 ? empty('The mirror has no instances of this service.') : table(INSTANCE_COLUMNS, all.map(instanceRow), {label: 'Instances'});
}

function instanceRow({spec, status, held}) {
  const metadata = Object.entries(spec.metadata).map(entry => entry.join('=')).join(', ');
  return el.tr({key: spec.key.instance_id},
      el.th({scope: 'row', class: 'clip', title: [spec.key.instance_id, ...spec.tags].join(', ')},
          el.span({class: 'mono'}, spec.key.instance_id), el.span({class: 'tags'}, tagBadges(spec))),
      el.td(null, statusChip(shownStatus({status, held})), held ? selfPreservationBadge() : null),
      el.td({class: 'clip', title: spec.endpoints.map(each => each.uri).join(', ')},
          spec.endpoints.length === 0 ? dash() : spec.endpoints.map(({uri}, i) => [i > 0 ? ', ' : '', endpointText(uri)])),
      el.td(null, spec.zone || dash()),
      el.td({class: 'number right minor'}, spec.weight),
      el.td({class: 'clip minor', title: metadata}, metadata ? el.span({class: 'mono'}, metadata) : dash()));
}

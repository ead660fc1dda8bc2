// The page of one instance: its status, lease, endpoints, health checks and metadata.
import {el} from '../dom.js';
import {duration, enumName, number} from '../format.js';
import {to, toEvents} from '../route.js';
import {state} from '../state.js';
import {deniedNotice, readOnlyNote} from './access.js';
import {historySection, removalSentence} from './change-history.js';
import {ago, badge, chip, empty, endpointText, holderBadges, instanceLink, lastChange, leaseRemaining, selfPreservationBadge, shownStatus, statusChip,
  table} from './components.js';
import {instanceButtons, overrideNotice} from './drains.js';
import {explanationSection} from './explanation.js';
import {weightButton} from './weights.js';

export function instancePage() {
  const {namespace, service, instanceId} = state.route;
  const instance = state.catalog?.get(service, instanceId);
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Breadcrumb'}, el.a({href: to('services', namespace)}, 'Services'), ' / ',
          el.span({class: 'dim'}, namespace), ' / ', el.a({href: to('services', namespace, service)}, service)),
      el.header({class: 'page'}, el.h1({tabindex: -1, class: 'mono'}, instanceId), instance ? statusChip(shownStatus(instance)) : null,
          instance && holderBadges(instance.spec),
          instance?.held ? selfPreservationBadge() : null,
          instance ? el.span({class: 'actions end'},
              el.a({class: 'button', href: toEvents(instance.spec.key)}, 'View events'), instanceButtons(instance)) : null),
      readOnlyNote(service),
      instance ? details(instance) : deniedNotice('DISCOVER', service) ?? empty(state.catalog === null
          ? 'Loading the instance…'
          : `This instance is not registered.${removalSentence('It')}`),
      historySection());
}

function details(instance) {
  const {spec} = instance;
  return [
    instance.override ? overrideNotice(instance.override) : null,
    explanationSection(),
    el.div({class: 'cards'},
        card('Status', facts([
          ['Reported status', enumName(spec.status, 'REPORTED_STATUS_')],
          ['Healthy', !instance.healthy ? 'no' : instance.held ? 'yes, because no instance is live' : 'yes'],
          ['Last change', lastChange(instance)],
          ['Revision', number(instance.modified_revision)],
          ['Zone', spec.zone || '–'],
          ['Weight', weightButton(instance)],
        ])),
        card('Lease', facts([
          ['Remaining', leaseRemaining(instance)],
          ['TTL', spec.lease.no_ttl ? 'none (no heartbeats required)' : duration(Number(spec.lease.ttl_millis))],
          ['Removal', spec.lease.never_remove ? 'never' : `${duration(Number(spec.lease.remove_after_millis ?? 0))} after expiry`],
          ['Times expired', number(instance.lapses)],
          ['Lease ID', instance.lease_id],
          ['Registered', [ago(instance.registered_at_millis), el.span({class: 'dim'}, ` at revision ${number(instance.registered_revision)}`)]],
        ])),
        card('Endpoints', spec.endpoints.length === 0 ? none() : el.ul({class: 'plain'}, spec.endpoints.map(each =>
            el.li(null, each.name ? badge(each.name) : null, endpointText(each.uri))))),
        card('Tags', tags(spec))),
    el.h2(null, 'Health checks'),
    checks(spec.checks),
    el.h2(null, 'Metadata'),
    metadata(Object.entries(spec.metadata)),
  ];
}

function tags({key, tags: all, exclusive_tags: claimed, withheld_tags: withheld}) {
  const ordinary = all.filter(tag => !claimed.includes(tag));
  const special = [
    ...claimed.map(tag => (all.includes(tag) ? [badge(tag, 'accent'), ' Holds this exclusive tag.'] : [badge(tag), ' Only claims this exclusive tag. ', holderOf(key, tag)])),
    ...withheld.map(tag => [badge(tag), ' Withheld, because the service has a claim on it as an exclusive tag.']),
  ];
  return ordinary.length + special.length === 0 ? none() : [
    ordinary.length > 0 && el.p({class: 'tags'}, ordinary.map(tag => badge(tag))),
    special.length > 0 && el.ul({class: 'plain'}, special.map(each => el.li(null, el.span(null, each)))),
  ];
}

function holderOf({service}, tag) {
  const holder = state.catalog.services.get(service).sorted.find(({spec}) => spec.tags.includes(tag));
  return holder ? ['Its holder is ', instanceLink(holder.spec.key), '.'] : 'No instance holds it.';
}

function checks(all) {
  return all.length === 0 ? none() : table(['Check', 'Status', 'Changed', 'Output', 'Run by'], all.map(check => el.tr({key: check.name},
      el.th({scope: 'row'}, check.name),
      el.td(null, chip(enumName(check.status, 'CHECK_STATUS_'))),
      el.td(null, Number(check.since_millis) > 0 ? ago(check.since_millis) : el.span({class: 'dim'}, '–')),
      el.td({class: 'mono wrap'}, check.output),
      el.td({class: 'wrap'}, runBy(check)))), {label: 'Health checks'});
}

function runBy({probe, remove_after_millis: removeAfter}) {
  const run = probe && [enumName(probe.kind, 'PROBE_KIND_'), probe.method, probe.path, probe.endpoint && `at ${probe.endpoint}`].filter(Boolean).join(' ');
  return el.div(null, probe ? `the cluster: ${run} every ${duration(Number(probe.interval_millis))}` : 'the client',
      Number(removeAfter) > 0 ? el.div({class: 'dim'}, `The instance is removed if this check is critical for ${duration(Number(removeAfter))}.`) : null);
}

function metadata(entries) {
  return entries.length === 0 ? none() : table(['Key', 'Value'], entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => el.tr({key},
      el.th({scope: 'row', class: 'mono'}, key),
      el.td({class: 'mono wrap'}, value))), {label: 'Metadata', pairs: true});
}

function card(title, content) {
  return el.section({class: 'card'}, el.h2(null, title), content);
}

function facts(pairs) {
  return el.dl({class: 'facts'}, pairs.map(([label, value]) => [el.dt(null, label), el.dd(null, value)]));
}

function none() {
  return el.p({class: 'dim'}, 'None.');
}

// The instances of one service.
import {isWebAddress, plural} from '../format.js';
import {LEASES_READ} from '../polls.js';
import {to, toWith} from '../route.js';
import {state} from '../state.js';
import {el} from '../tags.js';
import {denied} from './access.js';
import {askClear, askOverride, askRelease} from './dialog.js';
import {badge, empty, endpointText, filterField, instanceLink, leaseLeft, matches, moreButton, sinceAndWhy, someRows, sorted, statusChip, statusFilter,
  table} from './parts.js';

const COLUMNS = [
  {text: 'Instance', class: 'clip', by: ({spec}) => spec.key.instance_id},
  {text: 'Status', by: instance => instance.status},
  {text: 'Endpoint', class: 'clip', by: ({spec}) => spec.endpoints[0]?.uri},
  {text: 'Zone', by: ({spec}) => spec.zone || undefined},
  {text: 'Weight', class: 'right', by: ({spec}) => spec.weight},
  {text: 'Lease left', by: leftOf},
  {text: 'Last change', by: instance => Number(instance.modified_at_millis), down: true},
  '',
];

export function servicePage() {
  const {namespace, service: name} = state.route;
  const service = state.catalog?.services.get(name);
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Where this is'}, el.a({href: to('services', namespace)}, 'Services'), ' / ', el.span({class: 'dim'}, namespace)),
      el.header({class: 'page'}, el.h1({tabindex: -1}, name), service ? statusFilter(service.counts.statuses) : null,
          el.span({class: 'actions end'},
              el.a({class: 'button', href: toWith({service: name}, 'events', namespace)}, 'Its events'),
              el.button({type: 'button', onClick: () => askOverride({service: {namespace, service: name}})}, 'Override service…'))),
      service ? instances(namespace, service) : denied('DISCOVER', name) ?? empty(state.catalog === null
          ? 'Waiting for the first snapshot…'
          : ['No instance is registered under that name: there never was one, or the last one is gone. ',
            el.a({href: toWith({service: name}, 'events', namespace)}, 'What has happened?')]));
}

function instances(namespace, service) {
  const shown = service.sorted.filter(isShown);
  return [
    service.counts.held ? held(namespace, service.name) : null,
    el.div({class: 'tools'}, filterField('instances', 'Filter', 'id, endpoint, zone or tag')),
    shown.length === 0 ? empty('No instance matches.') : table(
        COLUMNS, someRows(sorted('Instances', COLUMNS, shown), row), {label: 'Instances'}),
    moreButton(shown, 'instances'),
    service.counts.total > LEASES_READ ? el.p({class: 'dim'},
        `Leases are read for the first ${plural(LEASES_READ, 'instance')}; for each other one on its own page.`) : null,
    state.leases.error ? el.p({class: 'notice warn'}, `Leases cannot be read now: ${state.leases.error}`) : null,
  ];
}

function isShown(instance) {
  const {spec} = instance;
  return (state.filter.status === '' || instance.status === state.filter.status)
      && matches(state.filter.instances, spec.key.instance_id, spec.zone, ...spec.endpoints.map(each => each.uri), ...spec.tags);
}

function held(namespace, service) {
  return el.div({class: 'notice warn'},
      el.p(null, el.b(null, 'Held by the storm governor. '),
          'More than half of its instances fell silent at once. Lapsed ones are still answered as healthy, and none is removed.'),
      el.button({type: 'button', onClick: () => askRelease(namespace, service)}, 'Release…'));
}

function leftOf({spec}) {
  return state.leases.byId.get(spec.key.instance_id)?.remainingMillis ?? undefined;
}

function row(instance) {
  const {spec} = instance;
  const [endpoint, ...more] = spec.endpoints;
  return el.tr({key: spec.key.instance_id},
      el.th({scope: 'row', class: 'clip', title: [spec.key.instance_id, ...spec.tags].join(', ')},
          instanceLink(spec.key), el.span({class: 'tags'}, spec.tags.slice(0, 6).map(tag => badge(tag)))),
      el.td(null, statusChip(instance.status), instance.override ? overrideBadge(instance.override) : null,
          instance.held && instance.healthy ? badge('held', 'warn') : null, troubledChecks(spec.checks)),
      el.td({class: 'clip', title: spec.endpoints.map(each => each.uri).join(', ')},
          more.length > 0 ? el.span({class: 'dim', 'aria-label': `and ${more.length} more`}, `+${more.length} `) : null,
          endpoint ? endpointText(endpoint, isWebAddress(endpoint.uri)) : el.span({class: 'dim'}, 'none')),
      el.td(null, spec.zone || el.span({class: 'dim'}, '–')),
      el.td({class: 'number right minor'}, spec.weight),
      el.td(null, leaseLeft(instance)),
      el.td(null, sinceAndWhy(instance)),
      el.td({class: 'right actions'}, overrideButtons(instance)));
}

function overrideBadge({service, zone, reason}) {
  return badge(service ? 'override of service' : zone ? 'override of zone' : 'override', 'accent', reason);
}

/** Ways to override an instance, or to undo that. What is on all of its service or zone is not undone for one instance. */
export function overrideButtons(instance) {
  const {key} = instance.spec;
  const own = instance.override && !instance.override.service && !instance.override.zone ? instance.override : null;
  return [
    own ? el.button({type: 'button', 'aria-label': `Clear the override of ${key.instance_id}`, onClick: () => askClear({instance: key})}, 'Clear…') : null,
    el.button({type: 'button', 'aria-label': `Override ${key.instance_id}`, onClick: () => askOverride({instance: key}, own)}, 'Override…'),
  ];
}

/** The checks that do not pass, with their outputs for whoever points at them. */
function troubledChecks(checks) {
  const troubled = checks.filter(check => check.status !== 'CHECK_STATUS_PASSING');
  return troubled.length === 0 ? null
      : el.span({title: troubled.map(check => `${check.name}: ${check.output}`).join('\n')}, badge(plural(troubled.length, 'check'), 'warn'));
}

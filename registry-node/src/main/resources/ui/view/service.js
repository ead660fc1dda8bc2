// The page of one service, with its instances, losses, consumers and history.
import {checksIn} from '../catalog.js';
import {el} from '../dom.js';
import {plural} from '../format.js';
import {missingPermission} from '../permissions.js';
import {MAX_LEASES, consumersPath, lossesPath} from '../polling.js';
import {to, toWith} from '../route.js';
import {sharesOf} from '../shares.js';
import {hasLoaded, resource, state} from '../state.js';
import {deniedNotice} from './access.js';
import {historySection, removalSentence} from './change-history.js';
import {badge, checkBadges, dash, empty, endpointText, filterField, instanceLink, lastChange, leaseRemaining, matches, moreButton, pointInTime,
  selfPreservationBadge, sorted, statusChip, statusFilter, table, visibleRows} from './components.js';
import {consumersSection} from './consumers.js';
import {openClearOverride, openDialog, openOverride} from './dialog.js';
import {holdNotice} from './holds.js';
import {lossesSection} from './losses.js';
import {weightButton, weightOverridesSection} from './weights.js';

const COLUMNS = [
  {text: 'Instance', class: 'clip', by: ({spec}) => spec.key.instance_id},
  {text: 'Status', by: instance => instance.status},
  {text: 'Address', class: 'clip', by: ({spec}) => spec.endpoints[0]?.uri},
  {text: 'Zone', by: ({spec}) => spec.zone || undefined},
  {text: 'Weight', class: 'right', by: ({spec}) => spec.weight},
  {text: 'Share', class: 'right'},
  {text: 'Lease', by: ({spec}) => state.leases.byId.get(spec.key.instance_id)?.remainingMillis ?? undefined},
  {text: 'Last change', by: instance => Number(instance.modified_at_millis), descending: true},
  '',
];

export function servicePage() {
  const {namespace, service: name} = state.route;
  const service = state.catalog?.services.get(name);
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Breadcrumb'}, el.a({href: to('services', namespace)}, 'Services'), ' / ', el.span({class: 'dim'}, namespace)),
      el.header({class: 'page'}, el.h1({tabindex: -1}, name), service ? statusFilter(service.counts.statuses) : null,
          el.span({class: 'actions end'},
              el.a({class: 'button', href: toWith({service: name}, 'events', namespace)}, 'View events'),
              el.button({type: 'button', onClick: () => openDialog('weight', {namespace, service: name, free: 'yes'})}, 'Set weights…'),
              el.button({type: 'button', onClick: () => openOverride({service: {namespace, service: name}})}, 'Override service…'))),
      service ? instances(service) : deniedNotice('DISCOVER', name) ?? noInstances(),
      weightOverridesSection(),
      isLoaded() && [lossesSection(), consumersSection(name), historySection()]);
}

/** Returns true once the sections below the instances can be shown without moving each other later. */
function isLoaded() {
  const {route, catalog} = state;
  return (catalog !== null || missingPermission('DISCOVER', route.service) !== '')
      && (!lossesPath(route) || hasLoaded('losses')) && (!consumersPath(route) || hasLoaded('consumers'));
}

function noInstances() {
  if (state.catalog === null || !hasLoaded('removals')) {
    return empty('Loading instances…');
  }
  const {cause, removal, lost_at_unix_millis: lostAt} = resource('removals').value?.services[0] ?? {};
  return cause === 'REMOVED'
      ? el.p({class: 'notice bad'}, el.b(null, 'This service is unavailable. '),
          lostAt > 0 && ['Its latest loss was at ', pointInTime(lostAt), '. '],
          `The registry removed its last instance${removal.zone ? `, in zone ${removal.zone},` : ''} at `, pointInTime(removal.at_unix_millis), '.')
      : empty(`This service has no registered instances.${removalSentence('The last one')}`);
}

function instances(service) {
  const shown = service.sorted.filter(isShown);
  const shares = sharesOf(service.sorted);
  return [
    service.counts.held ? holdNotice() : null,
    el.div({class: 'tools'}, filterField('text', 'Filter', 'ID, address, zone, tag or metadata')),
    shown.length === 0
        ? empty('No instances match the filter.')
        : table(COLUMNS, visibleRows(sorted('Instances', COLUMNS, shown), instance => row(instance, shares)), {label: 'Instances'}),
    moreButton(shown.length, 'instances'),
    service.counts.total > MAX_LEASES ? el.p({class: 'dim'},
        `Lease times are shown for the first ${plural(MAX_LEASES, 'instance')}. Open another instance to see its lease.`) : null,
    state.leases.error ? el.p({class: 'notice warn'}, `Failed to load lease times: ${state.leases.error}`) : null,
  ];
}

function isShown({spec, status}) {
  const {filter} = state;
  return (filter.status === '' || status === filter.status) && (filter.text === '' || matches(filter.text, spec.key.instance_id, spec.zone,
      ...spec.endpoints.map(each => each.uri), ...spec.tags, ...Object.entries(spec.metadata).map(entry => entry.join('='))));
}

function row(instance, shares) {
  const {spec} = instance;
  const [endpoint, ...others] = spec.endpoints;
  return el.tr({key: spec.key.instance_id},
      el.th({scope: 'row', class: 'clip', title: [spec.key.instance_id, ...spec.tags].join(', ')},
          instanceLink(spec.key), el.span({class: 'tags'}, spec.tags.slice(0, 6).map(tag => badge(tag)))),
      el.td(null, statusChip(instance.status), instance.override ? overrideBadge(instance.override) : null,
          instance.held && instance.healthy ? selfPreservationBadge() : null, failingChecks(instance)),
      el.td({class: 'clip', title: spec.endpoints.map(each => each.uri).join(', ')},
          endpoint ? endpointText(endpoint.uri) : dash(),
          others.length > 0 ? el.span({class: 'dim', 'aria-label': `and ${others.length} more`}, ` +${others.length}`) : null),
      el.td(null, spec.zone || dash()),
      el.td({class: 'number right minor'}, weightButton(instance)),
      el.td({class: 'number right minor'}, shares.get(spec.key.instance_id) ?? dash()),
      el.td(null, leaseRemaining(instance)),
      el.td(null, lastChange(instance)),
      el.td({class: 'right actions'}, overrideButtons(instance)));
}

function overrideBadge({service, zone, reason}) {
  return badge(service ? 'service override' : zone ? 'zone override' : 'override', 'accent', reason);
}

/** Returns the buttons that set and clear the override of an instance. A service or zone override cannot be cleared for one instance. */
export function overrideButtons(instance) {
  const {key} = instance.spec;
  const own = instance.override && !instance.override.service && !instance.override.zone ? instance.override : null;
  return [
    own ? el.button({type: 'button', 'aria-label': `Clear the override of ${key.instance_id}`, onClick: () => openClearOverride({instance: key})}, 'Clear…') : null,
    el.button({type: 'button', 'aria-label': `Override ${key.instance_id}`, onClick: () => openOverride({instance: key}, own)}, 'Override…'),
  ];
}

/** Returns badges for the critical and warning checks, with their output as tooltips. */
function failingChecks(instance) {
  const [critical, warning] = [checksIn(instance, 'CRITICAL'), checksIn(instance, 'WARNING')];
  const outputs = checks => checks.map(check => `${check.name}: ${check.output}`).join('\n');
  return checkBadges({critical_checks: critical.length, warning_checks: warning.length}, outputs(critical), outputs(warning));
}

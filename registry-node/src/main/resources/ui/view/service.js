// The page of one service, with its rollout, instances, losses, consumers and history.
import {checksIn} from '../catalog.js';
import {el} from '../dom.js';
import {percent, plural, reason} from '../format.js';
import {cannotOperate, overrideOf} from '../groups.js';
import {missingPermission} from '../permissions.js';
import {MAX_LEASES, consumersPath, lossesPath} from '../polling.js';
import {to, toWith} from '../route.js';
import {sharesOf} from '../shares.js';
import {hasLoaded, resource, state, trafficUnsupported} from '../state.js';
import {deniedNotice, readOnlyNote} from './access.js';
import {historySection, removalSentence} from './change-history.js';
import {actionButton, ago, badge, checkBadges, dash, empty, endpointText, filterField, instanceLink, leaseRemaining, matches, moreButton, pointInTime,
  shownStatus, shownStatuses, sorted, statusChip, statusFilter, table, visibleRows} from './components.js';
import {consumersSection} from './consumers.js';
import {openDialog} from './dialog.js';
import {drainButton, instanceButtons, overrideBadge, overrideNotice, wideOverrides} from './drains.js';
import {explanationSection} from './explanation.js';
import {holdNotice} from './holds.js';
import {lossesSection} from './losses.js';
import {grouping, metadataValue, rolloutSection} from './rollout.js';
import {weightButton, weightOverridesSection} from './weights.js';

/** Further overrides are listed only on the Overrides page. */
const MAX_NOTICES = 3;

export function servicePage() {
  const {namespace, service: name} = state.route;
  const service = state.catalog?.services.get(name);
  const key = {namespace, service: name};
  const denied = cannotOperate(key);
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Breadcrumb'}, el.a({href: to('services', namespace)}, 'Services'), ' / ', el.span({class: 'dim'}, namespace)),
      el.header({class: 'page'}, el.h1({tabindex: -1}, name), service ? statusFilter(shownStatuses(service.counts)) : null,
          el.span({class: 'actions end'},
              el.a({class: 'button', href: toWith({service: name}, 'events', namespace)}, 'View events'),
              actionButton('Set share…', {denied: denied || trafficUnsupported()}, () => openDialog('share', {...key, free: 'yes'})),
              actionButton('Set weights…', {denied}, () => openDialog('weight', {...key, free: 'yes'})),
              drainButton(key, overrideOf(key, wideOverrides(service?.sorted ?? [])), 'Drain service…'))),
      readOnlyNote(name),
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
  const groups = grouping(service.sorted);
  const columns = columnsOf(service, shares, groups.key);
  return [
    service.counts.held ? holdNotice() : null,
    wideOverrides(service.sorted).slice(0, MAX_NOTICES).map(overrideNotice),
    rolloutSection(service.sorted, shares, groups),
    el.div({class: 'heading'}, el.h2(null, 'Instances'), filterField('text', 'Filter', 'ID, address, zone, tag or metadata')),
    shown.length === 0
        ? empty('No instances match the filter.')
        : table(columns, visibleRows(sorted('Instances', columns, shown), instance => row(instance, columns)), {label: 'Instances'}),
    moreButton(shown.length, 'instances'),
    service.counts.total > MAX_LEASES ? el.p({class: 'dim'},
        `Lease times are shown for the first ${plural(MAX_LEASES, 'instance')}. Open another instance to see its lease.`) : null,
    state.leases.error ? el.p({class: 'notice warn'}, `Failed to load lease times: ${state.leases.error}`) : null,
    explanationSection(),
  ];
}

function isShown(instance) {
  const {spec} = instance;
  const {filter} = state;
  return (filter.status === '' || shownStatus(instance) === filter.status) && (filter.text === '' || matches(filter.text, spec.key.instance_id, spec.zone,
      ...spec.endpoints.map(each => each.uri), ...spec.tags, ...Object.entries(spec.metadata).map(entry => entry.join('='))));
}

/** Returns the columns, each with the content of its `cell`. Narrow windows omit the `optional` ones, which the page of an instance has too. */
function columnsOf(service, shares, key) {
  const shareOf = ({spec}) => shares.get(spec.key.instance_id) ?? 0;
  return [
    {text: 'Instance', class: 'name', by: ({spec}) => spec.key.instance_id, cell: ({spec}) => instanceLink(spec.key)},
    {text: 'Status', class: 'flow', by: shownStatus,
      cell: each => [statusChip(shownStatus(each)), each.override && overrideBadge(each.override), failingChecks(each)]},
    {text: 'Address', class: 'name address', by: ({spec}) => spec.endpoints[0]?.uri, cell: addresses},
    {text: 'Zone', by: ({spec}) => spec.zone || undefined, cell: ({spec}) => spec.zone || dash()},
    key && {text: key, class: 'brief', by: each => metadataValue(each, key),
      cell: each => el.span({title: metadataValue(each, key)}, metadataValue(each, key) ?? dash())},
    {text: 'Weight', class: 'number right flow', by: ({spec}) => spec.weight, cell: weightButton},
    {text: 'Share', class: 'number right', by: shareOf, cell: each => (shareOf(each) > 0 ? percent(shareOf(each)) : dash())},
    service.tags.length > 0 && {text: 'Tags', class: 'brief optional', cell: ({spec}) => el.span({title: spec.tags.join(', ')}, spec.tags.slice(0, 6).map(tag => badge(tag)))},
    {text: 'Lease', class: 'optional', by: ({spec}) => state.leases.byId.get(spec.key.instance_id)?.remainingMillis ?? undefined, cell: leaseRemaining},
    {text: 'Changed', class: 'optional', by: each => Number(each.modified_at_millis), descending: true, cell: each => ago(each.modified_at_millis, reason(each.reason))},
    {text: '', class: 'right actions flow', cell: instanceButtons},
  ].filter(Boolean);
}

function row(instance, columns) {
  return el.tr({key: instance.spec.key.instance_id}, columns.map(({class: style, cell}, i) =>
    (i === 0 ? el.th({scope: 'row', class: style}, cell(instance)) : el.td({class: style}, cell(instance)))));
}

function addresses({spec: {endpoints: [first, ...others]}}) {
  return [
    first ? endpointText(first.uri) : dash(),
    others.length > 0 && el.span({class: 'dim', title: others.map(each => each.uri).join(', '), 'aria-label': `and ${others.length} more`}, ` +${others.length}`),
  ];
}

/** Returns badges for the critical and warning checks, with their output as tooltips. */
function failingChecks(instance) {
  const [critical, warning] = [checksIn(instance, 'CRITICAL'), checksIn(instance, 'WARNING')];
  const outputs = checks => checks.map(check => `${check.name}: ${check.output}`).join('\n');
  return checkBadges({critical_checks: critical.length, warning_checks: warning.length}, outputs(critical), outputs(warning));
}

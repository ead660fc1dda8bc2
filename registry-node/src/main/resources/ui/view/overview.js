// The first page. It answers "is anything wrong?" for all namespaces, and also counts the instances that were removed.
import {el} from '../dom.js';
import {dateTime, number, plural, time} from '../format.js';
import {hasFailures} from '../health.js';
import {isEnforced, mayDiscover, mayOperate} from '../permissions.js';
import {appliedOverridesPath} from '../polling.js';
import {dataAge, isStale, outage} from '../quorum.js';
import {NO_ZONE, to, toWith} from '../route.js';
import {hasLoaded, resource, state} from '../state.js';
import {acrossNamespaces} from './access.js';
import {overviewCharts} from './charts.js';
import {nodeProblems} from './cluster.js';
import {collapsible, dash, empty, healthCells, lastChange, pointInTime, registrationHint, section, serviceLink, withResource} from './components.js';
import {consumerNames} from './consumer-summary.js';
import {wideDrainButton} from './drains.js';
import {holdsSection} from './holds.js';
import {massExpiryCourse} from './losses.js';
import {drainsSection} from './overrides.js';
import {moreResults} from './search.js';
import {exceededSharesSection} from './splits.js';

/** Maximum number of services, zones and mass expiries that the summary names. */
const MAX_NAMED = 3;
const HEADLINES = {
  bad: 'Services are unavailable',
  warn: 'Attention needed',
  info: 'Some instances are not in service',
  good: 'No problems found',
  quiet: 'No problems found, but the data is incomplete',
};
const HEALTH_COLUMNS = [{text: 'Healthy', class: 'right'}, '', 'Status'];

export function overviewPage() {
  // Renders all sections at once, so that the layout does not shift while they load.
  const isLoaded = !mayDiscover() || (hasLoaded('overview', 'unhealthy', 'holds') && (!mayOperate() || hasLoaded('overrides'))
      && (!appliedOverridesPath(state.route) || hasLoaded('appliedOverrides')));
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Overview'), el.p({class: 'dim'}, 'All namespaces', state.members && ` of cluster ${state.members.header.cluster_id}`)),
      isLoaded ? acrossNamespaces(() => withResource('overview', 'the overview', content)) : empty('Loading the overview…'));
}

function content(overview) {
  return overview.examined === 0 ? [
    nodeProblems().length > 0 ? summary(overview) : null,
    empty(el.p(null, `No services are ${isEnforced() ? 'visible to you' : 'registered'}.`), registrationHint()),
  ] : [
    summary(overview),
    serviceList('Unavailable services', 'a lookup finds no healthy instance', overview.unavailable, ['Lost in', 'Last change', 'Consumers'], each => [
      lostZones(each),
      el.td(null, lastChange(each)),
      el.td({class: 'name'}, consumerNames(resource('affected').value, each)),
    ]),
    exceededSharesSection(overview.exceeded_shares),
    holdsSection(),
    drainsSection(),
    zones(overview.zones),
    serviceList('Services that lost instances', 'in the last hour, largest share first', overview.with_losses, ['Lost in', 'Latest loss'], each =>
      [lostZones(each), el.td(null, pointInTime(each.lost_at_unix_millis))]),
    withResource('unhealthy', 'the affected services', list =>
      serviceList('Other affected services', 'an instance is failing, drained or starting, or reports a warning', list, ['Last change'], each => [el.td(null, lastChange(each))])),
    overviewCharts(overview),
  ];
}

function summary(overview) {
  const found = findings(overview);
  const isCertain = !overview.timed_out && !isStale() && outage() === null && !state.membersError
      && ['overview', 'unhealthy', 'holds'].every(name => !resource(name).error);
  const tone = ['bad', 'warn', 'info'].find(each => found.some(([other]) => other === each)) ?? (isCertain ? 'good' : 'quiet');
  return el.section({class: `card verdict ${tone}-text`, 'aria-label': 'Summary'},
      el.h2(null, HEADLINES[tone], el.span({class: 'heading-note dim'},
          `${number(overview.healthy)} of ${plural(overview.total, 'registered instance')} healthy in ${plural(overview.examined, 'service')}, `,
          overview.removed > 0 && `${number(overview.removed)} more lost and removed, `,
          isStale() || outage() ? dataAge().short : `as of ${time(new Date(overview.now_unix_millis))}`)),
      el.ul({class: 'plain'}, found.map(([style, ...text]) =>
        el.li(null, el.span({class: `mark ${style}-text`, 'aria-hidden': 'true'}, {bad: '✕', warn: '▲', info: '◑', quiet: '○'}[style]), el.span(null, text)))));
}

/** Returns each problem as [tone, ...text], the most urgent first. */
function findings(overview) {
  const {unavailable, with_losses: withLosses, mass_expiries: massExpiries, lost, held_instances: held, statuses, history_starts_at_unix_millis: start} = overview;
  const failedZones = overview.zones.zones.filter(each => each.zone !== '' && each.lost > 0
      && !each.statuses.EFFECTIVE_STATUS_UP && !each.statuses.EFFECTIVE_STATUS_WARN);
  const {EFFECTIVE_STATUS_DOWN: down, EFFECTIVE_STATUS_WARN: warn, EFFECTIVE_STATUS_LAPSED: expired, EFFECTIVE_STATUS_DRAINING: draining} = statuses;
  const {EFFECTIVE_STATUS_OUT_OF_SERVICE: stopped, EFFECTIVE_STATUS_STARTING: starting} = statuses;
  // The table of these services has its own request, so the counts above may be from a slightly different time.
  const others = resource('unhealthy').value;
  const drained = unavailable.services.filter(each => each.cause === 'DRAINED');
  const failed = unavailable.services.filter(each => each.cause !== 'DRAINED');
  const exceeded = overview.exceeded_shares;
  const onlyHeld = (resource('holds').value ?? []).filter(each => each.live_instances === 0);
  const instances = (count, text, status) => [statusLink(status, plural(count, 'instance')), count === 1 ? ' is ' : ' are ', text];
  return [
    unavailable.total > drained.length && ['bad', named('without a healthy instance', failed, unavailable.total - drained.length)],
    drained.length > 0 && ['bad', named('left without a healthy instance by a drain', drained, drained.length)],
    exceeded.total > 0 && ['warn', named('with a canary far above its share', exceeded.services, exceeded.total)],
    onlyHeld.length > 0 && ['warn', named('with only held instances', onlyHeld, onlyHeld.length), ' (every lease has expired)'],
    ...failedZones.slice(0, MAX_NAMED).map(({zone}) => ['warn', el.b(null, `Zone ${zone} has no live instance left`)]),
    ...massExpiries.slice(0, MAX_NAMED).map(each => [each.still_lost > 0 ? 'warn' : 'quiet', el.b(null, each.summary), massExpiryCourse(each)]),
    massExpiries.length > MAX_NAMED && ['quiet', el.a({href: to('losses')}, 'Earlier mass expiries')],
    lost > 0 && ['warn', `${plural(withLosses.total, 'service')} lost `, el.a({href: to('losses')}, plural(lost, 'instance')),
      ` that ${lost === 1 ? 'has' : 'have'} not returned or been replaced`],
    held > 0 && ['warn', 'Self-preservation holds ', statusLink('held', plural(held, 'expired instance'))],
    expired > held && ['warn', instances(expired - held, 'expired, and not yet removed', 'lapsed')],
    down > 0 && ['warn', instances(down, 'down', 'down')],
    warn > 0 && ['warn', instances(warn, 'reporting a warning', 'warn')],
    ...nodeProblems().map(text => ['warn', el.a({href: to('cluster')}, 'Registry'), `: ${text}`]),
    draining > 0 && ['info', instances(draining, 'draining', 'draining')],
    stopped > 0 && ['info', instances(stopped, 'out of service', 'out_of_service')],
    starting > 0 && ['info', instances(starting, 'starting', 'starting')],
    others?.total > 0 && [others.services.some(hasFailures) ? 'warn' : 'info', named('with an instance that is not up', others.services, others.total,
        unavailable.total + withLosses.total > 0 ? 'other service' : 'service')],
    start > 0 && ['quiet', `The history is full, and has no losses from before ${dateTime(new Date(start))}`],
  ].filter(Boolean);
}

function statusLink(status, text) {
  return el.a({href: toWith({q: `status:${status}`}, 'search')}, text);
}

function named(condition, services, total, noun = 'service') {
  return [
    el.b(null, `${plural(total, noun)} ${condition}: `),
    services.slice(0, MAX_NAMED).map((each, i) => [i > 0 ? ', ' : '', serviceLink(each)]),
    total > MAX_NAMED ? ` and ${number(total - MAX_NAMED)} more` : '',
  ];
}

/** Returns a section with the health of each service and further cells, or null if the list is empty. */
function serviceList(title, note, {services, total}, columns, cells) {
  const row = each => el.tr({key: `${each.namespace}/${each.service}`},
      el.th({scope: 'row', class: 'name'}, serviceLink(each)), healthCells(each), cells(each));
  return total === 0 ? null : section(title, `${number(total)} · ${note}`,
      collapsible(title, ['Service', ...HEALTH_COLUMNS, ...columns], services, row, moreResults(services.length < total, 'services')));
}

function lostZones({lost_zones: names, lost_zone_count: count}) {
  return el.td(null, names.map(name => name || NO_ZONE).join(', ') || dash(), count > names.length ? ` and ${count - names.length} more` : '');
}

function zones({zones: rows, total}) {
  return section('Health by zone', '',
      collapsible('Zones', [{text: 'Zone', class: 'clip'}, ...HEALTH_COLUMNS, 'Latest loss', ''], rows, zoneRow, moreResults(rows.length < total, 'zones')));
}

function zoneRow(counts) {
  const {zone, lost, total} = counts;
  const name = zone || NO_ZONE;
  return el.tr({key: zone},
      el.th({scope: 'row', class: 'clip', title: zone}, total > 0 ? el.a({href: toWith({q: `zone:"${zone}"`}, 'search')}, name) : name),
      healthCells(counts),
      el.td(null, lost > 0 ? pointInTime(counts.lost_at_unix_millis) : dash()),
      el.td({class: 'right actions'}, lost > 0 ? el.a({href: toWith({zone: name}, 'losses')}, 'Lost instances') : null, zone && wideDrainButton({zone})));
}

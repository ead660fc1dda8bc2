// The page of one service: its health, and below that the tabs with its instances, traffic, dependencies and history.
import {count} from '../catalog.js';
import {el} from '../dom.js';
import {crashReason, number, plural} from '../format.js';
import {cannotOperate, overrideOf} from '../groups.js';
import {ratingOf} from '../health.js';
import {missingPermission} from '../permissions.js';
import {callsPath, lossesPath} from '../polling.js';
import {SERVICE_TABS, to, toEvents, toTab} from '../route.js';
import {sharesOf} from '../shares.js';
import {hasLoaded, resource, state} from '../state.js';
import {deniedNotice, readOnlyNote} from './access.js';
import {callGraph} from './call-graph.js';
import {filteredHistory, removalSentence} from './change-history.js';
import {actionButton, empty, instanceLink, pointInTime} from './components.js';
import {consumersSection} from './consumers.js';
import {openDialog} from './dialog.js';
import {drainButton, overrideNotice, wideOverrides} from './drains.js';
import {explanationSection, explanationTitle} from './explanation.js';
import {holdNotice} from './holds.js';
import {instanceTable} from './instances.js';
import {lossesSection} from './losses.js';
import {grouping, rolloutSection} from './rollout.js';
import {weightOverridesSection} from './weights.js';

/** Further overrides are listed only on the Overrides page. */
const MAX_NOTICES = 3;

/** Each function receives the key of the service, and its entry in the catalog unless it has no instances. */
const TABS = {instances: instancesTab, traffic: trafficTab, dependencies: dependenciesTab, history: historyTab};

export function servicePage() {
  const {namespace, service: name, tab} = state.route;
  const service = state.catalog?.services.get(name);
  const key = {namespace, service: name};
  const overrides = wideOverrides(service?.sorted ?? []);
  return el.section(null,
      el.nav({class: 'crumbs', 'aria-label': 'Breadcrumb'}, el.a({href: to('services', namespace)}, 'Services'), ' / ', el.span({class: 'dim'}, namespace)),
      el.header({class: 'page'}, el.h1({tabindex: -1}, name), el.span({class: 'end'}, drainButton(key, overrideOf(key, overrides), 'Drain service…'))),
      readOnlyNote(name),
      isLoaded(service) ? [
        service ? summary(service) : deniedNotice('DISCOVER', name) ?? removalNotice(),
        service?.counts.held && holdNotice(),
        overrides.slice(0, MAX_NOTICES).map(overrideNotice),
        el.nav({class: 'tab-bar', 'aria-label': 'Tabs'}, [...SERVICE_TABS].map(([each, title]) =>
          el.a({href: toTab(key, each), 'aria-current': each === tab ? 'page' : undefined}, title))),
        el.div({key: tab}, TABS[tab](key, service)),
      ] : empty('Loading instances…'));
}

/** Returns true once the health is known. If it arrived later, it would move the tabs down, or replace a verdict that was wrong. */
function isLoaded(service) {
  const {route, catalog} = state;
  return missingPermission('DISCOVER', route.service) !== ''
      || (catalog !== null && (service !== undefined || hasLoaded('removals')) && (!lossesPath(route) || hasLoaded('losses')));
}

function lostCount() {
  return resource('losses').value?.total ?? 0;
}

function summary({counts, sorted}) {
  const lost = lostCount();
  const {tone, icon, label} = ratingOf(counts, lost);
  const zones = new Set(sorted.filter(each => each.healthy).map(({spec}) => spec.zone).filter(Boolean)).size;
  const warnings = counts.statuses.EFFECTIVE_STATUS_WARN;
  const facts = [
    `${number(counts.healthy)} of ${plural(counts.total, 'instance')} healthy${zones > 0 ? ` in ${plural(zones, 'zone')}` : ''}`,
    warnings > 0 && `${number(warnings)} with a warning`,
    lost > 0 && `${number(lost)} lost in the last hour`,
  ];
  const causes = explanationTitle();
  return el.section({class: `card verdict health ${tone}-text`, 'aria-label': 'Summary'},
      el.h2(null, el.span({class: 'mark', 'aria-hidden': 'true'}, icon), label),
      el.p(null, facts.filter(Boolean).join(', ')),
      holders(sorted),
      causes && el.a({href: toTab(state.route, 'traffic')}, causes));
}

/** Names the holder of each exclusive tag that an instance claims. */
function holders(instances) {
  const claims = instances.flatMap(({spec}) => (spec.exclusive_tags ?? []).map(tag => ({tag, spec})));
  return [...Map.groupBy(claims, each => each.tag)].map(([tag, claimants]) => {
    const holder = claimants.find(({spec}) => spec.tags.includes(tag));
    return el.p({class: 'holder'}, el.b(null, `★ ${tag}: `), holder ? instanceLink(holder.spec.key) : el.span({class: 'bad-text'}, 'no holder, because no claimant is UP'));
  });
}

/** Returns the health of the service if it has recently lost its last instance. */
function emptiedService() {
  return resource('removals').value?.services.find(each => ['REMOVED', 'CRASHED'].includes(each.cause));
}

function removalNotice() {
  const {cause, removal, lost_at_unix_millis: lostAt} = emptiedService() ?? {};
  const crash = cause === 'CRASHED' && resource('losses').value?.instances.find(each => each.revision === removal.revision);
  return cause && el.p({class: 'notice bad'}, el.b(null, 'This service is unavailable. '),
      lostAt > 0 && lostAt !== removal.at_unix_millis && ['Its latest loss was at ', pointInTime(lostAt), '. '],
      cause === 'CRASHED' ? `Its last instance${zoneOf(removal)} crashed at ` : `The registry removed its last instance${zoneOf(removal)} at `,
      pointInTime(removal.at_unix_millis), crash && crashReason(crash.detail) && `: ${crashReason(crash.detail)}`, '.');
}

function zoneOf({zone}) {
  return zone ? `, in zone ${zone},` : '';
}

function instancesTab(key, service) {
  return !missingPermission('DISCOVER', key.service) && [
    service ? instanceTable(service) : empty(`This service has no registered instances.${removalSentence('The last one')}`),
    lossesSection(),
  ];
}

function trafficTab(key, service) {
  const denied = cannotOperate(key);
  return [
    el.div({class: 'heading'},
        el.p({class: 'dim'}, 'Clients divide their calls among the healthy instances by weight. A share fixes the part that a group gets.'),
        el.span({class: 'actions'},
            actionButton('Set share…', {denied}, () => openDialog('share', {...key, free: 'yes'})),
            actionButton('Set weights…', {denied}, () => openDialog('weight', {...key, free: 'yes'})))),
    service && rolloutSection(service.sorted, sharesOf(service.sorted), grouping(service.sorted)),
    weightOverridesSection(),
    service && explanationSection(),
  ];
}

function dependenciesTab(key, service) {
  if (!callsPath(state.route)) {
    return consumersSection(key.service);
  }
  const counts = missingPermission('DISCOVER', key.service) ? undefined : service?.counts ?? count([]);
  const unregistered = counts?.total === 0 && !emptiedService();
  return [callGraph({...key, counts, lost: lostCount(), unregistered}), hasLoaded('calls') && consumersSection(key.service)];
}

function historyTab(key) {
  return filteredHistory(el.a({class: 'button end', href: toEvents(key)}, 'View events'));
}

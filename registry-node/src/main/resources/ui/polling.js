// Polls the data that the watch does not deliver. A page polls only what it shows, and a hidden tab polls nothing.
import {get, getPages, instancePath, mirrorPath, namespacePath, servicePath} from './api.js';
import {MAX_SERVICES, loadConsumerNames} from './consumer-names.js';
import {parseDateTime} from './format.js';
import {loadHistory} from './history.js';
import {isAdmin, mayDiscover, mayOperate, mayReadHistory, missingPermission, rulesWith} from './permissions.js';
import {recordAge, votersMissing} from './quorum.js';
import {NO_ZONE} from './route.js';
import {PAGE_ROWS, changed, homeOf, resource, state, syncClock} from './state.js';
import {decodeValue} from './values.js';
import {readableOrigins} from './watch.js';

/** Maximum number of instances of a service whose remaining lease time is loaded. */
export const MAX_LEASES = 500;
/** Maximum number of rows that /v1/ui/services returns. */
export const MAX_SERVICE_ROWS = 10_000;
/** Maximum number of rows that the other /v1/ui endpoints return. */
export const MAX_RESULTS = 1_000;

/** How often pollers check whether a request is due. It also limits the request rate while the user types. */
const TICK_MILLIS = 250;
/** A slow request is repeated only after this multiple of its duration, which limits the load on a large registry. */
const SLOWDOWN = 10;
const MAX_INTERVAL_MILLIS = 30_000;
const HISTORY_ROWS = 50;
/** Maximum number of consumer addresses that are looked up among the hosts. More could exceed the length limit of a URL. */
const MAX_CONSUMER_HOSTS = 50;

const sleepers = new Set();
let refreshes = 0;

export function startPolling() {
  repeat(loadCaller, () => 10_000);
  repeat(loadMembers, () => (showsCluster(state.route) ? 2_000 : 10_000));
  repeat(() => state.authError === null && loadLeases(), () => 5_000);
  repeat(() => state.authError === null && loadHistory(), () => TICK_MILLIS);
  poll('namespaces', 10_000, () => mayDiscover() && '/v1/namespaces?page_size=1000&read.consistency=local');
  poll('metrics', 10_000, route => showsCluster(route) && '/v1/ui/metrics');
  poll('unhealthy', 3_000, ({page}) => page === 'overview' && catalogQuery('unhealthy', {others: true}));
  poll('overview', 3_000, ({page}) => (page === 'overview' || state.dialog?.values.on === 'zone') && catalogQuery('overview', {}));
  poll('services', 1_000, servicesPath);
  poll('removals', 3_000, removalsPath);
  poll('losses', 3_000, lossesPath);
  poll('clock', 3_000, clockPath);
  // The response also has the node's wall-clock time, from which these pages compute their ages.
  poll('elections', 10_000, ({page}) => ['service', 'instance', 'host', 'search', 'locks', 'sessions', 'tokens'].includes(page) && '/v1/cluster-events');
  poll('crashes', 2_000, route => showsInstances(route, 'events') && catalogQuery('crashes', {namespace: route.namespace}));
  poll('holds', 3_000, holdsPath, loadHolds);
  poll('explanation', 3_000, explanationPath);
  poll('consumers', 5_000, consumersPath);
  poll('calls', 5_000, callsPath);
  poll('consumerHosts', 30_000, consumerHostsPath);
  poll('hosts', 3_000, ({page}) => page === 'hosts' && catalogQuery('hosts', {q: state.filter.text.trim(), unhealthy: state.filter.unhealthy}));
  poll('search', 3_000, searchPath);
  poll('changeHistory', 3_000, changeHistoryPath);
  poll('affected', 15_000, unavailableServices, keys => loadConsumerNames(JSON.parse(keys)));
  poll('overrides', 3_000, overridesPath, path => loadAllPages(path, page => page.overrides.filter(each => state.route.page === 'overrides' || !each.instance)));
  poll('appliedOverrides', 3_000, appliedOverridesPath);
  poll('serviceNames', 30_000, serviceNamesPath);
  poll('weights', 2_000, weightOverridesPath, path => loadAllPages(path, page => page.overrides));
  poll('locks', 2_000, ({page}) => page === 'locks' && !missingPermission('LOCK') && lockListPath(page));
  poll('sessions', 2_000, ({page}) => page === 'sessions' && !missingPermission('LOCK') && lockListPath(page));
  poll('keys', 2_000, ({page}) => page === 'keys' && !missingPermission('KV_READ') && lockListPath(page), loadKeys);
  poll('keyStore', 30_000, route => showsLocksOrKeys(route) && rulesWith('KV_READ').length > 0 && '/v1/key-store?page_size=1000');
  poll('lockNamespaces', 10_000, route => showsLocksOrKeys(route) && rulesWith('LOCK').some(rule => rule.namespace.endsWith('*')) && '/v1/ui/lock-namespaces');
  poll('remotes', 5_000, () => mayDiscover() && '/v1/remotes'); // every page warns of stale mirrors
  poll('mirror', 2_000, ({page, params}) => page === 'mirror' && !missingPermission('DISCOVER', params.service) && mirrorListPath());
  poll('grants', 10_000, ({page}) => page === 'tokens' && isAdmin() && '/v1/grants', loadGrants);
  setInterval(() => document.hidden || changed(), 1_000); // updates relative times
}

/** Makes all pollers reload now, for example after navigation or a write. */
export function refresh() {
  refreshes++;
  [...sleepers].forEach(wake => wake());
}

/** Returns the request path for the results that the current page shows, or false if it shows none. */
export function searchPath({page, host}) {
  const query = page === 'host' ? `host:"${host}"` : page === 'search' ? state.filter.text.trim() : '';
  return query !== '' && catalogQuery('search', {q: query});
}

/** Returns the request path for the current page of "locks", "sessions" or "keys". */
export function lockListPath(list) {
  const {namespace, params: {after = ''}} = state.route;
  const query = {prefix: state.filter.text, ...(list === 'sessions' && {with_holdings: true})};
  return `${namespacePath(namespace)}/${list}?${new URLSearchParams({...query, page_size: PAGE_ROWS, page_token: after, 'read.consistency': 'local'})}`;
}

/** Returns the request path for the stored history of all namespaces or of the current service or instance, or false if the page shows none. */
export function changeHistoryPath({page, namespace, service, instanceId = '', tab}) {
  const isShown = page === 'service' ? tab === 'history' || hasNoInstances(service) : page === 'history' || page === 'instance';
  if (!isShown || (service !== undefined && homeOf(namespace)) || !mayReadHistory(service) || isTimeRangeEmpty()) {
    return false;
  }
  const {zone, from, until, historyPages} = state.filter;
  const query = {instance_id: instanceId, page_size: HISTORY_ROWS, page_token: historyPages.at(-1) ?? '', 'read.consistency': 'local'};
  const times = {min_at_unix_millis: parseDateTime(from), max_at_unix_millis: parseDateTime(until) && parseDateTime(until) + 59_999}; // includes the last minute
  const [name, inNamespace = '*'] = service === undefined ? state.filter.service.trim().split('/').reverse() : [service, namespace];
  return `/v1/history?${new URLSearchParams({...query, ...times, namespace: inNamespace, service: name, zone: zone.trim()})}`;
}

/** Returns true if the history is filtered by a start that is later than the end. */
export function isTimeRangeEmpty() {
  return parseDateTime(state.filter.from) > (parseDateTime(state.filter.until) || Infinity);
}

/** Returns true if the service is known to have no instances. Its page then says how the last one was removed. */
function hasNoInstances(service) {
  return state.catalog !== null && !state.catalog.services.has(service);
}

function showsCluster({page}) {
  return page === 'overview' || page === 'cluster';
}

function showsLocksOrKeys({page}) {
  return ['locks', 'sessions', 'keys'].includes(page);
}

/** Returns true on a page with instances of this cluster that the user may discover. */
function showsInstances({page, namespace, service}, ...pages) {
  return pages.includes(page) && !homeOf(namespace) && !missingPermission('DISCOVER', service);
}

function servicesPath(route) {
  const {text, unhealthy, status} = state.filter;
  const {by: sort = '', descending = false} = state.sort.Services ?? {};
  const query = {q: text.trim(), unhealthy, status, sort, descending, limit: Math.min(state.rows, MAX_SERVICE_ROWS)};
  return showsInstances(route, 'services') && `/v1/ui/services?${new URLSearchParams({namespace: route.namespace, ...query})}`;
}

function clockPath(route) {
  const {namespace, service} = route;
  return showsInstances(route, 'service', 'instance') && `/v1/ui/clock?${new URLSearchParams({namespace, service})}`;
}

function removalsPath(route) {
  const {namespace, service} = route;
  return showsInstances(route, 'service') && hasNoInstances(service) && `/v1/ui/removals?${new URLSearchParams({namespace, service})}`;
}

export function lossesPath(route) {
  const {page, namespace, service} = route;
  if (page !== 'losses') {
    return showsInstances(route, 'service') && catalogQuery('losses', {namespace, service});
  }
  const zone = state.filter.zone.trim();
  return catalogQuery('losses', zone === '' ? {} : {zone: zone === NO_ZONE ? '' : zone});
}

function holdsPath({page, namespace, service}) {
  const scope = page === 'overview' ? mayDiscover() && {} : page === 'service' && state.catalog?.services.get(service)?.counts.held && {namespace, service};
  return scope && `/v1/holds?${new URLSearchParams({...scope, page_size: 1000, 'read.consistency': 'local'})}`;
}

/** Returns the request path for the causes that keep calls from the instances of the page, or false if they evidently have none. */
export function explanationPath(route) {
  const {namespace, service, instanceId = ''} = route;
  const all = (showsInstances(route, 'service', 'instance') && state.catalog?.services.get(service)?.sorted) || [];
  const shown = all.filter(each => instanceId === '' || each.spec.key.instance_id === instanceId);
  const heaviest = all.reduce((max, each) => Math.max(max, each.spec.weight), 0);
  return shown.some(each => !each.healthy || each.held || each.spec.weight < heaviest)
      && `${servicePath(namespace, service)}/explanation?${new URLSearchParams({instance_id: instanceId, 'read.consistency': 'local'})}`;
}

export function callsPath({namespace, service, tab}) {
  return tab === 'dependencies' && !homeOf(namespace) && mayReadHistory(service) && `/v1/ui/calls?${new URLSearchParams({namespace, service})}`;
}

function consumersPath({page, namespace, params, tab, service = params.service}) {
  return ((tab === 'dependencies' && !homeOf(namespace)) || (page === 'mirror' && service)) && mayReadHistory(service)
      && `${servicePath(namespace, service)}/consumers?page_size=${Math.min(state.rows, MAX_RESULTS)}`;
}

function consumerHostsPath(route) {
  const addresses = [...new Set(resource('consumers').value?.consumers.map(each => each.address))].filter(Boolean).slice(0, MAX_CONSUMER_HOSTS);
  return consumersPath(route) && addresses.length > 0 && catalogQuery('hosts', {names: addresses.sort().join(' ')});
}

/** Returns the keys of the first unavailable services as JSON, which takes the place of a request path. */
function unavailableServices() {
  const services = resource('overview').value?.unavailable.services.slice(0, MAX_SERVICES) ?? [];
  return services.length > 0 && JSON.stringify(services, ['namespace', 'service']);
}

function overridesPath({page, namespace}) {
  const scope = page === 'overrides' ? !missingPermission('OPERATE') && {namespace} : ['overview', 'hosts', 'host'].includes(page) && mayOperate() && {};
  return scope && `/v1/overrides?${new URLSearchParams({...scope, page_size: 1000, 'read.consistency': 'local'})}`;
}

/** Returns the request path for the overrides of the instances that the user may discover, with their numbers. It needs no OPERATE. */
export function appliedOverridesPath(route) {
  if (route.page === 'overrides') {
    return showsInstances(route, 'overrides') && `/v1/ui/overrides?${new URLSearchParams({namespace: route.namespace, limit: MAX_RESULTS})}`;
  }
  return ['overview', 'host'].includes(route.page) && mayDiscover() && missingPermission('OPERATE', '*', '*') !== '' && `/v1/ui/overrides?limit=${MAX_RESULTS}`;
}

/** Returns the request path for the service names that the drain dialog suggests, or false if it has no such field. */
function serviceNamesPath() {
  const {on, namespace} = state.dialog?.values ?? {};
  return ['service', 'selector', 'instance'].includes(on) && Boolean(namespace) && namespace !== '*' && !homeOf(namespace)
      && !missingPermission('DISCOVER', undefined, namespace) && `${namespacePath(namespace)}/services?page_size=${PAGE_ROWS}&read.consistency=local`;
}

/** Returns the request path for the weight overrides of the current namespace, or false if the page shows none. */
export function weightOverridesPath({page, namespace, service}) {
  return (page === 'overrides' || service !== undefined) && !homeOf(namespace) && !missingPermission('OPERATE', service)
      && `/v1/weight-overrides?${new URLSearchParams({namespace, page_size: 1000, 'read.consistency': 'local'})}`;
}

function mirrorListPath() {
  const {namespace, params: {cluster, service, after = ''}} = state.route;
  const size = service ? {filter: 'all', limit: PAGE_ROWS} : {page_size: PAGE_ROWS};
  return `${mirrorPath(cluster, namespace, service)}?${new URLSearchParams({...size, page_token: after})}`;
}

function catalogQuery(name, params) {
  return mayDiscover() && `/v1/ui/${name}?${new URLSearchParams({...params, limit: Math.min(state.rows, MAX_RESULTS)})}`;
}

/** Keeps `state.resources[name]` up to date. `pathOf` returns the request path for a route, or false if the resource is not needed. */
function poll(name, intervalMillis, pathOf, load = path => get(state.connection.origin, path, 10_000)) {
  let last = {path: null, refreshes, dueAt: 0};
  repeat(async () => {
    const path = state.authError === null && state.caller !== undefined && pathOf(state.route);
    if (!path || (path === last.path && refreshes === last.refreshes && performance.now() < last.dueAt)) {
      return false;
    }
    const startedAt = performance.now();
    last = {path, refreshes};
    const result = await load(path).then(value => ({path, value, error: '', receivedAt: Date.now()}), error => ({
      path,
      receivedAt: resource(name).receivedAt,
      value: resource(name).path === path && !error.denied ? resource(name).value : null,
      error: error.text ?? String(error),
      reason: error.reason,
    }));
    const wallMillis = !result.error && (result.value.now_unix_millis ?? result.value.wall_millis);
    if (wallMillis) {
      state.wallOffsetMillis = wallMillis - Date.now();
    }
    const now = performance.now();
    last.dueAt = now + Math.min(MAX_INTERVAL_MILLIS, Math.max(intervalMillis, result.error ? 0 : SLOWDOWN * (now - startedAt)));
    if (pathOf(state.route) === path) {
      state.resources[name] = {...result, dueAt: Date.now() + last.dueAt - now};
    } else {
      last.path = null;
    }
    return true;
  }, () => TICK_MILLIS);
}

/** Calls `load` forever, and renders after each call unless it returns false. */
async function repeat(load, intervalMillis) {
  for (;;) {
    const before = refreshes;
    if (!document.hidden && await load() !== false) {
      changed();
    }
    if (refreshes === before) {
      await sleep(intervalMillis());
    }
  }
}

function sleep(millis) {
  return new Promise(resolve => {
    const wake = () => {
      clearTimeout(timer);
      sleepers.delete(wake);
      resolve();
    };
    const timer = setTimeout(wake, millis);
    sleepers.add(wake);
  });
}

async function loadCaller() {
  try {
    state.caller = await get(state.connection.origin, '/v1/whoami', 2_500);
    // While the watch is reconnecting, the displayed instances are older than the data of the node.
    if (state.connection.phase !== 'reconnecting') {
      recordAge(state.caller.header);
    }
  } catch (error) {
    state.caller = error.denied ? null : state.caller ?? null; // loadMembers reports the error
  }
}

/** Loads the members. Any grant permits this, so a user who is denied must sign in. */
async function loadMembers() {
  try {
    state.members = await membersFrom(state.connection.origin);
    state.membersError = '';
    state.authError = null;
    syncClock(state.members.header);
  } catch (error) {
    state.authError = error.denied ? error : state.authError;
    state.membersError = error.text ?? String(error);
  }
}

/** Returns the members as a node reports them. If it sees no majority it may be partitioned, so the other nodes are queried too. */
async function membersFrom(origin) {
  const response = await get(origin, '/v1/members');
  if (votersMissing(response.members) === 0) {
    return response;
  }
  const others = await Promise.allSettled(readableOrigins().filter(each => each !== origin).map(each => get(each, '/v1/members', 2_500)));
  return others.map(each => each.value).find(each => each && votersMissing(each.members) === 0) ?? response;
}

/** Loads all pages of grants. The result includes the last write from this page, even if another node serves the read. */
async function loadGrants(path) {
  const read = state.writtenRevision > (resource('grants').value?.revision ?? 0)
      ? {'read.consistency': 'at_least', 'read.min_revision': state.writtenRevision}
      : {'read.consistency': 'local'};
  const pages = await getPages(state.connection.origin, `${path}?${new URLSearchParams(read)}`);
  return {grants: pages.flatMap(page => page.grants), revision: Number(pages.at(-1).header.revision)};
}

async function loadAllPages(path, itemsOf) {
  return (await getPages(state.connection.origin, path)).flatMap(itemsOf);
}

/** Loads the services in self-preservation, each with the registry time at which it ends. */
function loadHolds(path) {
  return loadAllPages(path, ({header, holds}) => holds.map(hold => ({...hold, endsAt: Number(header.registry_time_millis) + Number(hold.remaining_millis)})));
}

/** Loads a page of keys, and decodes their values once instead of at every rendering. */
async function loadKeys(path) {
  const page = await get(state.connection.origin, path, 10_000);
  return {...page, entries: page.entries.map(entry => ({...entry, ...decodeValue(entry.value)}))};
}

async function loadLeases() {
  const {page, namespace, service, instanceId, tab} = state.route;
  if ((page !== 'instance' && tab !== 'instances') || missingPermission('DISCOVER', service)) {
    return false;
  }
  const path = page === 'instance'
      ? `${instancePath({namespace, service, instance_id: instanceId})}?`
      : `${servicePath(namespace, service)}/instances?filter=all&limit=${MAX_LEASES}&`;
  try {
    const {header, instance, instances = [instance]} = await get(state.connection.origin, `${path}with_lease_state=true&read.consistency=local`);
    syncClock(header);
    state.leases = {
      service: `${namespace}/${service}`,
      byId: new Map(instances.map(each => [each.spec.key.instance_id, {
        leaseId: each.lease_id,
        remainingMillis: each.lease_remaining_millis === undefined ? null : Number(each.lease_remaining_millis),
        readAt: Number(header.registry_time_millis),
      }])),
      error: '',
    };
  } catch (error) {
    state.leases = {...state.leases, error: error.reason === 'INSTANCE_NOT_FOUND' ? '' : error.text ?? String(error)};
  }
  return true;
}

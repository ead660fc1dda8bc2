// Loads the data of the events page: instance changes from the memory of one node, and cluster events from all nodes.
import {get} from './api.js';
import {leadershipMarks, wallTimeOf} from './clock.js';
import {callerName, missingPermission} from './permissions.js';
import {registryNow, state, syncClock, wallNow} from './state.js';
import {readableOrigins} from './watch.js';

/** Maximum page size of /v1/changes. */
export const MAX_EVENTS = 1000;

/** Equal events that different nodes observed within this time are merged into one. */
const MERGE_WINDOW_MILLIS = 15_000;
/** Maximum time for which a node other than the connected one delays the list. */
const OTHER_NODE_MILLIS = 2_000;
const RELOAD_MILLIS = 2_000;
/** Minimum time between reloads while the revision keeps changing. */
const BUSY_MILLIS = 1_000;

let lastRead = {request: '', revision: null, at: 0};

/** Reloads the events if the filter or the revision has changed, or they are due. Returns false if no request was sent. */
export async function loadHistory() {
  if (state.route.page !== 'events') {
    return false;
  }
  const query = changesQuery();
  const request = `${callerName()} ${state.connection.origin} ${state.filter.reason} ${query}`;
  const {revision} = state.connection;
  const isRecent = performance.now() - lastRead.at < (revision === lastRead.revision ? RELOAD_MILLIS : BUSY_MILLIS);
  if (request === lastRead.request && isRecent) {
    return false;
  }
  lastRead = {request, revision, at: performance.now()};
  const {namespace} = state.route;
  try {
    const [changes, observed] = await Promise.all([
      showsChanges() ? get(state.connection.origin, `/v1/changes?${query}`) : {changes: [], next_page_token: ''},
      loadClusterEvents(),
    ]);
    if (state.route.namespace !== namespace) {
      return true;
    }
    if (changes.header) {
      syncClock(changes.header);
    }
    state.history = merge(changes, observed);
    state.historyError = '';
  } catch (error) {
    state.historyError = error.text ?? String(error);
  }
  return true;
}

/** Returns true if a name contains the text of a filter, or equals it if that is in double quotes. */
export function matchesName(filter, name) {
  return unquoted(filter) === filter.trim() ? name.toLowerCase().includes(unquoted(filter).toLowerCase()) : name === unquoted(filter);
}

function unquoted(filter) {
  return filter.trim().replace(/^"(.+)"$/, '$1');
}

function showsChanges() {
  return state.filter.reason !== 'cluster' && !missingPermission('DISCOVER');
}

function changesQuery() {
  const {service, instance, reason, within} = state.filter;
  const query = new URLSearchParams({namespace: state.route.namespace, page_size: state.rows});
  if (service.trim() !== '') {
    query.set('service', unquoted(service));
  }
  if (instance.trim() !== '') {
    query.set('instance_id', unquoted(instance));
  }
  if (reason !== '' && reason !== 'cluster') {
    query.set('reasons', reason);
  }
  if (within !== '') {
    // Rounded to ten seconds, so that the query does not change on every poll.
    query.set('since_millis', Math.max(0, Math.floor((registryNow() - Number(within)) / 10_000) * 10_000));
  }
  return query;
}

/**
 * Returns the cluster events of each node. Those of the connected node are required, because they include the mass expiries. If another node
 * does not respond in time, its previous events are used, so that rows do not vanish and return.
 */
async function loadClusterEvents() {
  const {origin} = state.connection;
  const previous = state.history?.observed ?? [];
  const observed = await Promise.all([...new Set([...readableOrigins(), origin])].map(each => (each === origin
      ? eventsOf(each)
      : eventsOf(each, OTHER_NODE_MILLIS).catch(() => previous.find(known => known.origin === each)))));
  return observed.filter(Boolean);
}

/** Loads the cluster events of one node, with times converted to the clock of the connected node. A mass expiry keeps its stored time. */
async function eventsOf(origin, timeoutMillis) {
  const {header, events, wall_millis: wall} = await get(origin, '/v1/cluster-events', timeoutMillis);
  if (origin === state.connection.origin) {
    state.wallOffsetMillis = wall - Date.now();
  }
  const offset = wallNow() - wall;
  return {origin, node: header.node_id, events: events.map(event => ({...event, at: Number(event.wall_millis) + (event.mass_expiry ? 0 : offset)}))};
}

function merge({changes, next_page_token: more, oldest_revision: oldest, header}, observed) {
  const clusterEvents = deduplicate(observed);
  const marks = leadershipMarks(observed.flatMap(each => each.events), event => event.at);
  const rows = changes.map(change => ({change, ...wallTimeOf(Number(change.registry_time_millis), marks)}));
  // Omits cluster events that are older than the last loaded change, because the changes between them are missing.
  const end = more ? rows[rows.length - 1].at : 0;
  const all = [...rows, ...clusterEvents.filter(event => event.at >= end || event.mass_expiry).map(event => ({event, at: event.at}))];
  const nodes = observed.map(each => ({node: each.node, since: Math.min(...each.events.filter(event => !event.mass_expiry).map(event => event.at), wallNow())}));
  return {rows: all.sort((a, b) => b.at - a.at), more: Boolean(more), oldest, node: header?.node_id, nodes, observed};
}

/** Merges the observations of one event by several nodes. */
function deduplicate(observed) {
  const all = observed.flatMap(({node, events}) => events.map(event => ({...event, by: [node]}))).sort((a, b) => a.at - b.at);
  const merged = [];
  for (const event of all) {
    const same = merged.findLast(each => each.kind === event.kind && each.node_id === event.node_id && each.term === event.term
        && each.mass_expiry?.zone === event.mass_expiry?.zone
        && each.held_service === event.held_service && (event.term !== '0' || event.at - each.at < MERGE_WINDOW_MILLIS));
    if (same) {
      same.by = [...new Set([...same.by, ...event.by])].sort();
    } else {
      merged.push(event);
    }
  }
  return merged.map(event => ({...event, at: beforeNextElection(event, merged)}));
}

/** Orders the loss of a leader before the next election, even if a node observed it later. */
function beforeNextElection({kind, term, at}, all) {
  const next = kind.endsWith('LEADER_LOST') ? all.find(each => each.kind.endsWith('LEADER_ELECTED') && Number(each.term) > Number(term)) : undefined;
  return next ? Math.min(at, next.at - 1) : at;
}

// What has happened before somebody looked: the changes that a node keeps in memory, and what each node has seen of the cluster.
import {get} from './api.js';
import {bases} from './live.js';
import {callerName, lack} from './rights.js';
import {hearTime, registryNow, state} from './state.js';

/** As many as one answer has. */
export const PAST_ROWS = 1000;

/** Nodes see the same within some seconds of one another. */
const SAME_MILLIS = 15_000;
const READ_AGAIN_MILLIS = 5_000;
/** While things change all the time. */
const BUSY_MILLIS = 1_000;

let read = {wanted: '', revision: null, at: 0};

/** Reads it again when something has changed, or somebody wants something else; false when there was nothing to ask. */
export async function readPast() {
  if (state.route.page !== 'events') {
    return false;
  }
  const query = changesQuery();
  const wanted = `${callerName()} ${state.live.base} ${state.filter.reason} ${query}`;
  const {revision} = state.live;
  const isRecent = performance.now() - read.at < (revision === read.revision ? READ_AGAIN_MILLIS : BUSY_MILLIS);
  if (wanted === read.wanted && isRecent) {
    return false;
  }
  read = {wanted, revision, at: performance.now()};
  const {namespace} = state.route;
  try {
    const [changes, seen] = await Promise.all([
      readsChanges() ? get(state.live.base, `/v1/changes?${query}`) : {changes: [], next_page_token: ''},
      readSeen(),
    ]);
    if (state.route.namespace !== namespace) {
      return true;
    }
    if (changes.header) {
      hearTime(changes.header);
    }
    state.past = merge(changes, seen);
    state.pastError = '';
  } catch (problem) {
    state.pastError = problem.text ?? String(problem);
  }
  return true;
}

function readsChanges() {
  return state.filter.reason !== 'cluster' && !lack('DISCOVER');
}

function changesQuery() {
  const {service, instance, reason, within} = state.filter;
  const query = new URLSearchParams({namespace: state.route.namespace, page_size: state.rows});
  if (service.trim() !== '') {
    query.set('service', service.trim());
  }
  if (instance.trim() !== '') {
    query.set('instance_id', instance.trim());
  }
  if (reason !== '' && reason !== 'cluster') {
    query.set('reasons', reason);
  }
  if (within !== '') {
    // To ten seconds: else every question is another one.
    query.set('since_millis', Math.max(0, Math.floor((registryNow() - Number(within)) / 10_000) * 10_000));
  }
  return query;
}

/** What each node has seen; [] of those that do not answer. The times are those of this browser's clock. */
async function readSeen() {
  const answers = await Promise.allSettled(bases().map(base => get(base, '/v1/cluster-events', 2_000)));
  return answers.filter(each => each.status === 'fulfilled').map(({value: {header, events, wall_millis: wall}}) => {
    const ahead = Date.now() - Number(wall);
    return {node: header.node_id, events: events.map(event => ({...event, at: Number(event.wall_millis) + ahead}))};
  });
}

function merge({changes, next_page_token: more, oldest_revision: oldest, header}, seen) {
  const clusterEvents = together(seen);
  const clock = new PastClock(seen);
  const rows = changes.map(change => ({change, ...clock.at(Number(change.registry_time_millis))}));
  // What is older than the last change that was read stands behind changes that were not.
  const end = more ? rows[rows.length - 1].at : 0;
  const all = [...rows, ...clusterEvents.filter(event => event.at >= end).map(event => ({event, at: event.at}))];
  const nodes = seen.map(each => ({node: each.node, since: Math.min(...each.events.map(event => event.at))}));
  return {rows: all.sort((a, b) => b.at - a.at), more: Boolean(more), oldest, node: header?.node_id, nodes};
}

/** One event for what several nodes have seen. */
function together(seen) {
  const all = seen.flatMap(({node, events}) => events.map(event => ({...event, by: [node]}))).sort((a, b) => a.at - b.at);
  const merged = [];
  for (const event of all) {
    const same = merged.findLast(each => each.kind === event.kind && each.node_id === event.node_id && each.term === event.term
        && each.held_service === event.held_service && (event.term !== '0' || event.at - each.at < SAME_MILLIS));
    if (same) {
      same.by = [...new Set([...same.by, ...event.by])].sort();
    } else {
      merged.push(event);
    }
  }
  return merged.map(event => ({...event, at: notAfterTheNext(event, merged)}));
}

/** Some node hears of the next leader before another one misses the last. */
function notAfterTheNext({kind, term, at}, all) {
  const next = kind.endsWith('LEADER_LOST') ? all.find(each => each.kind.endsWith('LEADER_ELECTED') && Number(each.term) > Number(term)) : undefined;
  return next ? Math.min(at, next.at - 1) : at;
}

/** Turns registry time into the time of day. It stood still while nobody led, which is known of what some node has seen. */
class PastClock {
  constructor(seen) {
    this.marks = seen.flatMap(each => each.events)
        .filter(event => event.kind.includes('LEADER'))
        .map(event => ({registry: Number(event.registry_time_millis), at: event.at}))
        .concat({registry: registryNow(), at: Date.now()})
        .sort((a, b) => a.registry - b.registry || a.at - b.at);
  }

  /** {at, atMost}: before all that was seen it may have been earlier. */
  at(registry) {
    const later = this.marks.findIndex(mark => mark.registry > registry);
    const next = this.marks[later] ?? {at: Date.now()};
    if (later === 0) {
      return {at: next.at - (next.registry - registry), atMost: true};
    }
    const before = this.marks[later < 0 ? this.marks.length - 1 : later - 1];
    return {at: Math.min(next.at, before.at + registry - before.registry), atMost: false};
  }
}

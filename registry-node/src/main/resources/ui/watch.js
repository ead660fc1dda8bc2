// Keeps one watch open on one node. If that node fails, the watch resumes on another member from the same revision.
import {ApiError, ORIGIN, host, send, toApiError} from './api.js';
import {Catalog} from './catalog.js';
import {impliedNamespace} from './permissions.js';
import {recordAge} from './quorum.js';
import {serverSentEvents} from './sse.js';
import {changed, originOf, state, syncClock} from './state.js';
import {token} from './token.js';

/** A node sends a message at least every five seconds, so a stream that is idle for this long is broken. */
const IDLE_TIMEOUT_MILLIS = 12_000;
const MAX_BACKOFF_MILLIS = 5_000;
/** The watch moves to another node if the data of its node is older than this. */
const MAX_AGE_MILLIS = 10_000;
/** Minimum time on a node with stale data before moving on, because possibly no node has a majority. */
const MIN_STAY_MILLIS = 60_000;
/** A selector that matches no instance, for pages that need only the connection status and permission changes. */
const NO_INSTANCES = 'none,!none';

let current = null;

// Browsers allow six connections per host, so a hidden tab closes its stream.
const HIDDEN = 'the tab was hidden';
document.addEventListener('visibilitychange', () => {
  if (document.hidden) {
    current?.abort.abort(HIDDEN);
  }
});

async function untilVisible() {
  while (document.hidden) {
    await new Promise(resolve => document.addEventListener('visibilitychange', resolve, {once: true}));
  }
}

/** Returns the origins that this page may read from, starting with its own. Members allow cross-origin reads only to other members. */
export function readableOrigins() {
  const members = (state.members?.members ?? [])
    .filter(member => URL.canParse(originOf(member))) // false without an address, or with an IPv6 zone: [fe80::7%eth0]
    .map(member => new URL(originOf(member)).origin);
  return members.includes(ORIGIN) ? [ORIGIN, ...members.filter(origin => origin !== ORIGIN && isAllowedByPolicy(origin))] : [ORIGIN];
}

/** A Content-Security-Policy cannot list IPv6 addresses or host names with underscores, so the browser blocks requests to them. */
export function isAllowedByPolicy(origin) {
  return /^https?:\/\/[a-z0-9.-]+(:\d+)?$/.test(origin);
}

/** Returns false if the cluster has other members, but this page cannot connect to them. */
export function canFailOver() {
  return state.members === null || readableOrigins().length > 1 || state.members.members.length === 1;
}

/** Returns true if the catalog contains all visible instances of a service. */
function isWatched(namespace, service) {
  const {scope} = current;
  return state.catalog !== null && scope.namespace === namespace && scope.service === service;
}

/**
 * Watches the instances that the current page shows: those of one service, or none. A loaded catalog that already contains them is
 * kept. Calls `onPermissionChange` if the permissions of the user may have changed.
 */
export function watchRoute(onPermissionChange) {
  const {namespace, service} = state.route;
  if (current !== null && isWatched(namespace, service ?? current.scope.service)) {
    return;
  }
  current?.stop();
  state.catalog = null;
  if (['denied', 'foreign'].includes(state.connection.phase)) {
    state.connection = {...state.connection, phase: 'connecting', error: ''};
  }
  current = new Watch({namespace, service}, onPermissionChange);
  current.run();
}

class Watch {
  constructor(scope, onPermissionChange) {
    this.scope = scope;
    this.onPermissionChange = onPermissionChange;
    this.resume = null;
    this.stopped = false;
    this.abort = new AbortController();
    this.jitterMillis = 100;
    this.failures = 0;
    this.unreachable = 0;
    this.connectedAt = 0;
  }

  stop() {
    this.stopped = true;
    this.abort.abort();
  }

  async run() {
    let {origin} = state.connection;
    while (!this.stopped) {
      await untilVisible();
      if (this.stopped) {
        return;
      }
      const sent = token();
      try {
        await this.stream(origin);
        this.onFailure(new ApiError('The node closed the stream'));
      } catch (error) {
        if (this.abort.signal.reason === HIDDEN) {
          this.onFailure(new ApiError(HIDDEN));
          continue; // resumes on the same node
        }
        if (error.denied && token() !== sent) {
          this.resume = null; // the renewed token may have other permissions
          continue;
        }
        if (!this.stopped && isPermissionError(error, origin)) {
          await this.awaitPermission(error);
          continue;
        }
        if (!this.stopped && error.reason === 'WRONG_CLUSTER') {
          await this.awaitHome(error);
          continue;
        }
        if (!this.stopped && error.reason === 'INVALID_FIELD' && this.resume === null && !state.route.error) {
          this.onInvalidName(error);
          continue;
        }
        this.onFailure(error);
      }
      const origins = readableOrigins();
      origin = origins[(origins.indexOf(origin) + 1) % origins.length];
      if (!this.stopped) {
        state.connection = {...state.connection, origin};
        changed();
        await this.backOff(origins.length);
      }
    }
  }

  /** Waits before requesting a new snapshot from the same node: briefly if permissions changed, and longer while they are missing. */
  awaitPermission(error) {
    this.resume = null;
    if (error.denied) {
      state.catalog = null;
      state.connection = {...state.connection, phase: 'denied', error: error.text, since: null, allUnreachable: false};
      changed();
    }
    this.onPermissionChange();
    return new Promise(resolve => setTimeout(resolve, error.denied ? MAX_BACKOFF_MILLIS : Math.random() * this.jitterMillis));
  }

  /** Waits while the home of the namespace is another cluster. All nodes agree on that, so failover would not help. */
  awaitHome(error) {
    this.resume = null;
    state.catalog = null;
    state.connection = {...state.connection, phase: 'foreign', error: error.text, since: null, allUnreachable: false};
    changed();
    return new Promise(resolve => setTimeout(resolve, MAX_BACKOFF_MILLIS));
  }

  /** Replaces the page, because every node would reject the name in its URL. The watch continues only for the connection status. */
  onInvalidName(error) {
    state.route = {page: 'notFound', namespace: state.route.namespace, params: {}, error: `The address has an invalid name: ${error.message}`};
    this.scope = {namespace: impliedNamespace()};
    changed();
  }

  onFailure(error) {
    if (this.stopped) {
      return;
    }
    if (error.denied) {
      state.authError = error;
      this.resume = null; // other permissions may reveal other services
    }
    if (error.reason === 'REVISION_IN_FUTURE') {
      this.resume = null; // the revision belongs to a log that this cluster does not have
    }
    this.failures++;
    this.unreachable = error.unreachable ? this.unreachable + 1 : 0;
    state.connection = {
      ...state.connection,
      phase: state.catalog === null ? 'connecting' : 'reconnecting',
      error: error.text ?? String(error.message),
      since: state.connection.since ?? new Date(),
      allUnreachable: canFailOver() && this.unreachable >= readableOrigins().length,
    };
    changed();
  }

  /** Waits only for the jitter until every node has been tried, and then backs off exponentially. */
  backOff(nodes) {
    const rounds = Math.floor(this.failures / nodes);
    const maxMillis = rounds === 0 ? this.jitterMillis : Math.min(500 * 2 ** rounds, MAX_BACKOFF_MILLIS);
    return new Promise(resolve => setTimeout(resolve, Math.random() * maxMillis));
  }

  path() {
    const {namespace, service} = this.scope;
    const query = new URLSearchParams({namespace, filter: 'all', 'read.consistency': 'local'});
    if (service !== undefined) {
      query.set('services', service);
    } else {
      query.set('selector', NO_INSTANCES);
    }
    if (this.resume !== null) {
      query.set('resume.cluster_id', this.resume.clusterId);
      query.set('resume.founding_id', this.resume.foundingId);
      query.set('resume.revision', this.resume.revision);
    }
    return `/v1/watch?${query}`;
  }

  async stream(origin) {
    this.abort = new AbortController();
    this.connectedAt = performance.now();
    const idle = new IdleTimeout(this.abort, IDLE_TIMEOUT_MILLIS);
    try {
      const response = await send(origin, this.path(), {signal: this.abort.signal});
      const reader = new StreamReader(this, origin);
      for await (const event of serverSentEvents(response)) {
        if (this.stopped) {
          return;
        }
        idle.reset();
        reader.onMessage(event.name, JSON.parse(event.data));
      }
    } catch (error) {
      throw idle.expired ? new ApiError(`${host(origin)} stopped responding`, {unreachable: true}) : error;
    } finally {
      idle.cancel();
      this.abort.abort();
    }
  }

  /** Throws to trigger a failover if the node is partitioned: it keeps serving its watches, but another node may have newer data. */
  failOverIfStale(node) {
    if (state.freshness?.ageMillis > MAX_AGE_MILLIS && readableOrigins().length > 1 && performance.now() - this.connectedAt > MIN_STAY_MILLIS) {
      throw new ApiError(`${node} has lost contact with the majority`);
    }
  }

  onProgress(origin, node, revision) {
    if (this.failures > 0 || ['denied', 'foreign'].includes(state.connection.phase)) {
      this.onPermissionChange(); // permission changes were not reported while the stream was down
    }
    this.failures = 0;
    this.unreachable = 0;
    state.connection = {phase: 'live', origin, node, revision, since: null, error: '', allUnreachable: false};
    changed();
  }
}

/** Returns true if failover would not help. Each node has its own operators file, so another node may accept a rejected token. */
function isPermissionError({reason}, origin) {
  return reason === 'PERMISSION_CHANGED' || reason === 'PERMISSION_DENIED' || (reason === 'UNAUTHENTICATED' && (origin === ORIGIN || token() === null));
}

/** Aborts a request that has received no data for a given time. */
class IdleTimeout {
  constructor(abort, millis) {
    this.abort = abort;
    this.millis = millis;
    this.expired = false;
    this.reset();
  }

  reset() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.expired = true;
      this.abort.abort();
    }, this.millis);
  }

  cancel() {
    clearTimeout(this.timer);
  }
}

/** Applies the messages of one watch stream to the state. */
class StreamReader {
  constructor(watch, origin) {
    this.watch = watch;
    this.origin = origin;
    this.node = '';
    this.snapshot = new Catalog();
    this.pending = [];
  }

  onMessage(name, message) {
    switch (name) {
      case 'snapshot':
        message.snapshot.instances.forEach(instance => this.snapshot.put(instance));
        return;
      case 'synced':
        state.catalog = this.snapshot;
        this.snapshot = new Catalog();
        this.onHeader(message.synced);
        this.advanceTo(message.synced.header.revision);
        return;
      case 'changes':
        this.onChanges(message.changes);
        return;
      case 'bookmark':
        this.onHeader(message.bookmark);
        this.advanceTo(message.bookmark.revision);
        this.watch.failOverIfStale(this.node);
        return;
      case 'error':
        throw toApiError(message);
      default:
    }
  }

  onHeader({header, reconnect_spread_millis: jitter}) {
    this.node = header.node_id;
    this.cluster = {clusterId: header.cluster_id, foundingId: header.founding_id};
    this.watch.jitterMillis = Math.max(jitter, 1);
    syncClock(header);
    recordAge(header);
  }

  onChanges(changes) {
    this.pending.push(...changes.events);
    if (changes.continues) {
      return;
    }
    this.pending.forEach(event => state.catalog.apply(event));
    this.pending = [];
    this.advanceTo(changes.to_revision);
  }

  advanceTo(revision) {
    this.watch.resume = {...(this.cluster ?? this.watch.resume), revision};
    this.watch.onProgress(this.origin, this.node || nodeAt(this.origin), revision);
  }
}

function nodeAt(origin) {
  return state.members?.members.find(each => originOf(each) === origin)?.node_id ?? host(origin);
}

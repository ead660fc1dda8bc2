// The state of the UI. Code that modifies it calls changed(), and the page is rendered once in the next animation frame.
import {filterOf} from './route.js';

/** Number of rows that a table shows at first, and that "Show more" adds. */
export const PAGE_ROWS = 200;

export const state = {
  route: {page: 'overview', namespace: 'default', params: {}},
  /**
   * The watch connection. `phase` is connecting, live, reconnecting, denied, or foreign if the namespace has another home.
   * `since` is the time at which it was lost.
   */
  connection: {phase: 'connecting', origin: location.origin, node: '', revision: null, since: null, error: '', allUnreachable: false},
  /** The age of its data that the connected node last reported, and when the report arrived. Null before the first report. */
  freshness: null,
  /** The last WhoAmI response. Undefined before the first request completes, and null if it failed. */
  caller: undefined,
  /** The error that the node returned if the user may not even list the members, and so must sign in. */
  authError: null,
  /** {error} while the sign-in form is open. */
  signIn: null,
  /** True while a sign-out is on its way to the other members and the identity provider. */
  signingOut: false,
  /** The watched instances. Null until the first snapshot is complete. */
  catalog: null,
  /** The rows of the events page, newest first. Null until they are loaded. */
  history: null,
  historyError: '',
  /** The last ListMembers response. */
  members: null,
  membersError: '',
  /** The polled resources by name, each as {path, value, error}. A failed request also sets the `reason` of its error. */
  resources: {},
  /** The remaining lease times of the displayed service. */
  leases: {service: '', byId: new Map(), error: ''},
  /** The last known registry time, and when it was received. Registry time pauses while there is no leader. */
  clock: {millis: 0, receivedAt: 0, running: false},
  /** The revision of the last write from this page. */
  writtenRevision: 0,
  /** A token that was just created, as {name, text, revision}. It is displayed once. `revision` is null if the outcome is unknown. */
  newToken: null,
  filter: filterOf({}),
  /** The sort order of each table, as {column, by, descending}. */
  sort: {},
  rows: PAGE_ROWS,
  dialog: null,
  toast: '',
  theme: document.documentElement.dataset.theme,
  /** True if times are shown in the time zone of the browser. The default is UTC, as in registryctl. */
  localTime: localStorage.getItem('localTime') === 'true',
  /** How far the wall clock of the connected node is ahead of the browser's. */
  wallOffsetMillis: 0,
  /** The owner of the last status override, which is the default for the next one. */
  owner: '',
};

let renderPage = () => {};
let scheduled = false;

/** Sets the function that renders the page. */
export function onChange(listener) {
  renderPage = listener;
}

/** Schedules rendering after a change of the state. */
export function changed() {
  if (!scheduled) {
    scheduled = true;
    requestAnimationFrame(() => {
      scheduled = false;
      renderPage();
    });
  }
}

/** Returns a polled resource as {path, value, error}. `value` is null until it has been loaded. */
export function resource(name) {
  return state.resources[name] ?? {path: null, value: null, error: ''};
}

/** Returns true once the first request for each of the resources has succeeded or failed. */
export function hasLoaded(...names) {
  return names.every(name => resource(name).path !== null);
}

/** Returns the current time by the wall clock of the connected node. */
export function wallNow() {
  return Date.now() + state.wallOffsetMillis;
}

/** Returns the remote clusters in failover order, each as {remote, mirrors}. */
export function remotes() {
  return resource('remotes').value?.remotes ?? [];
}

/** Returns the settings of the remote cluster that is the home of a namespace, or undefined if this cluster is. */
export function homeOf(namespace) {
  return remotes().find(({remote}) => remote.home_namespaces.includes(namespace))?.remote;
}

/** Clears the state that belongs to the previous page, and applies the filter in the URL of the current one. */
export function resetPage(keepResources) {
  Object.assign(state, {filter: filterOf(state.route.params), rows: PAGE_ROWS, signIn: null, history: null, toast: ''});
  const {namespaces, keyStore, lockNamespaces, remotes: remoteClusters} = state.resources;
  // The history depends on the filter.
  state.resources = keepResources ? {...state.resources, changeHistory: undefined} : {namespaces, keyStore, lockNamespaces, remotes: remoteClusters};
}

/** Closes the dialog and the display of a new token. */
export function closeWork() {
  Object.assign(state, {dialog: null, newToken: null});
}

/** Clears all data that was loaded with the previous token. The members are kept, because failover needs their addresses. */
export function resetCaller() {
  Object.assign(state, {caller: undefined, authError: null, signIn: null, catalog: null, history: null, resources: {}});
  Object.assign(state, {membersError: '', historyError: '', toast: '', owner: '', leases: {service: '', byId: new Map(), error: ''}});
  state.connection = {...state.connection, phase: 'connecting', error: ''};
}

/** Updates the registry time from a response header. */
export function syncClock(header) {
  state.clock = {millis: Number(header.registry_time_millis), receivedAt: performance.now(), running: header.leader_id !== ''};
}

/** Returns an estimate of the current registry time. */
export function registryNow() {
  const {millis, receivedAt, running} = state.clock;
  return running ? millis + Math.min(performance.now() - receivedAt, 15_000) : millis;
}

/** Returns true if a member still runs release 1.3.0, which takes neither changes nor sign-outs from the pages of other members. */
export function awaitsUpgrade(member) {
  return member.status?.supported_feature_level < 14;
}

/** Returns the origin of a member. A proxy may have changed the scheme of this page, so it is used only if the nodes accept both. */
export function originOf(member) {
  const modes = (state.members?.members ?? []).filter(each => each.status).map(each => each.status.tls?.mode ?? 'TLS_MODE_OFF');
  const secure = location.protocol === 'https:' ? modes.some(mode => mode !== 'TLS_MODE_OFF') : modes.every(mode => mode === 'TLS_MODE_REQUIRED');
  return `${secure ? 'https' : 'http'}://${member.http_address}`;
}

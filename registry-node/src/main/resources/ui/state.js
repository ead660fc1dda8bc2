// All that the page knows, in one place; what changes it calls changed(), and the page is drawn once in the next frame.

export const ROWS = 200;

const NO_FILTER = {services: '', trouble: false, instances: '', status: '', service: '', instance: '', reason: '', within: ''};

export const state = {
  route: {page: 'cluster', namespace: 'default'},
  /** phase: connecting, live, reconnecting or refused; since: when the data became stale; alone: no node answers. */
  live: {phase: 'connecting', base: location.origin, node: '', revision: null, since: null, why: '', ageMillis: 0, alone: false},
  /** The last answer of WhoAmI; undefined until the first, null when there is none to be had. */
  caller: undefined,
  /** The problem of a caller who may not even see the members. */
  refusal: null,
  /** {error} while somebody is at the field for a token. */
  signIn: null,
  /** What matches in the namespace that is watched; null until the first snapshot is complete. */
  catalog: null,
  /** What the nodes remember, the newest first; null until it is there. */
  past: null,
  pastError: '',
  /** The last answer of ListMembers. */
  members: null,
  membersError: '',
  /** The last answers of ListNamespaces and ListOverrides. */
  namespaces: null,
  overrides: null,
  overridesError: '',
  /** Remaining leases of the service that is looked at. */
  leases: {service: '', byId: new Map(), error: ''},
  /** Registry time as last heard, and when; it stands still while nobody leads. */
  clock: {millis: 0, at: 0, runs: false},
  filter: NO_FILTER,
  /** By what each table is sorted: {column, down}. */
  sort: {},
  rows: ROWS,
  dialog: null,
  notice: '',
  theme: document.documentElement.dataset.theme,
  owner: '',
};

let draw = () => {};
let scheduled = false;

/** Sets who draws. */
export function onChange(how) {
  draw = how;
}

/** Something in the state has changed. */
export function changed() {
  if (!scheduled) {
    scheduled = true;
    requestAnimationFrame(() => {
      scheduled = false;
      draw();
    });
  }
}

/** Forgets what is of another namespace. */
export function forgetNamespace() {
  state.catalog = null;
  state.past = null;
  state.overrides = null;
  state.leases = {service: '', byId: new Map(), error: ''};
}

/** Forgets what another caller was told, but for the members: they say whom to ask next. */
export function forgetCaller() {
  forgetNamespace();
  Object.assign(state, {caller: undefined, refusal: null, signIn: null, namespaces: null, membersError: '', overridesError: '', pastError: '', notice: ''});
  state.live = {...state.live, phase: 'connecting', why: ''};
}

/** Forgets what narrowed the lists of another page down; some of it may be in the address of this one. */
export function resetFilter(given) {
  state.filter = {...NO_FILTER, ...given};
  state.rows = ROWS;
}

/** Takes the time from the header of an answer. */
export function hearTime(header) {
  state.clock = {
    millis: Number(header.registry_time_millis),
    at: performance.now(),
    runs: header.leader_id !== '',
  };
}

/** Registry time now, as well as it is known. */
export function registryNow() {
  const {millis, at, runs} = state.clock;
  return runs ? millis + Math.min(performance.now() - at, 15_000) : millis;
}

/** Where a member's pages are. This page may have come through a proxy, so its own scheme counts only where nodes take both. */
export function baseOf(member) {
  const modes = (state.members?.members ?? []).filter(each => each.status).map(each => each.status.tls?.mode ?? 'TLS_MODE_OFF');
  const secure = location.protocol === 'https:' ? modes.some(mode => mode !== 'TLS_MODE_OFF') : modes.every(mode => mode === 'TLS_MODE_REQUIRED');
  return `${secure ? 'https' : 'http'}://${member.http_address}`;
}

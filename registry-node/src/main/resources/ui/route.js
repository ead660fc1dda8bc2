// Parses and builds the URL fragments of the UI, such as #/services/default/payments/p1 and #/services/default/payments?tab=history.

export const TOP_LEVEL_PAGES = ['overview', 'cluster', 'services', 'hosts', 'search', 'overrides', 'locks', 'sessions', 'keys', 'federation', 'events', 'history',
  'losses', 'tokens'];

/** The tabs of a service's page, with their titles. The query names the tab, because a further path segment names an instance. */
export const SERVICE_TABS = new Map([['instances', 'Instances'], ['traffic', 'Traffic'], ['dependencies', 'Dependencies'], ['history', 'History']]);

/**
 * The filters that the URL keeps, with their defaults. `from` and `until` include their offset from UTC, so that a link means the same in
 * every time zone.
 */
const FILTERS = {text: '', unhealthy: false, status: '', service: '', instance: '', reason: '', within: '', zone: '', from: '', until: '', groupBy: null};
/** The query parameters that differ from the name of their filter. */
const PARAMETERS = {text: 'q', groupBy: 'group'};

/** Stands for the instances without a zone. It cannot be the name of a zone, because it has a space. */
export const NO_ZONE = 'no zone';

/** Parses a URL fragment. The page is "notFound" if the fragment is invalid. `implied` is the namespace if the fragment names none. */
export function parseRoute(hash, implied = 'default') {
  const [path, ...query] = hash.split('?');
  const params = Object.fromEntries(new URLSearchParams(query.join('?')));
  const route = {...parsePath(path, implied), params};
  if (route.page === 'service') {
    return {...route, tab: SERVICE_TABS.has(params.tab) ? params.tab : 'instances'};
  }
  if (route.page === 'federation' && params.cluster) {
    return {...route, page: 'mirror'};
  }
  return route.page === 'hosts' && params.host ? {...route, page: 'host', host: params.host} : route;
}

function parsePath(path, implied) {
  let segments;
  try {
    segments = path.replace(/^#?\/?/, '').split('/').filter(each => each !== '').map(decodeURIComponent);
  } catch {
    return {page: 'notFound', namespace: implied};
  }
  const [page = 'overview', namespace = implied, service, instanceId, ...rest] = segments;
  if (page === 'services' && service !== undefined && rest.length === 0) {
    return {page: instanceId === undefined ? 'service' : 'instance', namespace, service, instanceId};
  }
  return {page: TOP_LEVEL_PAGES.includes(page) && service === undefined ? page : 'notFound', namespace};
}

/** Returns the URL fragment for the given path segments. */
export function to(...segments) {
  return `#/${segments.map(encodeURIComponent).join('/')}`;
}

/** Returns the URL fragment for the given query parameters and path segments. */
export function toWith(params, ...segments) {
  return `${to(...segments)}?${new URLSearchParams(params)}`;
}

/** Returns the URL fragment of a tab of a service's page. */
export function toTab({namespace, service}, tab) {
  return tab === 'instances' ? to('services', namespace, service) : toWith({tab}, 'services', namespace, service);
}

/** Returns the URL fragment of the recent events of exactly one service, or of one of its instances. */
export function toEvents({namespace, service, instance_id: id}) {
  return toWith({service: `"${service}"`, ...(id && {instance: `"${id}"`})}, 'events', namespace);
}

/** Returns the value of `state.filter` for the query parameters of a URL. */
export function filterOf(params) {
  const filter = Object.fromEntries(Object.entries(FILTERS).map(([name, unset]) => [name, params[PARAMETERS[name] ?? name] ?? unset]));
  return {...filter, unhealthy: filter.unhealthy === 'true', expanded: [], historyPages: []};
}

/** Returns the current query parameters with one filter changed. Omits the page token, which is valid only for its own filter. */
export function paramsWith(name, value) {
  const {params} = parseRoute(location.hash);
  const key = PARAMETERS[name] ?? name;
  params[key] = String(value);
  delete params.after;
  if (value === FILTERS[name]) {
    delete params[key];
  }
  return params;
}

/** Returns the current URL fragment with its query parameters replaced, except the tab. */
export function currentWith(params) {
  const {tab} = parseRoute(location.hash).params;
  const query = String(new URLSearchParams(tab ? {...params, tab} : params));
  return (location.hash.split('?')[0] || '#/') + (query === '' ? '' : `?${query}`);
}

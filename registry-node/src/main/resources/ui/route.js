// Parses and builds the URL fragments of the UI, such as #/services/default/payments/p1 and #/events/default?service=payments.

const TOP_LEVEL_PAGES = ['overview', 'cluster', 'services', 'hosts', 'search', 'overrides', 'locks', 'sessions', 'keys', 'federation', 'events', 'history', 'losses',
  'tokens'];

/** Parses a URL fragment. The page is "notFound" if the fragment is invalid. */
export function parseRoute(hash) {
  const [path, ...query] = hash.split('?');
  const params = Object.fromEntries(new URLSearchParams(query.join('?')));
  const route = {...parsePath(path), params};
  if (route.page === 'federation' && params.cluster) {
    return {...route, page: 'mirror'};
  }
  return route.page === 'hosts' && params.host ? {...route, page: 'host', host: params.host} : route;
}

function parsePath(path) {
  let segments;
  try {
    segments = path.replace(/^#?\/?/, '').split('/').filter(each => each !== '').map(decodeURIComponent);
  } catch {
    return {page: 'notFound', namespace: 'default'};
  }
  const [page = 'overview', namespace = 'default', service, instanceId, ...rest] = segments;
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

/** Returns the current URL fragment with its query parameters replaced. */
export function currentWith(params) {
  const query = String(new URLSearchParams(params));
  return (location.hash.split('?')[0] || '#/') + (query === '' ? '' : `?${query}`);
}

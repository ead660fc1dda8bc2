// The REST API client. watch.js selects the node for the reads of a page, and write.js that for the requests of a dialog.
import {authorization, token} from './token.js';

export const ORIGIN = location.origin;
/** Identifies the UI, so that nodes do not list it as a consumer. Unlike a custom header, it needs no CORS preflight. */
const ACCEPT = 'application/vnd.registry.ui, */*';

/** An error response from a node, or a network failure. */
export class ApiError extends Error {
  constructor(detail, {status = 0, reason = '', particulars = {}, unreachable = false} = {}) {
    super(detail);
    Object.assign(this, {status, reason, particulars, unreachable});
  }

  /** True if the token is missing or invalid, or the user lacks a permission. */
  get denied() {
    return this.reason === 'UNAUTHENTICATED' || this.reason === 'PERMISSION_DENIED';
  }

  /** The error message to display. */
  get text() {
    if (this.denied) {
      return `Access denied: ${this.message}`;
    }
    return this.reason ? `${this.reason}: ${this.message}` : this.message;
  }
}

/** Encodes a path segment. Browsers resolve "." and ".." even if they are percent-encoded, so a space is appended, which nodes ignore. */
function segment(name) {
  return encodeURIComponent(name === '.' || name === '..' ? `${name} ` : name);
}

export function namespacePath(namespace) {
  return `/v1/namespaces/${segment(namespace)}`;
}

export function servicePath(namespace, service) {
  return `${namespacePath(namespace)}/services/${segment(service)}`;
}

export function instancePath({namespace, service, instance_id: id}) {
  return `${servicePath(namespace, service)}/instances/${segment(id)}`;
}

/** Returns the path of the services of a mirror, or of the instances of one of them. */
export function mirrorPath(cluster, namespace, service) {
  return `/v1/clusters/${segment(cluster)}/namespaces/${segment(namespace)}/services${service ? `/${segment(service)}/instances` : ''}`;
}

/** Sends a request and returns the response. Throws ApiError unless the status is 2xx. */
export async function send(origin, path, {method = 'GET', body, signal} = {}) {
  let response;
  try {
    response = await fetch(origin + path, {
      method,
      signal,
      body: body === undefined ? undefined : JSON.stringify(body),
      headers: {accept: ACCEPT, ...authorization(origin), ...(body === undefined ? {} : {'content-type': 'application/json'})},
      cache: 'no-store',
      credentials: 'omit',
      redirect: 'error',
      referrerPolicy: 'no-referrer',
    });
  } catch {
    throw unreachable(origin);
  }
  if (!response.ok) {
    throw await readError(origin, response);
  }
  return response;
}

/** Reads a JSON resource. Repeats the request if the user signed in or out while it was in flight. */
export async function get(origin, path, timeoutMillis = 5_000) {
  const sent = token();
  const result = send(origin, path, {signal: AbortSignal.timeout(timeoutMillis)}).then(response => response.json());
  await Promise.allSettled([result]);
  return token() === sent ? result : get(origin, path, timeoutMillis);
}

/** Reads all pages of a list. The path must have a query. */
export async function getPages(origin, path) {
  const pages = [];
  do {
    pages.push(await get(origin, `${path}&page_token=${pages.at(-1)?.next_page_token ?? ''}`));
  } while (pages.at(-1).next_page_token !== '');
  return pages;
}

/** Sends a write or its dry run once, and returns the JSON response. write.js adds the retries. */
export async function write(origin, method, path, body) {
  const response = await send(origin, path, {method, body, signal: AbortSignal.timeout(15_000)});
  return response.json().catch(() => Promise.reject(unreachable(origin)));
}

function unreachable(origin) {
  return new ApiError(`${host(origin)} is unreachable`, {unreachable: true});
}

export function host(origin) {
  return origin.replace(/^https?:\/\//, '');
}

/** Converts an RFC 9457 problem object to an ApiError. */
export function toApiError(json) {
  return new ApiError(json.detail, {status: json.status, reason: json.reason, particulars: json.particulars ?? {}});
}

/** Every error of a node has a reason. Any other body comes from a proxy, even if it is JSON. */
async function readError(origin, response) {
  const problem = await response.json().catch(() => null);
  return problem?.reason ? toApiError(problem) : new ApiError(`${host(origin)} responded with status ${response.status}`, {status: response.status});
}

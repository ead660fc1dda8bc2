// Calls of the REST API. Reads go to whichever node the page follows; changes to the node that it came from, as no other takes them.
import {authorization, token} from './token.js';

export const HOME = location.origin;

/** An error as a node told it, or one of the way there. */
export class Problem extends Error {
  constructor(detail, {status = 0, reason = '', particulars = {}, unreachable = false} = {}) {
    super(detail);
    Object.assign(this, {status, reason, particulars, unreachable});
  }

  /** The node is well: the caller lacks a token or a right. */
  get refused() {
    return this.reason === 'UNAUTHENTICATED' || this.reason === 'PERMISSION_DENIED';
  }

  /** For people. */
  get text() {
    if (this.refused) {
      return `Not allowed: ${this.message}`;
    }
    const unknown = this.particulars.outcome === 'indeterminate' ? ' Nobody knows whether it was done: look before you try again.' : '';
    return (this.reason ? `${this.reason}: ${this.message}` : this.message) + unknown;
  }
}

/** A part of a path. Browsers take "." and ".." for steps along it, however they are written; with a space they are names like others. */
export function part(name) {
  return encodeURIComponent(name === '.' || name === '..' ? `${name} ` : name);
}

export function servicePath(namespace, service) {
  return `/v1/namespaces/${part(namespace)}/services/${part(service)}`;
}

export function instancePath({namespace, service, instance_id: id}) {
  return `${servicePath(namespace, service)}/instances/${part(id)}`;
}

/** Where the override of an instance, a service or a zone is. */
export function overridePath({instance, service, zone}) {
  return instance ? `${instancePath(instance)}/override`
      : service ? `${servicePath(service.namespace, service.service)}/override`
      : `/v1/namespaces/${part(zone.namespace)}/zones/${part(zone.zone)}/override`;
}

/** Opens a response that is none of an error. */
export async function open(base, path, {method = 'GET', body, signal} = {}) {
  let response;
  try {
    response = await fetch(base + path, {
      method,
      signal,
      body: body === undefined ? undefined : JSON.stringify(body),
      headers: {...authorization(base), ...(body === undefined ? {} : {'content-type': 'application/json'})},
      cache: 'no-store',
      credentials: 'omit',
      redirect: 'error',
      referrerPolicy: 'no-referrer',
    });
  } catch (failure) {
    throw new Problem(`${host(base)} cannot be reached`, {unreachable: true});
  }
  if (!response.ok) {
    throw await problem(base, response);
  }
  return response;
}

/** Reads JSON, or gives up. An answer to somebody who has signed in or out meanwhile does not count. */
export async function get(base, path, timeoutMillis = 5_000) {
  const sent = token();
  const answer = open(base, path, {signal: AbortSignal.timeout(timeoutMillis)}).then(response => response.json());
  await Promise.allSettled([answer]);
  return token() === sent ? answer : get(base, path, timeoutMillis);
}

/** Changes something, at the node that this page came from. */
export async function change(method, path, body) {
  const response = await open(HOME, path, {method, body, signal: AbortSignal.timeout(15_000)});
  return response.json();
}

export function host(base) {
  return base.replace(/^https?:\/\//, '');
}

/** The problem that an event of a stream is. */
export function problemOf(json) {
  return new Problem(json.detail, {status: json.status, reason: json.reason, particulars: json.particulars ?? {}});
}

async function problem(base, response) {
  try {
    return problemOf(await response.json());
  } catch (notJson) {
    return new Problem(`${host(base)} answers ${response.status}`, {status: response.status});
  }
}

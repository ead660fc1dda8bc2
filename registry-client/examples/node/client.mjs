#!/usr/bin/env node
// Registers an instance and watches a service through the REST API. Needs Node.js 18 and no packages.
//
// usage: client.mjs SERVICE INSTANCE_ID URI WATCHED_SERVICE
//
// docs/guides/other-languages.md describes the environment variables and explains each step.

import {randomInt, randomUUID} from 'node:crypto';
import {setTimeout as sleep} from 'node:timers/promises';

const URLS = process.env.REGISTRY_URLS || 'http://127.0.0.1:7501,http://127.0.0.1:7502,http://127.0.0.1:7503';
const TOKEN = process.env.REGISTRY_TOKEN?.replace(/\s/g, '');
const NAMESPACE = process.env.REGISTRY_NAMESPACE || 'default';
const TTL_MILLIS = process.env.REGISTRY_TTL_MILLIS || '15000';

// Short enough to try several nodes before the lease expires.
const TIMEOUT_MILLIS = 2000;
const POLL_MILLIS = 10000;
const SHUTDOWN_MILLIS = 5000;

/** An error response. `reason` is its stable name, such as LEASE_REPLACED. */
class RegistryError extends Error {
  constructor(status, problem) {
    const reason = problem?.reason ?? `HTTP ${status}`;
    super(`${reason}: ${problem?.detail ?? 'not a response of the registry'}`);
    this.reason = reason;
    this.retryable = status >= 500 || status === 429;
  }
}

/** Sends requests to one node, and fails over to the next one. Use one object for each loop. */
class Registry {
  #urls = URLS.split(',').map((url) => url.trim().replace(/\/+$/, ''));
  #current = randomInt(this.#urls.length);

  /** Retries until a node responds, a node rejects the request, or `signal` is aborted. */
  async call(method, path, {body, wait = 0, signal} = {}) {
    for (let attempt = 1; ; attempt++) {
      signal?.throwIfAborted();
      try {
        return await this.#send(method, path, body, TIMEOUT_MILLIS + wait);
      } catch (error) {
        if (error instanceof RegistryError && !error.retryable) throw error;
        console.log(`request to ${this.#urls[this.#current]} failed: ${error.cause?.message || error.message}`);
        this.#current = (this.#current + 1) % this.#urls.length;
      }
      // With jitter, so that clients do not all return at once.
      if (attempt % this.#urls.length === 0) await sleep(randomInt(500, 1000));
    }
  }

  async #send(method, path, body, timeout) {
    const response = await fetch(this.#urls[this.#current] + path, {
      method,
      headers: {'Content-Type': 'application/json', ...(TOKEN && {Authorization: `Bearer ${TOKEN}`})},
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(timeout),
    });
    if (!response.ok) throw new RegistryError(response.status, await response.json().catch(() => null));
    return response.json();
  }
}

/** Keeps one instance registered. */
class Registration {
  #registry = new Registry();
  #path;
  #instanceId;
  #uri;
  #leaseId;
  #ttlMillis;

  constructor(service, instanceId, uri) {
    this.#path = `/v1/namespaces/${encodeURIComponent(NAMESPACE)}/services/${encodeURIComponent(service)}/instances`;
    this.#instanceId = instanceId;
    this.#uri = uri;
  }

  async register(signal) {
    const body = {
      // All retries carry the same request id, so the registration takes effect only once.
      request_id: {client_id: randomUUID(), sequence: 1},
      instance: {key: {instance_id: this.#instanceId}, endpoints: [{uri: this.#uri}], lease: {ttl_millis: TTL_MILLIS}},
      // Fails with LEASE_REPLACED if another process has registered the instance in the meantime.
      previous_lease_id: this.#leaseId,
    };
    const response = await this.#registry.call('POST', this.#path, {body, signal});
    this.#leaseId = response.lease_id;
    this.#ttlMillis = Number(response.ttl_millis);
    console.log(`registered with lease ${this.#leaseId}`);
  }

  /** Renews the lease until `signal` is aborted or another process replaces the instance. */
  async keepAlive(signal) {
    for (;;) {
      await sleep(this.#ttlMillis / 3, null, {signal});
      const body = {lease_ids: [this.#leaseId]};
      const {renewals: [{status}]} = await this.#registry.call('POST', '/v1/leases:renew', {body, signal});
      if (status === 'RENEWAL_STATUS_UNKNOWN') {
        await this.register(signal);
      } else if (status === 'RENEWAL_STATUS_REPLACED') {
        throw new Error('LEASE_REPLACED: another process has registered this instance');
      }
    }
  }

  async deregister() {
    if (!this.#leaseId) return;
    // With the lease id, the request cannot remove the registration of a newer process.
    const path = `${this.#path}/${encodeURIComponent(this.#instanceId)}?lease_id=${this.#leaseId}`;
    try {
      await this.#registry.call('DELETE', path, {signal: AbortSignal.timeout(SHUTDOWN_MILLIS)});
    } catch (error) {
      if (!['INSTANCE_NOT_FOUND', 'LEASE_UNKNOWN', 'LEASE_REPLACED'].includes(error.reason)) throw error;
    }
    console.log('deregistered');
  }
}

/** Prints the healthy instances of a service after each change. They stay in memory while the registry is down. */
async function watch(service) {
  const registry = new Registry();
  const instances = new Map();
  let resume = {};
  for (;;) {
    const query = new URLSearchParams({namespace: NAMESPACE, services: service, wait: `${POLL_MILLIS}ms`, ...resume});
    try {
      const update = await registry.call('GET', `/v1/watch:poll?${query}`, {wait: POLL_MILLIS});
      if (apply(instances, update.responses)) {
        console.log(`instances of ${service}: [${[...instances.values()].map(describe).sort().join(', ')}]`);
      }
      resume = {cluster_id: update.cluster_id, founding_id: update.founding_id, after: update.revision};
    } catch (error) {
      console.log(`watch failed: ${error.message}`);
      resume = {}; // start again with a snapshot, as REVISION_IN_FUTURE requires
      await sleep(1000);
    }
  }
}

/** Applies one update: a complete snapshot, a set of changes or a bookmark. Returns false for a bookmark. */
function apply(instances, responses) {
  if (responses.some((response) => response.synced)) instances.clear();
  for (const {snapshot, changes} of responses) {
    for (const instance of snapshot?.instances ?? []) instances.set(instance.spec.key.instance_id, instance);
    for (const {kind, key, instance} of changes?.events ?? []) {
      if (kind === 'WATCH_EVENT_KIND_LEFT') instances.delete(key.instance_id);
      else instances.set(key.instance_id, instance);
    }
  }
  return responses.some((response) => response.synced || response.changes);
}

function describe({spec}) {
  return [spec.key.instance_id, ...spec.endpoints.map((endpoint) => endpoint.uri)].join(' ');
}

async function run(service, instanceId, uri, watched) {
  const shutdown = new AbortController();
  for (const name of ['SIGTERM', 'SIGINT']) process.once(name, () => shutdown.abort());
  watch(watched);
  const registration = new Registration(service, instanceId, uri);
  try {
    await registration.register(shutdown.signal);
    await registration.keepAlive(shutdown.signal);
  } catch (error) {
    if (!shutdown.signal.aborted) throw error;
  }
  await registration.deregister();
}

if (process.argv.length !== 6) {
  console.log('usage: client.mjs SERVICE INSTANCE_ID URI WATCHED_SERVICE');
  process.exit(2);
}
try {
  await run(...process.argv.slice(2));
  process.exit(0);
} catch (error) {
  console.log(`failed: ${error.message}`);
  process.exit(1);
}

'use strict';

// Learns the members of the cluster, so that a client outlives the nodes that it was given.
const {dns} = require('./builtins');
const {between} = require('./condition');

const POLL_INTERVAL_MS = 30_000; // up to twice that; long enough that ten thousand clients put little load on the cluster
const INDIRECT_POLL_INTERVAL_MS = 300_000; // behind a load balancer or replicas, where a poll rarely changes anything
const MIN_POLL_DELAY_MS = 1000; // before the first poll and after a failure, so that a node's clients do not poll at once
const MAX_POLL_DELAY_MS = 10_000;
const ACCEPT_OLDER_AFTER_MS = 300_000; // in case the cluster was rolled back
const MAX_MEMBERS = 64;

const shuffle = (items) => items.map((item) => [Math.random(), item]).sort(([a], [b]) => a - b).map(([, item]) => item);
const isSame = (some, others) => some.length === others.length && some.every((each) => others.includes(each));

/** `members` has the node ids by advertised URL. A read replica lists none. */
function decodeMembers({header, members}, protocol) {
  const serving = members.slice(0, MAX_MEMBERS).filter((each) => each.http_address);
  return {
    cluster: `${header.cluster_id}@${header.founding_id}`,
    nodeId: header.node_id,
    logIndex: BigInt(header.log_index),
    members: new Map(serving.map((each) => [new URL(`${protocol}//${each.http_address}`).origin, each.node_id])),
  };
}

/** Returns the host of a URL and its IP addresses, each with the port. */
async function resolve(url) {
  const {hostname, port, protocol} = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, '');
  const found = await new Promise((done) => dns.lookup(host, {all: true}, (error, addresses) => done(error ? [] : addresses)));
  return [host, ...found.map((each) => each.address)].map((each) => `${each} ${port || protocol}`);
}

/**
 * The URLs that a client uses. Polls the member list, from the first response of any node on.
 *
 * A client learns members only if it was given the address of one. Otherwise its URLs are those of load balancers or replicas,
 * and it stays with them.
 */
class Members {
  urls;
  #configured;
  #preferred;
  #fetch;
  #allowed;
  #logger;
  #direct = false;
  #closed = false;
  #polling = false;
  #newest;
  #newestAt = -Infinity;
  #polledAt = -Infinity;
  #due = Infinity;
  #timer;

  /** `allowed` returns true for the URLs to which the credentials may be sent. */
  constructor(configured, fetch, {allowed, logger}) {
    this.urls = this.#configured = shuffle(configured);
    this.#preferred = this.urls[0];
    this.#fetch = fetch;
    this.#allowed = allowed;
    this.#logger = logger;
  }

  /** Returns the URL after one that has failed, or else the preferred one. */
  next(failed) {
    const index = failed ? (this.urls.indexOf(failed) + 1) % this.urls.length : this.urls.indexOf(this.#preferred);
    return this.urls[Math.max(0, index)];
  }

  prefer(url) {
    this.#preferred = url;
  }

  onResponse() {
    if (!this.#timer) this.#schedule(between(MIN_POLL_DELAY_MS, MAX_POLL_DELAY_MS));
  }

  onFailure() {
    const now = performance.now();
    if (this.#timer && !this.#polling && (this.#direct || !this.#newest) && this.#due > now + MAX_POLL_DELAY_MS) {
      this.#schedule(Math.max(between(MIN_POLL_DELAY_MS, MAX_POLL_DELAY_MS), this.#polledAt + MAX_POLL_DELAY_MS - now));
    }
  }

  close() {
    this.#closed = true;
    clearTimeout(this.#timer);
  }

  /** The timer keeps neither the process alive, nor a client that was never closed. */
  #schedule(delayMs) {
    clearTimeout(this.#timer);
    if (this.#closed) return;
    const reference = new WeakRef(this);
    this.#due = performance.now() + delayMs;
    this.#timer = setTimeout(() => {
      const members = reference.deref();
      if (members) members.#poll();
    }, delayMs).unref();
  }

  async #poll() {
    this.#polling = true;
    this.#polledAt = performance.now();
    // The configured URLs that are out of use come last, in case the cluster has returned to them.
    for (const url of new Set([this.next(''), ...this.urls, ...this.#configured])) {
      const listed = await this.#request(url);
      if (!listed || this.#isOutdated(listed)) continue;
      this.#newest = listed;
      this.#newestAt = performance.now();
      if (!this.urls.includes(url)) this.urls = [...this.urls, url];
      await this.#apply(listed);
      break;
    }
    this.#polling = false;
    this.#schedule((this.#direct || !this.#newest ? POLL_INTERVAL_MS : INDIRECT_POLL_INTERVAL_MS) * between(1, 2));
  }

  async #request(url) {
    return this.#closed ? undefined : this.#fetch(url).catch(() => undefined);
  }

  /** A removed or partitioned node keeps reporting its last list. */
  #isOutdated({cluster, logIndex}) {
    return performance.now() - this.#newestAt < ACCEPT_OLDER_AFTER_MS && cluster === this.#newest.cluster && logIndex < this.#newest.logIndex;
  }

  async #apply({cluster, members}) {
    const listed = [...members.keys()];
    if (isSame(listed, this.urls)) {
      this.#direct = true;
      return;
    }
    const addresses = new Map();
    for (const url of new Set([...this.#configured, ...listed])) addresses.set(url, await resolve(url));
    const isAmong = (url, others) => others.some((other) => addresses.get(other).some((each) => addresses.get(url).includes(each)));
    const responds = async (url) => {
      const found = await this.#request(url);
      return found?.cluster === cluster && (members.get(url) ?? found.nodeId) === found.nodeId;
    };
    this.#direct ||= this.#configured.some((url) => isAmong(url, listed));
    if (!this.#direct || !listed.length) return;
    const usable = [];
    // A timeout at the address of a former member would use up the time in which a lease must be renewed.
    for (const url of this.#configured) if (isAmong(url, listed) || (await responds(url))) usable.push(url);
    // A member may advertise an address that leads elsewhere from here, or nowhere.
    for (const url of listed.filter((each) => !isAmong(each, usable) && this.#allowed(new URL(each)))) {
      if (this.urls.includes(url) || (await responds(url))) usable.push(url);
    }
    if (!usable.length || isSame(usable, this.urls)) return;
    this.urls = shuffle(usable);
    this.#logger.info(`Updated the node addresses to ${usable.sort().join(', ')}`);
  }
}

module.exports = {Members, decodeMembers};

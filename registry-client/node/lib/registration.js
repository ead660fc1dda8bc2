'use strict';

const {cluster} = require('./builtins');
const {randomUUID} = require('./builtins').crypto;
/** @type {typeof import('node:events').EventEmitter<{change: [import('..').RegistrationState]}>} */
const EventEmitter = require('./builtins').events.EventEmitter;
const {Condition, between, emitChange} = require('./condition');
const {currentCrash, onCrash} = require('./crash');
const {RegistryError, check, checkKeys, encodeSpec} = require('./model');
const {MAX_DELAY_MS, MAX_TIMEOUT_MS, MIN_TIMEOUT_MS, Retry, segment} = require('./transport');

const DRAIN_MS = 2000; // for callers to learn of the drain
const MAX_DRAIN_MS = 5000; // if the registry does not confirm it
const MAX_CLOSE_MS = 5000;
const MAX_STOPPING_DELAY_MS = 1000;
const RECLAIM_INTERVAL_MS = 5000;
const MAX_REASON_LENGTH = 255;
const WORKER_HINT = cluster.isWorker ? ' (cluster workers share an id only with serve)' : '';

/** Keeps one instance registered. One loop sends all requests, so they cannot overtake each other. */
class Registration extends EventEmitter {
  /** @type {import('..').RegistrationState} */
  state = 'registering';
  leaseId = '';
  error;
  #spec;
  #encoded;
  #servicePath;
  #path;
  #name;
  #transport;
  #logger;
  #retry;
  #changed = new Condition();
  #abandon = new AbortController();
  #clientId = randomUUID();
  #sequence = 0;
  #pending; // the Register request, which must not change between attempts
  #unconfirmed; // the updated fields; replaced, never modified
  #due = 0;
  #expiresAt = 0;
  #drainedAt = Infinity;
  #closing = false;
  #crash = ''; // its reason
  #finished;

  /**
   * Cluster workers name a lease that this registration replaces (`previous`), or that it renews as its own (`shared`). The crash
   * of a worker is that of the instance only if it `isLast`.
   */
  constructor(transport, servicePath, spec, onFinished, {previous = '', shared = '', isLast = () => !shared} = {}) {
    super();
    this.leaseId = previous || shared;
    if (shared) this.state = 'registered';
    this.#encoded = encodeSpec(spec);
    this.#spec = structuredClone(spec);
    this.#servicePath = servicePath;
    this.#path = `${servicePath}/${segment(this.#encoded.key.instance_id)}`;
    this.#name = `The registration of ${spec.service}/${this.#encoded.key.instance_id}`;
    this.#transport = transport;
    this.#logger = transport.logger;
    this.#retry = new Retry(transport, this.#name, this.#abandon.signal);
    // Two hung nodes must not use up a short TTL.
    this.#retry.minTimeoutMs = Math.min(MIN_TIMEOUT_MS, Math.max(500, this.#encoded.lease.ttl_millis / 7.5));
    this.#retry.maxDelayMs = Math.min(MAX_DELAY_MS, this.#encoded.lease.ttl_millis / 6);
    const removeReporter = onCrash((reason) => this.state === 'registered' && isLast() && this.#crashReport(reason));
    this.#finished = this.#run().finally(removeReporter).finally(onFinished);
  }

  async ready(options) {
    const done = () => this.state === 'registered' && !this.#unconfirmed;
    await this.#changed.until(() => done() || this.state === 'closed' || this.error?.transient === false, Infinity, options?.signal);
    if (done()) return;
    if (this.state === 'closed') throw new RegistryError('CANCELLED', `${this.#name} is closed`);
    if (this.error?.transient === false) throw this.error;
    await this.ready(options); // another update was made meanwhile
  }

  async update(changes, options) {
    checkKeys('changes', changes, ['status', 'weight', 'metadata']);
    this.#change(Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined)));
    await this.ready(options);
  }

  async drain() {
    if (!this.#crash) this.#change({status: 'DRAINING'});
    const waiting = () => this.state === 'registered' && !this.#crash;
    while (waiting() && performance.now() < this.#drainedAt && this.#drainedAt < Infinity) {
      const deadline = this.#drainedAt;
      await this.#changed.until(() => !waiting() || this.#drainedAt !== deadline, deadline - performance.now());
    }
  }

  async close() {
    this.#crash ||= currentCrash();
    await this.drain();
    this.#closing = true;
    this.#changed.notify();
    const timer = setTimeout(() => {
      this.#abandon.abort();
      this.#changed.notify();
    }, MAX_CLOSE_MS);
    await this.#finished;
    clearTimeout(timer);
    if (this.state === 'registered') this.#warnNotRemoved();
    this.#transition('closed');
  }

  async closeAsCrashed(reason) {
    check(typeof reason === 'string' && reason, 'reason', reason, "a text such as 'the disk is full'");
    this.#crash ||= reason;
    await this.close();
  }

  /** Stops the renewals, and leaves the instance registered. */
  release() {
    this.#closing = true;
    this.#abandon.abort();
    this.#changed.notify();
  }

  #change(changes) {
    this.#encoded = encodeSpec({...this.#spec, ...changes});
    Object.assign(this.#spec, structuredClone(changes));
    const fields = {...this.#encoded, metadata: {entries: this.#encoded.metadata}};
    for (const name of Object.keys(changes)) this.#unconfirmed = {...this.#unconfirmed, [name]: fields[name]};
    this.#limitDrain(MAX_DRAIN_MS);
  }

  #limitDrain(ms) {
    this.#drainedAt = this.#spec.status === 'DRAINING' ? Math.min(this.#drainedAt, performance.now() + ms) : Infinity;
    this.#changed.notify();
  }

  async #run() {
    while (this.state !== 'rejected' && !this.#abandon.signal.aborted) {
      const registered = this.state === 'registered';
      const hasUpdate = () => registered && this.#unconfirmed && performance.now() < this.#due;
      await this.#changed.until(() => this.#closing || hasUpdate(), this.#due - performance.now());
      if (this.#abandon.signal.aborted || (this.#closing && !registered)) return;
      try {
        if (this.#closing) await this.#deregister();
        else if (hasUpdate()) await this.#sendUpdate();
        else if (registered) await this.#renew();
        else await this.#register();
        this.#succeeded();
      } catch (error) {
        await this.#failed(error);
      }
    }
  }

  #succeeded() {
    this.error = undefined;
    this.#retry.succeeded();
  }

  async #failed(error) {
    if (!error.transient) this.#pending = undefined; // the registry would return the same result for the same request id
    if (error.reason === 'LEASE_REPLACED' || error.reason === 'INSTANCE_EXISTS') {
      this.#succeeded();
      if (this.state !== 'replaced') this.#logger.warn(`${this.#name} was replaced by another process; waiting until its id is vacant${WORKER_HINT}`);
      this.#due = performance.now() + RECLAIM_INTERVAL_MS * between(0.8, 1.2);
      this.#transition('replaced');
    } else if (error.reason === 'LEASE_UNKNOWN' || error.reason === 'INSTANCE_NOT_FOUND') {
      this.#succeeded();
      this.#due = 0;
      this.#transition('registering');
    } else if (['INVALID_FIELD', 'REQUEST_ENTITY_TOO_LARGE'].includes(error.reason) && this.state !== 'registered') {
      this.#logger.warn(`${this.#name} was rejected: ${error.message}`);
      this.error = error;
      this.#transition('rejected');
    } else {
      this.error = error;
      this.#changed.notify();
      const closing = this.#closing;
      const delayMs = this.#retry.failed(error, this.#maxRequestedDelayMs());
      await this.#changed.until(() => this.#closing !== closing || this.#abandon.signal.aborted, delayMs);
    }
  }

  /** Limits the delay that a node asks for, so that a renewal, a drain or a deregistration is retried in time. */
  #maxRequestedDelayMs() {
    const now = performance.now();
    const stopping = this.#closing || (now < this.#drainedAt && this.#drainedAt < Infinity);
    const limit = stopping ? MAX_STOPPING_DELAY_MS : MAX_DELAY_MS;
    return now < this.#expiresAt ? Math.min(limit, (this.#expiresAt - now) / 3) : limit;
  }

  async #register() {
    if (!this.#pending) {
      const previous = this.leaseId ? {previous_lease_id: this.leaseId} : {};
      const condition = this.state === 'replaced' ? await this.#reclaimCondition() : previous;
      this.#pending = {request_id: this.#requestId(), instance: this.#encoded, ...condition};
    }
    const sent = performance.now();
    this.leaseId = await this.#retry.request('POST', this.#servicePath, this.#pending, (response) => response.lease_id);
    this.#pending = undefined;
    this.#retry.maxTimeoutMs = Math.min(MAX_TIMEOUT_MS, Math.max(5000, this.#encoded.lease.ttl_millis / 2));
    this.#scheduleRenewal(sent);
    this.#transition('registered');
  }

  /** Returns a precondition with which a registration cannot replace a live holder of the id. */
  async #reclaimCondition() {
    try {
      const {instance: holder} = await this.#retry.request('GET', this.#path);
      if (holder?.status === 'EFFECTIVE_STATUS_LAPSED' && !holder.healthy) return {previous_lease_id: holder.lease_id};
    } catch (error) {
      if (error.reason === 'INSTANCE_NOT_FOUND' || error.reason === 'PERMISSION_DENIED') return {if_absent: true};
      throw error;
    }
    throw new RegistryError('INSTANCE_EXISTS', 'the id is in use', 409);
  }

  async #renew() {
    const sent = performance.now();
    const decode = (response) => response.renewals[0].status.replace('RENEWAL_STATUS_', '');
    const status = await this.#retry.request('POST', '/v1/leases:renew', {lease_ids: [this.leaseId]}, decode);
    if (status === 'UNKNOWN' || status === 'REPLACED') throw new RegistryError(`LEASE_${status}`, 'the lease was not renewed', 400);
    if (status === 'DENIED') throw new RegistryError('PERMISSION_DENIED', 'the caller lacks the register permission', 403);
    this.#scheduleRenewal(sent);
  }

  #scheduleRenewal(sent) {
    this.#expiresAt = sent + this.#encoded.lease.ttl_millis;
    const delay = sent + (this.#encoded.lease.ttl_millis / 3) * between(0.8, 1) - performance.now();
    this.#due = performance.now() + renewalDelay(delay, Date.now());
  }

  async #sendUpdate() {
    const changes = this.#unconfirmed;
    await this.#retry.request('PATCH', this.#path, {request_id: this.#requestId(), lease_id: this.leaseId, ...changes});
    if (this.#unconfirmed !== changes) return;
    this.#unconfirmed = undefined;
    this.#limitDrain(DRAIN_MS);
  }

  async #deregister() {
    const crash = this.#crash;
    const {path, crashQuery} = this.#deregistration(crash);
    const response = await this.#retry.request('DELETE', crash ? path + crashQuery : path).catch((error) => {
      if (!crash || error.reason !== 'INVALID_FIELD') throw error;
      return this.#retry.request('DELETE', path); // a node of release 1.3 rejects the parameters
    });
    if (crash && !response.reason_recorded) this.#warnNotRecorded();
    this.#transition('closed');
  }

  #deregistration(crash) {
    const crashQuery = `&${new URLSearchParams({crashed: 'true', reason: crash.slice(0, MAX_REASON_LENGTH)})}`;
    return {path: `${this.#path}?lease_id=${this.leaseId}`, crashQuery};
  }

  #crashReport(reason) {
    const done = ({removed, recorded}) => (removed ? recorded || this.#warnNotRecorded() : this.#warnNotRemoved());
    return {request: {...this.#transport.describe(), ...this.#deregistration(this.#crash || reason)}, done};
  }

  #warnNotRemoved() {
    this.#logger.warn(`${this.#name} was not removed, and will expire: ${this.error?.message ?? 'no response'}`);
  }

  #warnNotRecorded() {
    this.#logger.warn(`${this.#name} has crashed, but a cluster before release 2.0 records a planned stop`);
  }

  #requestId() {
    // lowest_unanswered makes the registry reject earlier requests that arrive late.
    const sequence = ++this.#sequence;
    return {client_id: this.#clientId, sequence, lowest_unanswered: sequence};
  }

  #transition(state) {
    if (this.state === state) return;
    this.state = state;
    this.#changed.notify();
    emitChange(this, state, this.#logger);
  }
}

/**
 * Shortens a delay so that it ends on a half second of the wall clock, where the renewals of all clients share a log entry.
 * @param {number} delayMs
 * @param {number} wallMs
 * @returns {number}
 */
function renewalDelay(delayMs, wallMs) {
  if (delayMs > 2000) return delayMs - ((wallMs + delayMs) % 500);
  // The minimum leaves a turn for an update, even if renewals take longer than their interval.
  return Math.max(delayMs, 50);
}

module.exports = {Registration, renewalDelay};

'use strict';

/** @type {typeof import('node:events').EventEmitter<{change: [import('..').Instance[]]}>} */
const EventEmitter = require('./builtins').events.EventEmitter;
const {Balancer, trafficRule} = require('./balancer');
const {Condition, between, emitChange} = require('./condition');
const {RegistryError, check} = require('./model');
const {Attempt, Cancellations, hadStream, isConnectFailure, isUnreachable} = require('./outcome');
const {MIN_TIMEOUT_MS, Retry, decodeError} = require('./transport');
const {Upload} = require('./upload');
const {readEvents} = require('./watch');

const MAX_SILENCE_MS = 15_000; // nodes send a message at least every five seconds
const MAX_AGE_MS = 10_000; // a node whose data is older may be partitioned
const MAX_FIRST_WAIT_MS = 10_000;
const MAX_TURN_POLL_MS = 500; // random polls share the turns fairly, and spread the reconnects
const MAX_ATTEMPTS = 3;

/** A live copy of the instances of one service. */
class View extends EventEmitter {
  error;
  #service;
  #transport;
  #logger;
  #outage;
  #retry;
  #balancer;
  #cancellations = new Cancellations();
  #replica;
  #changed = new Condition();
  #closer = new AbortController();
  #synced = false;
  #freshUntil = 0;
  #reconnectSpreadMs = 200;

  constructor(transport, service, path, replica, zone, onFinished) {
    super();
    this.#replica = replica;
    this.#service = service;
    this.#transport = transport;
    this.#logger = transport.logger;
    this.#outage = transport.outage;
    this.#retry = new Retry(transport, `The view of ${service}`, this.#closer.signal);
    this.#balancer = new Balancer(zone);
    this.#run(path).finally(onFinished);
  }

  get instances() {
    return trafficRule(this.#balancer.instances);
  }

  /** Reads the clock, because the timeout of a watch is late if the process was paused or the event loop was blocked. */
  get stale() {
    return performance.now() >= this.#freshUntil;
  }

  ready(options) {
    return this.#awaitSnapshot(Infinity, options?.signal);
  }

  /** @param {readonly string[]} exclude */
  choose(exclude = []) {
    check(Array.isArray(exclude), 'exclude', exclude, 'an array of instance ids');
    const choice = this.#balancer.choose(exclude);
    if (choice) return choice;
    const statuses = [...new Set(this.#balancer.instances.map((each) => each.status))];
    const none = this.#replica.passingOnly ? 'none is passing' : 'none is registered or matches';
    const hint = this.#replica.elsewhere && `; a service of that name exists in another namespace: ${this.#replica.elsewhere}`;
    const why = statuses.length ? `known statuses: ${statuses}, ${exclude.length} excluded` : none + hint;
    const cause = this.#synced ? why : (this.error?.message ?? 'the registry has not responded yet');
    throw new RegistryError('NO_INSTANCE', `no instance of ${this.#service} can be called: ${cause}`);
  }

  async call(request, options) {
    check(typeof request === 'function', 'request', request, 'a function');
    const {signal, repeat = true} = options ?? {};
    check(typeof repeat === 'boolean', 'repeat', repeat, 'true or false');
    return this.#call(request, {mayRepeat: (error) => repeat && !hadStream(error), mayRedirect: true}, signal);
  }

  async fetch(path, init) {
    check(typeof path === 'string' && path.startsWith('/'), 'path', path, 'a string that starts with /');
    const redirect = init?.redirect ?? 'manual';
    const upload = Upload.of(init?.body);
    const request = ({uri}) => {
      const url = uri.replace(/^tcp:/, 'http:').replace(/\/$/, '') + path;
      return fetch(url, {...init, redirect, ...(upload && {body: upload.open(), duplex: 'half'})});
    };
    // After a redirect, a refused connection does not prove that nothing was sent.
    const mayRedirect = redirect === 'follow';
    return this.#call(request, {mayRepeat: () => !mayRedirect && (upload?.replayable ?? true), mayRedirect}, init?.signal, upload);
  }

  close() {
    this.#freshUntil = 0;
    this.#closer.abort();
    this.#changed.notify();
  }

  get #closed() {
    return this.#closer.signal.aborted;
  }

  async #call(request, {mayRepeat, mayRedirect}, signal, upload) {
    if (!this.#synced) await this.#awaitSnapshot(MAX_FIRST_WAIT_MS, signal);
    /** @type {string[]} */
    const tried = [];
    for (let choice = this.choose(); ; ) {
      signal?.throwIfAborted();
      const attempt = new Attempt(choice, signal, this.#cancellations);
      try {
        const result = await request(choice.instance);
        attempt.returned(result);
        return result;
      } catch (error) {
        if (mayRedirect && isConnectFailure(error) && !(await isUnreachable(choice.instance, error, signal))) throw error;
        if (!upload?.broken) attempt.threw(error);
        tried.push(choice.instance.id);
        const other = tried.length < MAX_ATTEMPTS && isConnectFailure(error) && mayRepeat(error) && this.#balancer.choose(tried);
        if (!other) throw error;
        choice = other;
      }
    }
  }

  async #awaitSnapshot(timeoutMs, signal) {
    await this.#changed.until(() => this.#synced || this.#closed || this.error?.transient === false, timeoutMs, signal);
    if (this.#synced) return;
    throw this.error ?? new RegistryError(this.#closed ? 'CANCELLED' : 'UNREACHABLE', `the view of ${this.#service} has no snapshot`);
  }

  async #run(path) {
    while (!this.#closed) {
      const {position} = this.#replica;
      // A resumed watch cannot go back in time. For a first snapshot, stale data is better than none.
      const local = position || (!this.#synced && this.#retry.failures >= 2);
      const headers = position ? {'last-event-id': position} : {};
      const follow = this.#follow.bind(this, this.#transport.reportedService);
      try {
        await this.#retry.attempt('GET', local ? `${path}&read.consistency=local` : path, headers, undefined, follow);
      } catch (error) {
        if (this.#closed) return;
        const spread = this.#freshUntil ? between(0, this.#reconnectSpreadMs) : 0;
        if (error.reason === 'REVISION_IN_FUTURE') this.#replica.position = '';
        this.#freshUntil = 0;
        this.error = error;
        this.#changed.notify();
        if (error.reason === 'INVALID_FIELD') return this.#logger.warn(`The view of ${this.#service} was rejected: ${error.message}`);
        await this.#changed.until(() => this.#closed, spread + this.#retry.failed(error));
        // A view without a snapshot needs no turn, because callers may be waiting for it.
        while (this.#retry.allNodesFailed && this.#synced && !this.#closed && !this.#outage.takeTurn()) {
          await this.#changed.until(() => this.#closed, between(0, MAX_TURN_POLL_MS));
        }
      }
    }
  }

  async #follow(reportedService, response, restartTimeout) {
    const opened = performance.now();
    const onData = () => restartTimeout(Math.max(MAX_SILENCE_MS, this.#retry.timeoutMs));
    onData();
    this.#replica.parts = [];
    for await (const {event: kind, id, data} of readEvents(response, onData)) {
      if (this.#closed) return;
      if (kind === 'error') throw decodeError(200, data);
      if (!['snapshot', 'synced', 'changes', 'bookmark', 'resync'].includes(kind)) continue;
      const message = JSON.parse(data)[kind];
      this.#reconnectSpreadMs = message.reconnect_spread_millis || this.#reconnectSpreadMs;
      if (!this.#replica.apply(kind, message, id)) continue;
      this.#outage.end(); // even if the data is stale
      this.#synced = true;
      this.#freshUntil = Number(message.header?.age_millis) > MAX_AGE_MS ? 0 : performance.now() + MAX_SILENCE_MS;
      if (this.#replica.expire() || kind !== 'bookmark') this.#publish();
      if (!this.stale) {
        this.error = undefined;
        this.#retry.timeoutMs = MIN_TIMEOUT_MS;
        this.#retry.succeeded();
        if (reportedService !== this.#transport.reportedService) return; // resumes at once, under the new name
      } else if (performance.now() - opened >= MAX_AGE_MS) {
        throw new RegistryError('NO_QUORUM', `node ${message.header?.node_id} has no quorum, so its data may be stale`);
      }
    }
    throw new Error('the watch was closed');
  }

  #publish() {
    this.#balancer.replace(this.#replica.sorted());
    this.#changed.notify();
    if (this.listenerCount('change')) emitChange(this, this.instances, this.#logger);
  }
}

module.exports = {View};

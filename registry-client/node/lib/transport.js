'use strict';

// HTTP requests to the nodes, and the policy for retrying them. Unlike fetch, node:https can trust a CA for one client only.
const {AddressOrder, Route} = require('./addresses');
const {http, https} = require('./builtins');
const {between} = require('./condition');
const {tlsSource, tokenSource} = require('./credentials');
const {Members, decodeMembers} = require('./members');
const {RegistryError} = require('./model');

const MIN_TIMEOUT_MS = 2000; // short enough to try several nodes within a TTL
const MAX_TIMEOUT_MS = 30_000;
const MAX_BACKOFF_MS = 4000;
const MAX_DELAY_MS = 30_000; // even if a node asks for more
const MIN_OUTAGE_FAILURES = 3; // a single URL may be a load balancer with several nodes
const WARN_AFTER_MS = 5000; // longer than a leader election
const WARN_INTERVAL_MS = 60_000;
const MAX_IDLE_CONNECTIONS = 4;
const MAX_MESSAGE_LENGTH = 256 << 20; // enough for a lookup of 100,000 instances
const NOT_HTTP = 'no HTTP/1.1 response (expected: the HTTP port of a node, not its gRPC port)';

// "." and ".." would be relative paths. Nodes ignore the appended space.
const segment = (name) => encodeURIComponent(/^\.\.?$/.test(name) ? `${name} ` : name);

function decodeError(status, text) {
  try {
    const problem = JSON.parse(text);
    if (problem.reason) return new RegistryError(problem.reason, problem.detail, problem.status, Number(problem.particulars?.retry_after_millis) || 0);
  } catch {
    // For example, the error page of a proxy.
  }
  return new Error(`HTTP ${status}, not a response of the registry`);
}

function append(text, chunk) {
  if (text.length > MAX_MESSAGE_LENGTH) throw new Error('the response is too large');
  return text + chunk;
}

async function readText(response) {
  let text = '';
  for await (const chunk of response) text = append(text, chunk);
  return text;
}

/** The backoff that the views of a client share while every node fails. */
class Outage {
  #backoffMs = 0;
  #nextTurn = 0;

  begin() {
    this.#backoffMs ||= 500;
  }

  end() {
    this.#backoffMs = this.#nextTurn = 0;
  }

  /** Returns true if the caller may try the nodes. Turns are timed, so a hung attempt blocks no other view. */
  takeTurn() {
    if (performance.now() < this.#nextTurn) return false;
    this.#nextTurn = performance.now() + this.#backoffMs * between(1, 1.5);
    this.#backoffMs = Math.min(2 * this.#backoffMs, MAX_BACKOFF_MS);
    return true;
  }
}

/** The nodes, credentials and connections of one client. */
class Transport {
  outage = new Outage();
  #orders = new Map();
  #token;
  #tls;
  #plainAgent = new http.Agent({keepAlive: true, maxFreeSockets: MAX_IDLE_CONNECTIONS});
  #tlsAgent = new https.Agent({keepAlive: true, maxFreeSockets: MAX_IDLE_CONNECTIONS});

  constructor(nodes, options) {
    this.members = new Members(nodes, (node) => this.#listMembers(node), options);
    this.logger = options.logger;
    this.reportedService = options.reportedService;
    this.#token = tokenSource(options);
    this.#tls = tlsSource(options);
  }

  orderOf(node) {
    if (!this.#orders.has(node)) this.#orders.set(node, new AddressOrder());
    return this.#orders.get(node);
  }

  /** Returns a response with the status 200. */
  async send(url, {method, headers, signal, route}, body) {
    Object.assign(headers, this.#headers());
    if (body) headers['content-type'] = 'application/json';
    const response = await new Promise((resolve, reject) => {
      const request = url.startsWith('https:')
        ? https.request(url, {method, headers, lookup: route.lookup, agent: this.#tlsAgent, ...this.#tls()}, resolve)
        : http.request(url, {method, headers, lookup: route.lookup, agent: this.#plainAgent}, resolve);
      signal.addEventListener('abort', () => request.destroy());
      request.once('socket', (socket) => route.onSocket(socket));
      request.on('error', reject).end(body && JSON.stringify(body));
    });
    response.setEncoding('utf8');
    if (response.statusCode !== 200) throw decodeError(response.statusCode, await readText(response));
    return response;
  }

  /** Returns what another thread needs to send a request. */
  describe() {
    return {urls: [...new Set([this.members.next(''), ...this.members.urls])], options: {headers: this.#headers(), ...this.#tls()}};
  }

  closeIdle() {
    for (const {freeSockets} of [this.#plainAgent, this.#tlsAgent]) {
      for (const socket of Object.values(freeSockets).flat()) socket?.destroy();
    }
  }

  close() {
    this.members.close();
    this.#plainAgent.destroy();
    this.#tlsAgent.destroy();
  }

  #headers() {
    const token = this.#token();
    return {...(token && {authorization: `Bearer ${token}`}), ...(this.reportedService && {'registry-reported-service': this.reportedService})};
  }

  #listMembers(node) {
    const retry = new Retry(this, 'The poll of the members', undefined, node);
    return retry.request('GET', '/v1/members?without_status=true', undefined, (json) => decodeMembers(json, new URL(node).protocol));
  }
}

/** Chooses the node, timeout and delay for the attempts of one task, and logs lasting failures. */
class Retry {
  failures = 0;
  allNodesFailed = false; // as of the last failure
  timeoutMs = MIN_TIMEOUT_MS;
  minTimeoutMs = MIN_TIMEOUT_MS;
  maxTimeoutMs = MAX_TIMEOUT_MS;
  maxDelayMs = MAX_DELAY_MS;
  #transport;
  #task;
  #signal;
  #onlyNode;
  #node = ''; // of the latest attempt
  #route;
  #failingSince = 0;
  #warnedAt = -Infinity;

  constructor(transport, task, signal, onlyNode = '') {
    this.#onlyNode = onlyNode;
    this.#transport = transport;
    this.#task = task;
    this.#signal = signal;
  }

  /** Sends a request to the next node. `read` gets the response, and a function that restarts the timeout. Throws a RegistryError. */
  async attempt(method, path, headers, body, read) {
    this.#node = this.#onlyNode || this.#transport.members.next(this.failures ? this.#node : '');
    this.timeoutMs = Math.min(this.timeoutMs, this.maxTimeoutMs);
    const route = new Route(this.#transport.orderOf(this.#node));
    this.#route = route;
    const controller = new AbortController();
    const abort = () => controller.abort();
    let timer;
    const restartTimeout = (ms) => {
      clearTimeout(timer);
      timer = setTimeout(abort, ms);
    };
    restartTimeout(this.timeoutMs);
    this.#signal?.addEventListener('abort', abort);
    try {
      const response = await this.#transport.send(this.#node + path, {method, headers, signal: controller.signal, route}, body);
      return await read(response, restartTimeout);
    } catch (error) {
      if (error instanceof RegistryError) throw error;
      if (controller.signal.aborted) this.timeoutMs *= 2;
      const message = error.code === 'HPE_INVALID_CONSTANT' ? NOT_HTTP : error.message || error.code;
      const cause = controller.signal.aborted ? 'timed out' : message;
      throw new RegistryError('UNREACHABLE', `${this.#node}: ${cause}`);
    } finally {
      clearTimeout(timer);
      this.#signal?.removeEventListener('abort', abort);
    }
  }

  /** Makes one attempt, which also fails if `decode` throws. */
  async request(method, path, body, decode = (json) => json) {
    const start = performance.now();
    const result = await this.attempt(method, path, {}, body, async (response) => {
      const json = JSON.parse(await readText(response));
      if (!json.header) throw new Error('not a response of the registry');
      return decode(json);
    });
    this.timeoutMs = Math.max(this.minTimeoutMs, 2 * (performance.now() - start));
    return result;
  }

  succeeded() {
    this.#transport.outage.end();
    this.#transport.members.onResponse();
    if (this.failures) this.#transport.members.prefer(this.#node);
    if (this.#warnedAt > -Infinity) this.#transport.logger.info(`${this.#task} has recovered`);
    this.failures = 0;
    this.#warnedAt = -Infinity;
  }

  /** Returns the delay before the next attempt, which is short until every node has been tried. */
  failed(error, maxRequestedMs = MAX_DELAY_MS) {
    const {members, logger} = this.#transport;
    const nodes = members.urls;
    const now = performance.now();
    if (this.failures++ === 0) this.#failingSince = now;
    const lasting = !error.transient || now - this.#failingSince >= WARN_AFTER_MS;
    if (lasting && now - this.#warnedAt >= WARN_INTERVAL_MS) {
      logger.warn(`${this.#task} is failing, and is being retried: ${error.message}`);
      this.#warnedAt = now;
    }
    const nodeFailed = error.transient && error.status !== 429;
    if (nodeFailed) members.onFailure();
    if (nodeFailed) this.#route?.failed();
    this.allNodesFailed = nodeFailed && this.failures % nodes.length === 0 && this.failures >= MIN_OUTAGE_FAILURES;
    if (this.allNodesFailed) this.#transport.outage.begin();
    // A single URL may be a load balancer, behind which only a new connection reaches another node.
    if (nodeFailed && nodes.length === 1) this.#transport.closeIdle();
    if (nodeFailed && this.failures % nodes.length) return between(0, 100);
    const backoff = Math.max(Math.min(125 * 2 ** Math.floor(this.failures / nodes.length), MAX_BACKOFF_MS), Math.min(error.retryAfterMs, maxRequestedMs));
    return Math.min(backoff, this.maxDelayMs) * between(1, 1.5);
  }
}

module.exports = {MAX_DELAY_MS, MAX_TIMEOUT_MS, MIN_TIMEOUT_MS, Retry, Transport, append, decodeError, segment};

'use strict';

// Decides what the result of a call says about its instance, and whether the call may be repeated.
const {diagnostics, events, net} = require('./builtins');
const {expectsBody, observeBody} = require('./download');

const MAX_CAUSES = 8; // ends the search in a cyclic chain
const MIN_CANCELLED_MS = 100;
const CONFIRM_TIMEOUT_MS = 1000;

// Errors of the caller's machine, such as EMFILE or the ENOENT of an upload, are absent.
const NETWORK_CODES = [
  /^E(CONN[A-Z]+|PIPE|TIMEDOUT|(HOST|NET)(UNREACH|DOWN)|NOTFOUND|PROTO)$|^EAI_|^HPE_/,
  /^UND_ERR_(SOCKET|[A-Z]+_TIMEOUT|HEADERS_OVERFLOW|RES_)|^ERR_HTTP2_((STREAM_|SESSION_)?ERROR|GOAWAY)/,
  /^ERR_SSL_|CERT|^UNABLE_TO_VERIFY/,
];

/** The errors of requests whose body may have been consumed. */
const consumed = new WeakSet();
/** The origin of the request behind each error of undici. A connect timeout has no address, and includes the TLS handshake. */
const origins = new WeakMap();

// Only node:http and undici know the request behind an error. Nearly every HTTP client is built on one of them.
diagnostics.subscribe('http.client.request.error', (/** @type {any} */ {request, error}) => {
  const piped = request.listenerCount('unpipe') > 0;
  if (piped || !request.writableEnded || request.chunkedEncoding || isMultipart(request.getHeader('content-type'))) consumed.add(Object(error));
});
diagnostics.subscribe('undici:request:error', (/** @type {any} */ {request, error}) => {
  origins.set(Object(error), String(request.origin));
  // fetch turns every body into a stream. If it has a declared length, undici refuses to send fewer bytes.
  const streamed = request.body && !Buffer.isBuffer(request.body) && request.contentLength === null;
  if (streamed || isMultipart(request.contentType)) consumed.add(Object(error));
});

const isMultipart = (contentType) => /^multipart\//i.test(contentType);
const isStream = (body) => typeof body?.pipe === 'function' || Boolean(body?.[Symbol.asyncIterator]);

function causes(error, depth = 0) {
  if (!error || depth > MAX_CAUSES) return [];
  const nested = error instanceof AggregateError ? error.errors : [error.cause];
  return [error, ...nested.flatMap((cause) => causes(cause, depth + 1))];
}

/** Returns true if no connection was made. */
function isConnectFailure(error, depth = 0) {
  if (!error || depth > MAX_CAUSES) return false;
  if (['connect', 'getaddrinfo'].includes(error.syscall) || error.code === 'UND_ERR_CONNECT_TIMEOUT') return true;
  const nested = error instanceof AggregateError && error.errors.length ? error.errors : [error.cause];
  return nested.every((cause) => isConnectFailure(cause, depth + 1));
}

/**
 * Returns true if a connect failure concerns the instance, and not another address such as the target of a redirect. Unless
 * the error names an endpoint of the instance, this takes a test connection.
 */
async function isUnreachable(instance, error, signal) {
  const failed = causes(error).flatMap((cause) => [{host: cause.address, port: cause.port}, addressOf(origins.get(cause))]);
  const isNamed = (address) => address && failed.some((each) => each?.host === address.host && each?.port === address.port);
  if (instance.endpoints.map(({uri}) => addressOf(uri)).some(isNamed)) return true;
  const address = addressOf(instance.uri);
  if (!address) return false;
  const socket = net.connect({...address, timeout: CONFIRM_TIMEOUT_MS});
  socket.on('timeout', () => socket.destroy(new Error('timed out')));
  const unreachable = await events.once(socket, 'connect', {signal: signal ?? undefined}).then(() => false, () => true);
  socket.destroy();
  return unreachable;
}

function addressOf(uri) {
  if (!URL.canParse(uri)) return undefined;
  const {hostname, port, protocol} = new URL(uri);
  return {host: hostname.replace(/^\[|]$/g, ''), port: Number(port || (['https:', 'wss:'].includes(protocol) ? 443 : 80))};
}

/** Returns true if the failed request had a stream or a multipart body. axios names the body in `config`. */
const hadStream = (error) => causes(error).some((cause) => consumed.has(cause) || isStream(cause.config?.data));

function isUnavailable(outcome) {
  const response = outcome?.response ?? outcome;
  return [502, 503, 504].includes(response?.status ?? response?.statusCode);
}

/** Decides which cancellations of one view count as deadlines, which look the same if a timer aborts a controller. */
class Cancellations {
  #lastCounted = -Infinity;

  /** Ignores an early cancellation, and counts a burst once, because one event may cancel the calls to all instances. */
  count(started) {
    const now = performance.now();
    if (now - Math.max(started, this.#lastCounted) < MIN_CANCELLED_MS) return false;
    this.#lastCounted = now;
    return true;
  }
}

/** One attempt of a call, which reports its outcome to the choice. */
class Attempt {
  #choice;
  #signal;
  #cancellations;
  #started = performance.now();
  #inFlight = false;

  constructor(choice, signal, cancellations) {
    this.#choice = choice;
    this.#signal = signal;
    this.#cancellations = cancellations;
    // A deadline that had already passed ends the call before the event loop turns.
    setImmediate(() => (this.#inFlight = true));
  }

  returned(result) {
    if (isUnavailable(result)) this.#choice.failed();
    else if (expectsBody(result)) observeBody(result, (error) => (error ? this.threw(error) : this.#choice.succeeded()));
    else this.#choice.succeeded();
  }

  /** Reports nothing for an error of the caller, or an unknown one. */
  threw(error) {
    const chain = causes(error);
    const network = chain.some(({code}) => NETWORK_CODES.some((pattern) => pattern.test(code)));
    if (network || isUnavailable(error)) this.#choice.failed();
    else if (error?.response?.status ?? error?.response?.statusCode) this.#choice.succeeded();
    else if (this.#inFlight && this.#missedDeadline(chain)) this.#choice.failed();
  }

  #missedDeadline(chain) {
    const signals = [this.#signal, ...chain.map((cause) => cause.config?.signal)].filter((signal) => signal?.aborted);
    const reasons = [...chain, ...signals.flatMap((signal) => causes(signal.reason))];
    if (reasons.some((each) => /timed? ?out|deadline/i.test(`${each.name} ${each.code} ${typeof each === 'string' ? each : each.message}`))) return true;
    const cancelled = signals.length > 0 || chain.some(({name}) => /^(Abort|Cancel(l?ed)?)Error$/.test(name));
    return cancelled && this.#cancellations.count(this.#started);
  }
}

module.exports = {Attempt, Cancellations, hadStream, isConnectFailure, isUnreachable};

// Sends a write with a request id, and repeats it if its response is lost, on another member if possible. The cluster applies it once, and
// returns the first result again.
import {ApiError, ORIGIN, write} from './api.js';
import {isEnforced} from './permissions.js';
import {awaitsUpgrade, originOf, state} from './state.js';
import {token, userId} from './token.js';
import {readableOrigins} from './watch.js';

/** The pauses before the retries that need no decision of the user. */
const RETRY_MILLIS = [250, 1_000];
/** How long the cluster keeps a result by default. A later retry is a new request, which its own first attempt may cause to be rejected. */
const RESULT_MILLIS = 600_000;

/** How long a node that failed a request of a dialog stays the last choice. */
const AVOID_MILLIS = 60_000;

/** Until when each origin is avoided. */
const avoidedUntil = new Map();

/** Returns the origin for the next write: that of the page, or after its recent failure the ready member that has not failed for the longest time. */
export function writeOrigin() {
  const origins = writableOrigins();
  const ready = origins.filter(origin => state.members?.members.some(each => each.status?.ready && originOf(each) === origin));
  const now = performance.now();
  const usableAt = origin => Math.max(now, avoidedUntil.get(origin) ?? 0);
  return (ready.length > 0 ? ready : origins).toSorted((a, b) => usableAt(a) - usableAt(b))[0];
}

/** Returns the result of `request(origin)`, which must change nothing. Tries each node that could take the write, until one is available. */
export async function withFailover(request) {
  const tried = new Set();
  for (;;) {
    const origin = writeOrigin();
    tried.add(origin);
    try {
      return await request(origin);
    } catch (error) {
      if (!recordIfUnavailable(origin, error) || tried.has(writeOrigin())) {
        throw error;
      }
    }
  }
}

/** Sends a request whose body makes it a dry run. */
export function sendDryRun(method, path, body) {
  return withFailover(origin => write(origin, method, path, body));
}

/**
 * Returns the response to a write. While the outcome stays unknown, `shouldRetry(error)` decides whether to go on, and the error has
 * `indeterminate` set. Nothing is sent once `user` is no longer signed in.
 */
export async function writeOnce(method, path, body, user, shouldRetry) {
  if (userId() !== user) {
    throw new ApiError('You are no longer signed in.');
  }
  const attempt = withRequestId(method, path, body);
  const sentAt = Date.now();
  let isOpen = false;
  for (let retries = 0; ; retries++) {
    const origin = writeOrigin();
    try {
      return await attempt(origin);
    } catch (error) {
      const failsOver = recordIfUnavailable(origin, error) && writeOrigin() !== origin;
      isOpen = mayHaveBeenApplied(error) || (isOpen && !isResult(error));
      error.indeterminate = isOpen || Date.now() - sentAt > RESULT_MILLIS;
      const retry = retries < RETRY_MILLIS.length ? (isOpen || failsOver) && await pause(RETRY_MILLIS[retries]) : isOpen && await shouldRetry(error);
      if (!retry || userId() !== user) {
        throw error;
      }
    }
  }
}

/** A member accepts a write from the page of another one only with a token that it verifies. */
function writableOrigins() {
  const outdated = (state.members?.members ?? []).filter(awaitsUpgrade).map(originOf);
  return readableOrigins().filter(origin => origin === ORIGIN || (isEnforced() && token() !== null && !outdated.includes(origin)));
}

/** Returns true if an error means that the node is unavailable, and then makes it the last choice. */
function recordIfUnavailable(origin, {unreachable, status}) {
  const isUnavailable = unreachable || status === 503;
  if (isUnavailable) {
    avoidedUntil.set(origin, performance.now() + AVOID_MILLIS);
  }
  return isUnavailable;
}

/** Returns a function that sends the request to an origin. Each write is its own client, so it needs no sequence and cannot discard another's result. */
function withRequestId(method, path, body) {
  const id = {client_id: `ui-${crypto.getRandomValues(new BigUint64Array(2)).join('-')}`, sequence: 1};
  if (body !== undefined) {
    return origin => write(origin, method, path, {...body, request_id: id});
  }
  const query = new URLSearchParams(Object.entries(id).map(([name, value]) => [`request_id.${name}`, value]));
  return origin => write(origin, method, `${path}${path.includes('?') ? '&' : '?'}${query}`);
}

/** A response without an outcome comes from a proxy, or from a node that had no memory for the real response. */
function mayHaveBeenApplied({unreachable, status, particulars: {outcome}}) {
  return unreachable || outcome === 'indeterminate' || (outcome === undefined && (status >= 500 || status === 429));
}

/** Returns true if an error is the result of the request. Other errors only reject one attempt, and say nothing about the earlier ones. */
function isResult({reason, denied, status, particulars}) {
  return reason !== '' && !denied && status < 500 && particulars.retry_after_millis === undefined;
}

function pause(millis) {
  return new Promise(resolve => setTimeout(resolve, millis, true));
}

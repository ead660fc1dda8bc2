// Sends a write with a request id, and repeats it if its response is lost. The node applies it once, and returns the first result again.
import {ApiError, write} from './api.js';
import {userId} from './token.js';

/** The pauses before the retries that need no decision of the user. */
const RETRY_MILLIS = [250, 1_000];
/** How long the cluster keeps a result by default. A later retry is a new request, which its own first attempt may cause to be rejected. */
const RESULT_MILLIS = 600_000;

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
  for (let retries = 0; ; retries++) {
    try {
      return await attempt();
    } catch (error) {
      const isOpen = mayHaveBeenApplied(error) || (retries > 0 && !isResult(error));
      error.indeterminate = isOpen || Date.now() - sentAt > RESULT_MILLIS;
      const retry = isOpen && await (retries < RETRY_MILLIS.length ? pause(RETRY_MILLIS[retries]) : shouldRetry(error));
      if (!retry || userId() !== user) {
        throw error;
      }
    }
  }
}

/** Returns a function that sends the request. Each write is its own client, so it needs no sequence and cannot discard another's result. */
function withRequestId(method, path, body) {
  const id = {client_id: `ui-${crypto.getRandomValues(new BigUint64Array(2)).join('-')}`, sequence: 1};
  if (body !== undefined) {
    return () => write(method, path, {...body, request_id: id});
  }
  const query = new URLSearchParams(Object.entries(id).map(([name, value]) => [`request_id.${name}`, value]));
  return () => write(method, `${path}${path.includes('?') ? '&' : '?'}${query}`);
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

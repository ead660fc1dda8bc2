// Ends the sign-ins at the addresses of the other members. Browsers isolate origins and partition the storage of frames, so a pop-up window
// loads signed-out.html from each member. This page stays open, whichever node fails meanwhile.
import {ORIGIN} from './api.js';
import {awaitsUpgrade, originOf} from './state.js';
import {isAllowedByPolicy} from './watch.js';

/** Shorter than the five seconds after a click in which browsers allow a pop-up window. */
const PROBE_MILLIS = 3_000;
const LOAD_MILLIS = 10_000;

/**
 * Returns the members that did not confirm the sign-out, each as {id, url}. Returns none if the browser reaches the cluster only through
 * a load balancer.
 */
export async function signOutAt(members) {
  const all = members.filter(each => URL.canParse(originOf(each))).map(member => ({member, origin: new URL(originOf(member)).origin}));
  const others = all.filter(each => each.origin !== ORIGIN);
  const isAtMember = others.length < all.length;
  // The Content-Security-Policy may forbid a probe. The cluster's own view then decides.
  const probes = others.map(async ({member, origin}) => (isAllowedByPolicy(origin) ? responds(origin) : isAtMember && Boolean(member.status)));
  // Safari allows the window only during the click, so a member's own page does not wait for the probes.
  if (others.length === 0 || (!isAtMember && !await anyIsTrue(probes))) {
    return [];
  }
  const popup = window.open('', '_blank', 'popup,width=420,height=160');
  const missed = [];
  for (const [i, {member, origin}] of others.entries()) {
    const url = `${origin}/ui/${awaitsUpgrade(member) ? '' : 'signed-out.html'}`;
    if (!popup || awaitsUpgrade(member) || !await probes[i] || !await isConfirmed(popup, url)) {
      missed.push({id: member.node_id, url});
    }
  }
  popup?.close();
  return missed;
}

/** Returns true if the browser gets any response from a node. */
export function responds(origin) {
  const options = {mode: 'no-cors', cache: 'no-store', credentials: 'omit', signal: AbortSignal.timeout(PROBE_MILLIS)};
  return fetch(`${origin}/livez`, options).then(() => true, () => false);
}

function anyIsTrue(promises) {
  return Promise.any(promises.map(async each => await each || Promise.reject(new Error('false')))).catch(() => false);
}

async function isConfirmed(popup, url) {
  if (popup.closed) {
    return false;
  }
  const {promise, resolve} = Promise.withResolvers();
  const signal = AbortSignal.timeout(LOAD_MILLIS);
  signal.addEventListener('abort', () => resolve(false));
  window.addEventListener('message', ({source, origin}) => source === popup && origin === new URL(url).origin && resolve(true), {signal});
  popup.location.replace(url);
  return promise;
}

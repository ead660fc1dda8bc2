// What no watch tells is asked for now and then: the caller, the members, the namespaces, the overrides, how long leases last, and the past.
import {get, instancePath, servicePath} from './api.js';
import {bases} from './live.js';
import {readPast} from './past.js';
import {lack} from './rights.js';
import {changed, hearTime, state} from './state.js';
import {missing} from './verdict.js';

const CALLER_MILLIS = 10_000;
const MEMBERS_MILLIS = 2_000;
const MEMBERS_MILLIS_ELSEWHERE = 10_000;
const LEASES_MILLIS = 5_000;
const NAMESPACES_MILLIS = 10_000;
const OVERRIDES_MILLIS = 2_000;
/** How soon it is looked whether there is something to ask for. */
const PAST_MILLIS = 400;

/** At most so many leases are read at a time. */
export const LEASES_READ = 500;

/** Asks for as long as the page is there. */
export function start() {
  repeat(readCaller, () => CALLER_MILLIS);
  repeat(readMembers, () => (state.route.page === 'cluster' ? MEMBERS_MILLIS : MEMBERS_MILLIS_ELSEWHERE));
  repeat(ifAdmitted(readLeases), () => LEASES_MILLIS);
  repeat(ifAdmitted(readNamespaces), () => NAMESPACES_MILLIS);
  repeat(ifAdmitted(readOverrides), () => OVERRIDES_MILLIS);
  repeat(ifAdmitted(readPast), () => PAST_MILLIS);
  setInterval(() => document.hidden || changed(), 1_000); // times that pass
}

function ifAdmitted(ask) {
  return () => state.refusal === null && ask();
}

const sleepers = new Set();

/** Asks at once, as the page shows something else now. */
export function hurry() {
  [...sleepers].forEach(wake => wake());
}

/** Asks again and again; who answers false has asked nobody. */
async function repeat(ask, millis) {
  for (;;) {
    if (!document.hidden && await ask() !== false) {
      changed();
    }
    await sleep(millis());
  }
}

function sleep(millis) {
  return new Promise(resolve => {
    const wake = () => {
      clearTimeout(timer);
      sleepers.delete(wake);
      resolve();
    };
    const timer = setTimeout(wake, millis);
    sleepers.add(wake);
  });
}

async function readCaller() {
  try {
    state.caller = await get(state.live.base, '/v1/whoami', 2_500);
  } catch (problem) {
    state.caller = problem.refused ? null : state.caller ?? null; // the members say what is wrong
  }
}

/** Any grant allows this: who is refused here can do nothing but sign in. */
async function readMembers() {
  try {
    state.members = await membersOf(state.live.base);
    state.membersError = '';
    state.refusal = null;
    hearTime(state.members.header);
  } catch (problem) {
    state.refusal = problem.refused ? problem : state.refusal;
    state.membersError = problem.text ?? String(problem);
  }
}

/** The members as a node has them. One that is cut off takes the others for dead: then these are asked as well. */
async function membersOf(base) {
  const answer = await get(base, '/v1/members');
  if (missing(answer.members) === 0) {
    return answer;
  }
  const others = await Promise.allSettled(bases().filter(each => each !== base).map(each => get(each, '/v1/members', 2_500)));
  return others.map(each => each.value).find(each => each && missing(each.members) === 0) ?? answer;
}

async function readNamespaces() {
  try {
    const answer = await get(state.live.base, '/v1/namespaces?page_size=1000&read.consistency=local');
    state.namespaces = answer.namespaces;
  } catch (problem) {
    state.namespaces ??= []; // that the node is gone is said elsewhere
  }
}

async function readOverrides() {
  const {page, namespace} = state.route;
  if (page !== 'overrides' || lack('OPERATE')) {
    return false;
  }
  try {
    const answer = await get(state.live.base, `/v1/overrides?${new URLSearchParams({namespace, page_size: 1000, 'read.consistency': 'local'})}`);
    if (state.route.namespace === namespace) {
      state.overrides = answer.overrides;
      state.overridesError = '';
      hearTime(answer.header);
    }
  } catch (problem) {
    state.overridesError = problem.text ?? String(problem);
  }
}

async function readLeases() {
  const {page, namespace, service, instanceId} = state.route;
  if ((page !== 'service' && page !== 'instance') || lack('DISCOVER', service)) {
    return false;
  }
  const query = 'with_lease_state=true&read.consistency=local';
  try {
    let instances;
    let header;
    if (page === 'instance') {
      const key = {namespace, service, instance_id: instanceId};
      const answer = await get(state.live.base, `${instancePath(key)}?${query}`);
      instances = [answer.instance];
      header = answer.header;
    } else {
      const path = `${servicePath(namespace, service)}/instances`;
      ({instances, header} = await get(state.live.base, `${path}?filter=all&limit=${LEASES_READ}&${query}`));
    }
    hearTime(header);
    const readAt = Number(header.registry_time_millis);
    state.leases = {
      service: `${namespace}/${service}`,
      byId: new Map(instances.map(each => [each.spec.key.instance_id, {
        leaseId: each.lease_id,
        remainingMillis: each.lease_remaining_millis === undefined ? null : Number(each.lease_remaining_millis),
        renewals: each.renewals,
        readAt,
      }])),
      error: '',
    };
  } catch (problem) {
    state.leases = {...state.leases, error: problem.reason === 'INSTANCE_NOT_FOUND' ? '' : problem.text ?? String(problem)};
  }
}

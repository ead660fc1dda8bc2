// Determines whether the cluster has a majority and a leader, and how old the displayed data is.
import {duration, plural, time} from './format.js';
import {state} from './state.js';

/** Data that is older than this comes from a node that has lost contact with the majority. */
const STALE_MILLIS = 3_000;

/** Returns how many more voters must be reachable to form a majority, or 0 if there is a majority. */
export function votersMissing(members) {
  const voters = members.filter(each => each.voter);
  return Math.max(0, Math.floor(voters.length / 2) + 1 - voters.filter(each => each.status).length);
}

/** Records the age of the data from a response header, if it has one. The header of a watch snapshot usually does not. */
export function recordAge(header) {
  if (header.age_millis !== undefined) {
    state.freshness = {ageMillis: Number(header.age_millis), unknown: Boolean(header.age_unknown), receivedAt: Date.now()};
  }
}

/** Returns true if the connected node reports that its data is stale. */
export function isStale() {
  return state.freshness !== null && state.freshness.ageMillis > STALE_MILLIS;
}

/** Returns the age of the displayed data as {short, sentence}. The age keeps growing between two reports of the node. */
export function dataAge() {
  const {freshness} = state;
  if (freshness === null || freshness.unknown) {
    return {short: 'data of unknown age', sentence: 'The age of the data shown is unknown: the node has not confirmed it with a majority.'};
  }
  const confirmedAt = new Date(freshness.receivedAt - freshness.ageMillis);
  const age = duration(Math.max(1_000, Date.now() - confirmedAt));
  return {short: `data is ${age} old`, sentence: `The data shown is ${age} old (last confirmed at ${time(confirmedAt)}).`};
}

/** Returns {tone, label, text} for a condition that makes the whole cluster unavailable, or null if there is none. */
export function outage() {
  const members = state.members?.members ?? [];
  const {phase, allUnreachable, since} = state.connection;
  if (phase !== 'live' && allUnreachable) {
    return {tone: 'bad', label: 'Disconnected', text: `No node has been reachable since ${time(since)}. Check the nodes and your network connection.`};
  }
  if (members.length === 0 || state.membersError) {
    return null;
  }
  const down = members.filter(each => !each.status).map(each => each.node_id);
  const missing = votersMissing(members);
  if (missing > 0) {
    return {tone: 'bad', label: 'No majority', text: `No majority: ${down.length} of ${plural(members.length, 'node')} ${down.length === 1 ? 'is' : 'are'} unreachable `
        + `(${down.join(', ')}). Writes fail until ${missing === 1 ? 'one more node is' : `${missing} more nodes are`} available.`};
  }
  return members.some(each => each.status?.header.leader_id)
      ? null
      : {tone: 'warn', label: 'No leader', text: 'No leader: an election is in progress. Writes are unavailable until it completes.'};
}

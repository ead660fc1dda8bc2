// Determines when something happened by the wall clock. The API reports many times in registry time, which pauses during an outage.
import {registryNow, resource, wallNow} from './state.js';

/** A node may notice an election or the current registry time this late, so a smaller difference between the clocks is not a pause. */
const TOLERANCE_MILLIS = 5_000;
/** A resource is outdated if its reload has taken this long. */
const OVERDUE_MILLIS = 5_000;

/** Returns the leadership events as reference points for `wallTimeOf`. `timeOf` returns the wall-clock time of an event. */
export function leadershipMarks(events, timeOf = event => Number(event.wall_millis)) {
  return events.filter(event => event.kind.includes('LEADER')).map(event => ({registry: Number(event.registry_time_millis), at: timeOf(event)}));
}

/** Returns the reference points of the current page: the stored changes of its service, and the elections that the node has observed. */
function pageMarks() {
  const changes = (resource('clock').value?.marks ?? []).map(mark => ({registry: mark.at_millis, at: mark.at_unix_millis}));
  return [...changes, ...leadershipMarks(resource('elections').value?.events ?? [])];
}

/**
 * Converts a registry time to {at, atMost}, using reference points {registry, at} whose time is known on both clocks. If registry time
 * may have paused between the time and the nearest points, `atMost` is true and `at` is only an upper bound.
 */
export function wallTimeOf(registry, marks = pageMarks()) {
  const sorted = marks.toSorted((a, b) => a.registry - b.registry || b.at - a.at);
  const before = sorted.findLast(mark => mark.registry <= registry);
  const after = sorted.find(mark => mark.registry > registry) ?? {registry: Math.max(registry, registryNow()), at: wallNow()};
  const latest = after.at - (after.registry - registry);
  const earliest = before ? before.at + (registry - before.registry) : -Infinity;
  return before?.registry === registry || latest - earliest < TOLERANCE_MILLIS
      ? {at: Math.min(earliest, after.at), atMost: false}
      : {at: latest, atMost: true};
}

/** Returns true if a polled resource could not be reloaded, so that the states in it may have changed. */
export function isOutdated(name) {
  const {error, dueAt} = resource(name);
  return error !== '' || Date.now() > dueAt + OVERDUE_MILLIS;
}

/** Returns an age that a polled resource reported. It keeps growing while the resource is outdated. */
export function reportedAge(name, millis) {
  return Number(millis) + (isOutdated(name) ? Date.now() - resource(name).receivedAt : 0);
}

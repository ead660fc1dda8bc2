// Rates the health of a service from its counts, for its page and for the call graph.

const FAILURES = ['DOWN', 'LAPSED', 'WARN'].map(each => `EFFECTIVE_STATUS_${each}`);

/** The ratings, the worst first. The icon distinguishes them without relying on color. */
export const RATINGS = {
  unavailable: {tone: 'bad', icon: '✕', label: 'Unavailable'},
  degraded: {tone: 'warn', icon: '▲', label: 'Degraded'},
  reduced: {tone: 'info', icon: '◑', label: 'Partly in service'},
  unknown: {tone: 'quiet', icon: '?', label: 'Health unknown'},
  healthy: {tone: 'good', icon: '●', label: 'Healthy'},
};

/** Returns true if an instance is down, has expired or reports a warning, as opposed to being drained or still starting. */
export function hasFailures({statuses}) {
  return FAILURES.some(each => statuses[each] > 0);
}

/** Returns the rating for the counts of a service, which are undefined if they are unknown, and the number of its `lost` instances. */
export function ratingOf(counts, lost = 0) {
  if (counts === undefined) {
    return RATINGS.unknown;
  }
  if (counts.healthy === 0) {
    return RATINGS.unavailable;
  }
  if (hasFailures(counts) || lost > 0) {
    return RATINGS.degraded;
  }
  return counts.healthy < counts.total ? RATINGS.reduced : RATINGS.healthy;
}

// Computes the share of the calls that each instance gets from a default balancer without a zone preference.
import {registryNow} from './state.js';

/** Expired instances in self-preservation get calls only if the others would have more than this multiple of their load. */
const MAX_LOAD_FACTOR = 4;

/** Returns the percentage of its weight that an instance has now. */
export function warmupPercent({warmup}) {
  const progress = warmup ? Math.max(0, registryNow() - Number(warmup.started_at_millis)) / Number(warmup.duration_millis) : 1;
  return 10 * Math.min(10, 1 + Math.floor(9 * progress));
}

/** Returns the shares in percent by instance id. Instances that get no calls are omitted. */
export function sharesOf(instances) {
  const healthy = instances.filter(each => each.healthy);
  const live = healthy.filter(each => !each.held);
  const weights = (live.length * MAX_LOAD_FACTOR >= healthy.length ? live : healthy)
      .map(each => [each.spec.key.instance_id, each.spec.weight * warmupPercent(each)]);
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
  return new Map(weights.map(([id, weight]) => [id, 100 * weight / total]));
}

// Computes the share of the calls that each instance gets from a default balancer without a zone preference.
import {registryNow} from './state.js';

/** Returns the percentage of its weight that an instance has now. */
export function warmupPercent({warmup}) {
  const progress = warmup ? Math.max(0, registryNow() - Number(warmup.started_at_millis)) / Number(warmup.duration_millis) : 1;
  return 10 * Math.min(10, 1 + Math.floor(9 * progress));
}

/** Returns the shares in percent by instance id. Instances that get no calls are omitted. */
export function sharesOf(instances, {afterWarmup = false} = {}) {
  const weights = instances.filter(each => each.healthy)
      .map(each => [each.spec.key.instance_id, each.spec.weight * (afterWarmup ? 100 : warmupPercent(each))]);
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
  return new Map(weights.map(([id, weight]) => [id, 100 * weight / total]));
}

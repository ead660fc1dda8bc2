package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.internal.TrafficRule;
import java.util.List;

/**
 * A load balancer stage that keeps the healthy instances or, if too few are healthy, enters panic mode and keeps all that might still
 * respond. Statuses can be wrong: a health check on a shared dependency takes all instances down at once, and then a call that may fail is
 * better than none. An instance that self-preservation retains is kept only if no live one is, also in panic mode.
 *
 * <p>An unhealthy instance might still respond if it is DOWN, LAPSED or UNRECOGNIZED and was not taken out on purpose. An instance is never
 * called if it is STARTING, DRAINING or OUT_OF_SERVICE, was so when its lease expired, or has any status override. Such instances do not
 * count toward the threshold, so draining half of a service causes no panic.
 *
 * <p>By default the rule panics only if no instance is healthy. Envoy panics below 50%, because it distrusts its health data. This registry
 * already falls back to the expired instances after a mass expiry, so unhealthy ones most likely are unhealthy. With a threshold of 50%, a
 * service with two of three instances crashed would send two thirds of its calls to them.
 *
 * <p>The rule is a pure function, and also works without a balancer: {@code PanicRule.DEFAULT.select(snapshot.all())}.
 *
 * @param below the panic threshold, 0 to 1, as the fraction of healthy instances among those that might respond. 0 panics only if none is
 *     healthy, and 1 if any is unhealthy
 */
public record PanicRule(double below) implements Stage {

    /** The {@link Selection#verdict} if only healthy instances are called. */
    public static final String HEALTHY = "healthy";

    /** The {@link Selection#verdict} in panic mode, in which unhealthy instances are called too. */
    public static final String PANIC = "panic";

    /** The default rule, which enters panic mode only if no instance is healthy. */
    public static final PanicRule DEFAULT = new PanicRule(0);

    public PanicRule {
        if (!(below >= 0 && below <= 1)) {
            throw new IllegalArgumentException("below: " + below + " (expected: 0..1)");
        }
    }

    /** Returns a stage without panic mode, which keeps only healthy instances even if that leaves none. */
    public static Stage never() {
        return instances -> healthy(instances, healthyOf(instances), instances.size());
    }

    @Override
    public Selection select(List<Instance> instances) {
        List<Instance> healthy = healthyOf(instances);
        boolean anyLive = !healthy.isEmpty() && !healthy.get(0).held();
        List<Instance> callable = instances.stream()
                .filter(each -> couldAnswer(each) && !(anyLive && each.held()))
                .toList();
        boolean panics = healthy.isEmpty() || healthy.size() < below * callable.size();
        if (!panics || callable.size() == healthy.size()) {
            return healthy(instances, healthy, callable.size());
        }
        return new Selection(
                callable,
                PANIC,
                healthy.size() + " healthy of " + callable.size() + " eligible"
                        + (healthy.isEmpty() ? "" : ", a share below " + below));
    }

    /** Returns true if the instance may be called in panic mode: it is healthy, or it is unhealthy but was not taken out on purpose. */
    public static boolean couldAnswer(Instance instance) {
        return instance.healthy() || (hasCallableStatus(instance) && !isExcludedOnPurpose(instance));
    }

    private static boolean hasCallableStatus(Instance instance) {
        return switch (instance.status()) {
            case UP, WARN, DOWN, LAPSED, UNRECOGNIZED -> true;
            case STARTING, DRAINING, OUT_OF_SERVICE -> false;
        };
    }

    /** Checks the reported status and the override, because the effective status of an expired instance hides both. */
    private static boolean isExcludedOnPurpose(Instance instance) {
        ReportedStatus reported = instance.spec().status();
        return instance.override() != null
                || reported == ReportedStatus.STARTING
                || reported == ReportedStatus.DRAINING
                || reported == ReportedStatus.OUT_OF_SERVICE;
    }

    /** Returns the live and the retained instances. The caller may have removed the live ones that the registry has seen. */
    static List<Instance> candidates(List<Instance> instances) {
        return instances.stream()
                .filter(each -> each.healthy() || each.retained())
                .toList();
    }

    private static List<Instance> healthyOf(List<Instance> instances) {
        return TrafficRule.select(candidates(instances), Instance::held);
    }

    private static Selection healthy(List<Instance> all, List<Instance> healthy, int callable) {
        int last = candidates(all).size() - healthy.size();
        return new Selection(
                healthy,
                HEALTHY,
                healthy.size() + " healthy, " + callable + " eligible, " + all.size() + " known"
                        + (last == 0 ? "" : ", " + last + " expired and used as a last resort"));
    }
}

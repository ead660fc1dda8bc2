package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.core.common.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The checks that a request registers. As in Consul, only their TTLs restart, although the write stores all checks of the instance.
 * Otherwise a sidecar that repeats its check would hide the silence of another one.
 */
public record CheckRestarts(Set<String> ids) {
    public static final CheckRestarts NONE = new CheckRestarts(Set.of());

    public static CheckRestarts of(List<ConsulCheckDefinition> checks) {
        return new CheckRestarts(
                checks.stream().map(check -> check.label().id()).collect(Collectors.toSet()));
    }

    /** Returns a registration in which the timers of all other checks continue from those of the stored instance. */
    public ConsulRegistration applyTo(ConsulRegistration next, ConsulInstance stored) {
        return next.with(next.checks().stream()
                .map(check -> check.withTimerStart(stored.document().checks().stream()
                        .filter(old -> old.id().equals(check.label().id()) && !ids.contains(old.id()))
                        .findAny()
                        .map(stored::timerStart)
                        .orElse(stored.nextTimerStart())))
                .toList());
    }

    /** Returns true if the write can leave the lease as it is: the same check or none is the lease, and it does not restart. */
    public boolean keepsLease(ConsulRegistration next, ConsulInstance stored, int featureLevel) {
        Optional<String> lease = leaseCheckId(next);
        return featureLevel >= FeatureLevel.KEPT_LEASES
                && !restartsLease(next)
                && lease.equals(leaseCheckId(ConsulRegistration.of(stored)));
    }

    public boolean restartsLease(ConsulRegistration next) {
        return leaseCheckId(next).filter(ids::contains).isPresent();
    }

    private static Optional<String> leaseCheckId(ConsulRegistration registration) {
        return registration.findLeaseCheck().map(check -> check.label().id());
    }
}

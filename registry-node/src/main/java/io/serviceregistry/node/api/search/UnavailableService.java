package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A service for which a lookup finds no healthy instance. Derived from the replicated state, so all nodes report the same services, also
 * after a restart.
 */
public record UnavailableService(ServiceKey key, Cause cause) {
    /** How long a service is reported after the removal of its last instance. Without a limit, a retired service would alert forever. */
    static final Duration MAX_REMOVED_AGE = Duration.ofDays(1);

    /** The reason why a service is unavailable, most urgent first. */
    public enum Cause {
        /** The last instance was deregistered as crashed. */
        CRASHED,
        /** At least one instance has failed, has expired or is still starting. */
        UNHEALTHY,
        /** The registry removed the last instance, because of an expired lease or a critical check. */
        REMOVED,
        /** An override that does not name the service or an instance has drained it, such as that of a zone. */
        DRAINED,

        /** Every instance is draining, out of service, or was drained by name. */
        MAINTENANCE;

        /** Returns true if the service has no instance left. */
        static boolean isEmptyService(@Nullable Cause cause) {
            return cause == CRASHED || cause == REMOVED;
        }
    }

    /**
     * Returns the unavailable services of this cluster's own namespaces, sorted by cause and name. Reads each service up to
     * its first healthy instance, so it must not run on an event loop.
     */
    public static List<UnavailableService> listIn(CatalogView view, long wallMillis) {
        List<UnavailableService> found = new ArrayList<>();
        for (Service service : view.image().services().values()) {
            findCause(view.iterate(service), view.image().overrides().containsKey(OverrideScope.of(service.key())))
                    .ifPresent(cause -> found.add(new UnavailableService(service.key(), cause)));
        }
        HistoryIndex.of(view)
                .services()
                .forEach((service, changes) -> findRemovalCause(view, changes, wallMillis)
                        .ifPresent(cause -> found.add(new UnavailableService(service, cause))));
        return found.stream()
                .filter(service ->
                        view.federation().homeOf(service.key().namespace()).isEmpty())
                .sorted(Comparator.comparing(UnavailableService::cause).thenComparing(UnavailableService::key))
                .toList();
    }

    /** Returns empty unless the service of these changes has recently lost its last instance. */
    static Optional<Cause> findRemovalCause(CatalogView view, HistoryIndex.Changes changes, long wallMillis) {
        ChangeHistoryRecord last = changes.last();
        boolean crashed = last.trace().crashed() && last.trace().lost();
        return (crashed || last.reason() == ChangeReason.EXPIRED)
                        && view.sizeOf(last.key().service()) == 0
                        && wallMillis - last.wallMillis() < MAX_REMOVED_AGE.toMillis()
                ? Optional.of(crashed ? Cause.CRASHED : Cause.REMOVED)
                : Optional.empty();
    }

    private static Optional<Cause> findCause(Iterator<InstanceView> instances, boolean drainedByName) {
        Cause cause = Cause.MAINTENANCE;
        while (instances.hasNext()) {
            InstanceView instance = instances.next();
            if (instance.isOffered()) {
                return Optional.empty();
            }
            if (isPlanned(EffectiveStatus.of(instance.instance(), null))) {
                continue;
            }
            if (instance.override() == null) {
                cause = Cause.UNHEALTHY;
            } else if (cause == Cause.MAINTENANCE
                    && !drainedByName
                    && instance.override().scope().isWide()) {
                cause = Cause.DRAINED;
            }
        }
        return Optional.of(cause);
    }

    private static boolean isPlanned(EffectiveStatus status) {
        return status == EffectiveStatus.DRAINING || status == EffectiveStatus.OUT_OF_SERVICE;
    }
}

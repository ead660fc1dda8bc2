package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An instance that its service has recently {@linkplain io.serviceregistry.node.core.catalog.InstanceTrace#lost lost}, and that has neither
 * returned nor been replaced. Derived from the change history, so all nodes report the same instances, also after a restart.
 *
 * @param change the change that recorded the loss
 * @param removed true if the instance is no longer registered
 * @param held true if self-preservation retains it
 */
public record LostInstance(ChangeHistoryRecord change, boolean removed, boolean held) {
    /** How long a loss is reported. Without a limit, a service that was scaled down without deregistering would be listed forever. */
    public static final Duration WINDOW = Duration.ofHours(1);

    /** These namespaces store the nodes of the Consul API, which belong to no service. */
    private static final String CONSUL_NODE_NAMESPACE_PREFIX = "_consul.";

    /** Returns the lost instances, newest first. Must not run on an event loop. */
    public static List<LostInstance> listIn(CatalogView view, long wallMillis) {
        long sinceMillis = wallMillis - WINDOW.toMillis();
        Map<ServiceKey, ServiceLosses> services = new HashMap<>();
        HistoryIndex history = HistoryIndex.of(view);
        for (ChangeHistoryRecord change : history.losses()) {
            ServiceKey service = change.key().service();
            if (change.wallMillis() > sinceMillis && isLoss(change)) {
                services.computeIfAbsent(service, key -> new ServiceLosses(sinceMillis));
            }
        }
        services.forEach((service, losses) -> history.changesOf(service).forEach(losses::add));
        return services.values().stream()
                .flatMap(losses -> losses.unreplaced().stream())
                .sorted(Comparator.comparingLong(ChangeHistoryRecord::number).reversed())
                .flatMap(change -> findIn(view, change).stream())
                .toList();
    }

    /** Returns true if a change records the loss of an instance of a service, even if it has returned since. */
    public static boolean isLoss(ChangeHistoryRecord change) {
        return change.trace().lost() && !change.key().service().namespace().startsWith(CONSUL_NODE_NAMESPACE_PREFIX);
    }

    public InstanceKey key() {
        return change.key();
    }

    public String zone() {
        return change.trace().zone();
    }

    public String endpoint() {
        return change.trace().endpoint();
    }

    public long wallMillis() {
        return change.wallMillis();
    }

    /** Returns true if the lease expired, and false if the instance crashed or a critical check removed it. */
    public boolean leaseExpired() {
        return change.trace().leaseExpired();
    }

    /** Returns true if the lease of this instance expired during a mass expiry. */
    public boolean expiredDuring(MassExpiry expiry) {
        return leaseExpired() && wallMillis() >= expiry.firstMillis() && wallMillis() <= expiry.lastMillis();
    }

    /** Returns empty if the instance is live. The history omits some recoveries of a very large batch of renewals. */
    private static Optional<LostInstance> findIn(CatalogView view, ChangeHistoryRecord change) {
        InstanceView current = view.find(change.key()).orElse(null);
        if (current == null) {
            return Optional.of(new LostInstance(change, true, false));
        }
        return current.instance().expired()
                ? Optional.of(new LostInstance(change, false, current.preserved()))
                : Optional.empty();
    }
}

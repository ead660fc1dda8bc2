package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which instances expired or were removed at which revision, with their zones and endpoints, in one line per service. */
final class LeaseExpiryLogger implements ChangeSubscriber {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseExpiryLogger.class);

    private static final int MAX_LOGGED_IDS = 10;

    private final BooleanSupplier isCaughtUp;

    /** {@code isCaughtUp} returns false during the log replay after a start, whose changes are not logged again. */
    LeaseExpiryLogger(BooleanSupplier isCaughtUp) {
        this.isCaughtUp = isCaughtUp;
    }

    @Override
    public boolean accepts(ChangeSet changes) {
        return changes.changes().stream().anyMatch(LeaseExpiryLogger::isLogged) && isCaughtUp.getAsBoolean();
    }

    @Override
    public void onChanges(List<ChangeSet> changes, CatalogView view) {
        changes.forEach(LeaseExpiryLogger::log);
    }

    /** The same revision may also change live instances, for example if a share falls back to them. */
    private static boolean isLogged(InstanceChange change) {
        return switch (change.reason()) {
            case LAPSED, EXPIRED, HELD -> true;
            default -> false;
        };
    }

    private static void log(ChangeSet changes) {
        Map<ServiceKey, List<String>> services = new TreeMap<>();
        for (InstanceChange change : changes.changes()) {
            if (!isLogged(change)) {
                continue;
            }
            services.computeIfAbsent(change.key().service(), service -> new ArrayList<>())
                    .add(change.key().instanceId()
                            + ' '
                            + change.reason()
                            + InstanceTrace.of(change).location());
        }
        services.forEach((service, instances) -> LOG.info(
                "Expired instances of {} at revision {}: {}{}",
                service,
                changes.revision(),
                String.join(", ", instances.subList(0, Math.min(MAX_LOGGED_IDS, instances.size()))),
                instances.size() > MAX_LOGGED_IDS ? " and " + (instances.size() - MAX_LOGGED_IDS) + " more" : ""));
    }
}

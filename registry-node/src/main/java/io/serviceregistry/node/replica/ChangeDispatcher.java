package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.lease.CriticalInstanceRemover;
import io.serviceregistry.node.lease.LeaseExpirer;
import io.serviceregistry.node.replication.ApplyListener;
import io.serviceregistry.node.watch.WatchHub;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches applied changes to the leader tasks, watches, counters and listeners. Also logs which instances expired or were removed at
 * which revision, in one line per service and off the apply thread.
 */
final class ChangeDispatcher implements ApplyListener {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeDispatcher.class);
    private static final int MAX_LOGGED_IDS = 10;

    private final LeaseExpirer expirer;
    private final CriticalInstanceRemover remover;
    private final WatchHub watches;
    private final ChangeCounters counts;
    private final Executor executor;
    private final List<CatalogListener> listeners = new CopyOnWriteArrayList<>();
    private volatile Runnable onLeadership = () -> {};
    private volatile BooleanSupplier isCaughtUp = () -> false;

    ChangeDispatcher(
            LeaseExpirer expirer,
            CriticalInstanceRemover remover,
            WatchHub watches,
            ChangeCounters counts,
            Executor executor) {
        this.expirer = expirer;
        this.remover = remover;
        this.watches = watches;
        this.counts = counts;
        this.executor = executor;
    }

    /**
     * Sets the callbacks into the write path and the read barrier.
     *
     * @param wake run when the leader changes, to wake writes that wait for a leader; must not block
     * @param caughtUp whether the log replay after a start is over; replayed changes are not logged again
     */
    void setCallbacks(Runnable wake, BooleanSupplier caughtUp) {
        onLeadership = wake;
        isCaughtUp = caughtUp;
    }

    void add(CatalogListener listener) {
        listeners.add(listener);
    }

    @Override
    public void onChanges(List<ChangeSet> changes) {
        changes.forEach(expirer::changed);
        changes.forEach(remover::changed);
        watches.onChanges(changes);
        changes.forEach(counts::count);
        listeners.forEach(listener -> listener.onChanges(changes));
        if (isCaughtUp.getAsBoolean()) {
            List<ChangeSet> expiries =
                    changes.stream().filter(ChangeDispatcher::isExpiry).toList();
            if (!expiries.isEmpty()) {
                executor.execute(() -> expiries.forEach(ChangeDispatcher::log));
            }
        }
    }

    private static boolean isExpiry(ChangeSet changes) {
        return !changes.changes().isEmpty()
                && switch (changes.changes().get(0).reason()) {
                    case LAPSED, EXPIRED, HELD -> true;
                    default -> false;
                };
    }

    @Override
    public void onRestore(CatalogView view) {
        watches.onRestore(view);
        listeners.forEach(CatalogListener::onRestore);
    }

    @Override
    public void onLeaderChange(String leaderId) {
        onLeadership.run();
        executor.execute(() -> LOG.info(leaderId.isEmpty() ? "No leader is known" : "The leader is {}", leaderId));
    }

    @Override
    public void onLeaderReady() {
        onLeadership.run();
    }

    private static void log(ChangeSet changes) {
        Map<ServiceKey, List<String>> services = new TreeMap<>();
        for (InstanceChange change : changes.changes()) {
            services.computeIfAbsent(change.key().service(), service -> new ArrayList<>())
                    .add(change.key().instanceId() + ' ' + change.reason());
        }
        services.forEach((service, instances) -> LOG.info(
                "Expired instances of {} at revision {}: {}{}",
                service,
                changes.revision(),
                String.join(", ", instances.subList(0, Math.min(MAX_LOGGED_IDS, instances.size()))),
                instances.size() > MAX_LOGGED_IDS ? " and " + (instances.size() - MAX_LOGGED_IDS) + " more" : ""));
    }
}

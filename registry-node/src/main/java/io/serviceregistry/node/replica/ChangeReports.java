package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.lease.CriticalRemover;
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
final class ChangeReports implements ApplyListener {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeReports.class);
    private static final int MAX_NAMED = 10;

    private final LeaseExpirer expirer;
    private final CriticalRemover remover;
    private final WatchHub watches;
    private final ChangeCounts counts;
    private final Executor executor;
    private final List<ChangeFollower> followers = new CopyOnWriteArrayList<>();
    private volatile Runnable onLeadership = () -> {};
    private volatile BooleanSupplier isNews = () -> false;

    ChangeReports(
            LeaseExpirer expirer, CriticalRemover remover, WatchHub watches, ChangeCounts counts, Executor executor) {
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
    void tell(Runnable wake, BooleanSupplier caughtUp) {
        onLeadership = wake;
        isNews = caughtUp;
    }

    void add(ChangeFollower follower) {
        followers.add(follower);
    }

    @Override
    public void changed(List<ChangeSet> changes) {
        changes.forEach(expirer::changed);
        changes.forEach(remover::changed);
        watches.changed(changes);
        changes.forEach(counts::count);
        followers.forEach(follower -> follower.changed(changes));
        if (isNews.getAsBoolean()) {
            List<ChangeSet> silent =
                    changes.stream().filter(ChangeReports::isOfSilence).toList();
            if (!silent.isEmpty()) {
                executor.execute(() -> silent.forEach(ChangeReports::log));
            }
        }
    }

    private static boolean isOfSilence(ChangeSet changes) {
        return !changes.changes().isEmpty()
                && switch (changes.changes().get(0).reason()) {
                    case LAPSED, EXPIRED, HELD -> true;
                    default -> false;
                };
    }

    @Override
    public void restored(CatalogView view) {
        watches.restored(view);
        followers.forEach(ChangeFollower::restored);
    }

    @Override
    public void leaderChanged(String leaderId) {
        onLeadership.run();
        executor.execute(() -> LOG.info(leaderId.isEmpty() ? "No leader is known" : "The leader is {}", leaderId));
    }

    @Override
    public void leaderReady() {
        onLeadership.run();
    }

    private static void log(ChangeSet changes) {
        Map<ServiceKey, List<String>> services = new TreeMap<>();
        for (Change change : changes.changes()) {
            services.computeIfAbsent(change.key().service(), service -> new ArrayList<>())
                    .add(change.key().instanceId() + ' ' + change.reason());
        }
        services.forEach((service, instances) -> LOG.info(
                "Expired instances of {} at revision {}: {}{}",
                service,
                changes.revision(),
                String.join(", ", instances.subList(0, Math.min(MAX_NAMED, instances.size()))),
                instances.size() > MAX_NAMED ? " and " + (instances.size() - MAX_NAMED) + " more" : ""));
    }
}

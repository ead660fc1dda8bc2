package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.replication.write.LeaderTask;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Leader task that proposes the removal of instances whose health checks stay critical.
 *
 * <p>It scans the catalog once per term, and then only instances that changed or are due. If a large share of a zone or of the registry is
 * critical, a network failure is the likelier cause, and an instance without heartbeats would never notice that it must register again.
 * Such instances stay DOWN, and their removal is deferred by the maximum self-preservation time. Deferring is always safe, so it is not
 * recorded in the log.
 *
 * <p>The change feed's callbacks only queue instances; all other methods are called by the proposer thread.
 */
public final class CriticalInstanceRemover implements LeaderTask, ChangeSubscriber {
    /**
     * Maximum number of changed instances, and of due instances, handled per tick. Fits one command, so that a mass removal does not delay
     * renewals.
     */
    private static final int MAX_PER_TICK = RemoveCritical.MAX_LEASES;

    /** Instances that changed since they were last indexed. A set, so that frequent changes of one instance take one entry. */
    private final NavigableSet<InstanceKey> changed = new ConcurrentSkipListSet<>();

    /** Supplies the latest view, or null while this node is not the leader. */
    private volatile @Nullable Supplier<CatalogView> current;

    private CriticalInstanceIndex index = new CriticalInstanceIndex();
    private long term;

    @Override
    public boolean accepts(ChangeSet changes) {
        return current != null;
    }

    /** Records the changed instances that a health check can remove, for reindexing on the next tick. */
    @Override
    public void onChanges(List<ChangeSet> sets, CatalogView view) {
        for (ChangeSet set : sets) {
            for (InstanceChange change : set.changes()) {
                if ((change.before() != null && isRemovable(change.before().instance()))
                        || (change.after() != null && isRemovable(change.after().instance()))) {
                    changed.add(change.key());
                }
            }
        }
    }

    @Override
    public void onReset(CatalogView view) {
        if (current != null) {
            removable(view).forEach(instance -> changed.add(instance.key()));
        }
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> views) {
        endTerm();
        term = newTerm;
        // A view is published before its changes are reported, so any change missing from the next view will be
        // reported.
        current = views;
        CatalogView view = views.get();
        removable(view).forEach(instance -> index.put(instance, removalAtMillis(instance, view)));
    }

    private static Stream<Instance> removable(CatalogView view) {
        return view.image().services().values().stream()
                .flatMap(service -> service.instances().values().stream())
                .filter(CriticalInstanceRemover::isRemovable);
    }

    @Override
    public void endTerm() {
        current = null;
        changed.clear();
        index = new CriticalInstanceIndex();
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        Supplier<CatalogView> views = current;
        if (views == null || !catchUp(views)) {
            return List.of();
        }
        List<Long> leaseIds = new ArrayList<>();
        for (InstanceKey key : index.due(timeMillis, MAX_PER_TICK)) {
            refresh(key, views.get()).ifPresent(instance -> evaluate(instance, view, timeMillis, leaseIds));
        }
        return leaseIds.isEmpty() ? List.of() : List.of(new RemoveCritical(term, leaseIds));
    }

    /** Reindexes changed instances, and returns true if none remain. A mass failure must not be evaluated on a partial index. */
    private boolean catchUp(Supplier<CatalogView> views) {
        for (int i = 0; i < MAX_PER_TICK; i++) {
            InstanceKey key = changed.pollFirst();
            if (key == null) {
                return true;
            }
            // Get the view after polling the key, so that the view includes the change.
            refresh(key, views.get());
        }
        return false;
    }

    private Optional<Instance> refresh(InstanceKey key, CatalogView view) {
        Optional<Instance> found =
                view.find(key).map(InstanceView::instance).filter(CriticalInstanceRemover::isRemovable);
        found.ifPresentOrElse(
                instance -> index.put(instance, removalAtMillis(instance, view)), () -> index.remove(key));
        return found;
    }

    private void evaluate(Instance instance, CatalogView view, long timeMillis, List<Long> leaseIds) {
        long overdueMillis = timeMillis - removalAtMillis(instance, view);
        if (overdueMillis < 0) {
            return;
        }
        ClusterSettings settings = view.image().scalars().settings();
        boolean deferred = overdueMillis < settings.maxPreservationMillis()
                && index.isMassFailure(instance.spec().zone(), settings);
        if (deferred) {
            // Defer for the full time even if the mass failure ends sooner, because some instances recover later than
            // others.
            index.defer(instance, timeMillis - overdueMillis + settings.maxPreservationMillis());
        } else if (view.isPreserved(instance.key().service())) {
            index.put(instance, timeMillis + LeaseExpirer.PRESERVED_POLL_MILLIS);
        } else {
            leaseIds.add(instance.leaseId());
            index.put(instance, timeMillis + LeaseExpirer.RETRY_MILLIS);
        }
    }

    private static long removalAtMillis(Instance instance, CatalogView view) {
        return instance.criticalRemovalAtMillis(view.image().scalars().graceUntilMillis(), view.featureLevel());
    }

    private static boolean isRemovable(Instance instance) {
        for (HealthCheck check : instance.spec().checks()) {
            if (check.removeAfterMillis() != HealthCheck.NEVER_REMOVE) {
                return true;
            }
        }
        return false;
    }
}

package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RemoveCritical;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.state.Service;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.LeaderDuty;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the removal of instances whose checks stay critical, on the leader.
 *
 * <p>It reads the catalog once a term, and after that only instances that changed or are due. When most of a place is critical, the
 * network is the likelier cause, and an instance without heartbeats would never learn that it must register again. So those wait for
 * the longest hold more; they are DOWN meanwhile. Waiting is always safe, so this caution needs no place in the log.
 *
 * <p>Its methods are called by the thread that proposes, {@link #changed} by that of apply.
 */
public final class CriticalRemover implements LeaderDuty {
    /** Of changed and of due instances in one tick: one command's worth, so that renewals do not wait for all the dead. */
    private static final int MAX_LOOKS = RemoveCritical.MAX_LEASES;

    /** Each instance once, however often it changes. */
    private final NavigableSet<InstanceKey> changed = new ConcurrentSkipListSet<>();

    /** Null while this node does not lead. */
    private volatile @Nullable Supplier<CatalogView> current;

    private CriticalIndex index = new CriticalIndex();
    private long term;

    /** Notes the instances of its concern that a command changed. */
    public void changed(ChangeSet changes) {
        if (current == null) {
            return;
        }
        for (Change change : changes.changes()) {
            if ((change.before() != null && isWatched(change.before().instance()))
                    || (change.after() != null && isWatched(change.after().instance()))) {
                changed.add(change.key());
            }
        }
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> views) {
        endTerm();
        term = newTerm;
        // Apply publishes a view before it reports the changes: what the next view lacks will be reported.
        current = views;
        CatalogView view = views.get();
        for (Service service : view.image().services().values()) {
            service.instances().values().stream()
                    .filter(CriticalRemover::isWatched)
                    .forEach(instance -> index.put(instance, removalAtMillis(instance, view)));
        }
    }

    @Override
    public void endTerm() {
        current = null;
        changed.clear();
        index = new CriticalIndex();
    }

    @Override
    public List<Command> due(CatalogView view, long timeMillis) {
        Supplier<CatalogView> views = current;
        if (views == null || !catchUp(views)) {
            return List.of();
        }
        List<Long> leaseIds = new ArrayList<>();
        for (InstanceKey key : index.due(timeMillis, MAX_LOOKS)) {
            refresh(key, views.get()).ifPresent(instance -> look(instance, view, timeMillis, leaseIds));
        }
        return leaseIds.isEmpty() ? List.of() : List.of(new RemoveCritical(term, leaseIds));
    }

    /** True when the index knows all changes: a storm is not judged by a part of them. */
    private boolean catchUp(Supplier<CatalogView> views) {
        for (int i = 0; i < MAX_LOOKS; i++) {
            InstanceKey key = changed.pollFirst();
            if (key == null) {
                return true;
            }
            // A view taken after the key, which has the change.
            refresh(key, views.get());
        }
        return false;
    }

    private Optional<Instance> refresh(InstanceKey key, CatalogView view) {
        Optional<Instance> found = view.find(key).map(InstanceView::instance).filter(CriticalRemover::isWatched);
        found.ifPresentOrElse(
                instance -> index.put(instance, removalAtMillis(instance, view)), () -> index.remove(key));
        return found;
    }

    private void look(Instance instance, CatalogView view, long timeMillis, List<Long> leaseIds) {
        long overdueMillis = timeMillis - removalAtMillis(instance, view);
        if (overdueMillis < 0) {
            return;
        }
        ClusterSettings settings = view.image().scalars().settings();
        boolean spared = overdueMillis < settings.maxHoldMillis()
                && index.isStorm(instance.spec().zone(), settings);
        if (spared) {
            // Whole, also when the storm ends before: the last to recover are no more dead than the first.
            index.spare(instance, timeMillis - overdueMillis + settings.maxHoldMillis());
        } else if (view.holds(instance.key().service())) {
            index.put(instance, timeMillis + LeaseExpirer.LOOK_AT_HELD_MILLIS);
        } else {
            leaseIds.add(instance.leaseId());
            index.put(instance, timeMillis + LeaseExpirer.LOOK_AGAIN_MILLIS);
        }
    }

    private static long removalAtMillis(Instance instance, CatalogView view) {
        return instance.criticalRemovalAtMillis(view.image().scalars().graceUntilMillis());
    }

    private static boolean isWatched(Instance instance) {
        for (Check check : instance.spec().checks()) {
            if (check.removeAfterMillis() != Check.NEVER_REMOVE) {
                return true;
            }
        }
        return false;
    }
}

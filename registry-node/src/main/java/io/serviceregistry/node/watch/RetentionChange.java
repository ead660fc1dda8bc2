package io.serviceregistry.node.watch;

import static java.util.Objects.requireNonNull;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An event in the change log of the watches, with the state of the services in self-preservation before and after one change set.
 *
 * <p>Whether a retained instance is healthy depends on the other instances that a watch selects. So the first live instance, and the loss
 * of the last one, also change the retained instances for that watch, although the change set does not list them. Thread-safe.
 */
final class RetentionChange implements Change {

    /** The instances of a service that can get calls, by id. Successive versions share most of their memory. */
    record Candidates(
            PersistentSortedMap<String, InstanceView> live, PersistentSortedMap<String, InstanceView> retained) {
        static Candidates of(List<InstanceView> instances) {
            Candidates all = new Candidates(PersistentSortedMap.empty(), PersistentSortedMap.empty());
            for (InstanceView instance : instances) {
                all = all.with(instance.instance().key().instanceId(), instance);
            }
            return all;
        }

        Candidates with(String id, @Nullable InstanceView instance) {
            return new Candidates(
                    live.with(id, instance != null && instance.isKnownAlive() ? instance : null),
                    retained.with(id, instance != null && instance.isRetained() ? instance : null));
        }

        private boolean hasLive(WatchFilter filter) {
            for (InstanceView instance : live.values()) {
                if (filter.selector().test(instance)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Whether a watch selects a live instance of a service, before and after the change set. */
    private record Liveness(boolean before, boolean after) {}

    private final List<InstanceChange> changes;
    private final Map<ServiceKey, Candidates> before;
    private final Map<ServiceKey, Candidates> after;

    /** The watches that are sending this list share it. The reference is weak, because the change log does not count its size. */
    private WeakReference<@Nullable List<InstanceChange>> withUnchanged = new WeakReference<>(null);

    /** Both maps must have the same keys. */
    RetentionChange(
            List<InstanceChange> changes, Map<ServiceKey, Candidates> before, Map<ServiceKey, Candidates> after) {
        this.changes = changes;
        this.before = before;
        this.after = after;
    }

    /**
     * The instance changes of a change set as one watch sees them.
     *
     * @param maxSize an upper bound on their number
     */
    record Seen(int maxSize, Iterable<InstanceChange> changes) {}

    /** Returns the changes for a watch, sorted by key. They may include services that the filter does not cover. */
    static Seen seenThrough(WatchFilter filter, ChangeSet set) {
        if (set.events().size() > set.changes().size()
                && set.events().get(set.events().size() - 1) instanceof RetentionChange retention) {
            return retention.seenThrough(filter);
        }
        return new Seen(set.changes().size(), set.changes());
    }

    private Seen seenThrough(WatchFilter filter) {
        Map<ServiceKey, Liveness> services = new HashMap<>();
        covered(filter, changes)
                .filter(change -> selects(filter, change.before()) || selects(filter, change.after()))
                .map(change -> change.key().service())
                .filter(before::containsKey)
                .forEach(service -> services.computeIfAbsent(
                        service,
                        first -> new Liveness(
                                requireNonNull(before.get(service)).hasLive(filter),
                                requireNonNull(after.get(service)).hasLive(filter))));
        List<InstanceChange> all =
                services.values().stream().anyMatch(live -> live.before() != live.after()) ? withUnchanged() : changes;
        return new Seen(
                all.size(),
                () -> covered(filter, all)
                        .flatMap(change ->
                                findSeen(change, services.get(change.key().service())).stream())
                        .iterator());
    }

    private static Optional<InstanceChange> findSeen(InstanceChange change, @Nullable Liveness live) {
        boolean before = live != null && live.before();
        boolean after = live != null && live.after();
        return before == after && isUnchanged(change.before(), change.after())
                ? Optional.empty()
                : Optional.of(new InstanceChange(
                        change.key(),
                        besideLive(change.before(), before),
                        besideLive(change.after(), after),
                        change.reason()));
    }

    /** Returns the changes, and one without an effect for each other retained instance of their services. */
    private synchronized List<InstanceChange> withUnchanged() {
        List<InstanceChange> shared = withUnchanged.get();
        if (shared != null) {
            return shared;
        }
        List<InstanceChange> all = new ArrayList<>(changes);
        after.forEach((service, now) -> now.retained().forEach((id, instance) -> {
            if (isUnchanged(requireNonNull(before.get(service)).retained().get(id), instance)) {
                all.add(new InstanceChange(instance.instance().key(), instance, instance, ChangeReason.HELD));
            }
        }));
        all.sort(Comparator.comparing(InstanceChange::key));
        withUnchanged = new WeakReference<>(all);
        return all;
    }

    private static Stream<InstanceChange> covered(WatchFilter filter, List<InstanceChange> changes) {
        return changes.stream().filter(change -> filter.covers(change.key().service()));
    }

    private static boolean selects(WatchFilter filter, @Nullable InstanceView instance) {
        return instance != null && filter.selector().test(instance);
    }

    /** Compares by identity, because a change set has a new view of every instance that it lists. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isUnchanged(@Nullable InstanceView before, @Nullable InstanceView after) {
        return before == after;
    }

    private static @Nullable InstanceView besideLive(@Nullable InstanceView instance, boolean anyLive) {
        return instance == null ? null : instance.besideLive(anyLive);
    }
}

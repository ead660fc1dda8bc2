package io.serviceregistry.node.checks;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of the health checks in the catalog. The apply thread only marks changed instances as dirty. The health check thread re-reads
 * them from the view, and owns all other state. The whole catalog is re-read after a snapshot is installed, or if too many instances are
 * dirty.
 */
final class CheckIndex {
    private static final int MAX_NOTED = 100_000; // beyond this, a full scan is as fast

    private final Set<InstanceKey> noted = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean allNoted = new AtomicBoolean();
    private final Map<InstanceKey, Instance> checked = new HashMap<>();
    private final Set<ProbedCheck> probed = new HashSet<>();
    private final CheckCounts counts;

    CheckIndex(CheckCounts counts) {
        this.counts = counts;
    }

    /** Marks changed instances that have health checks as dirty, and returns true if there were any. Called on the apply thread. */
    boolean note(List<ChangeSet> sets) {
        boolean any = false;
        for (ChangeSet set : sets) {
            for (Change change : set.changes()) {
                if (hasChecks(change.before()) || hasChecks(change.after())) {
                    any = true;
                    if (noted.size() < MAX_NOTED) {
                        noted.add(change.key());
                    } else {
                        noteAll();
                    }
                }
            }
        }
        return any;
    }

    void noteAll() {
        allNoted.set(true);
    }

    /** Re-reads each dirty instance from a view taken after it was marked, and reports the probed checks that were added or removed. */
    void catchUp(Supplier<CatalogView> views, Consumer<ProbedCheck> cameOrWent) {
        if (allNoted.getAndSet(false)) {
            noted.addAll(checked.keySet());
            views.get().image().services().values().stream()
                    .flatMap(service -> service.instances().values().stream())
                    .filter(instance -> !instance.spec().checks().isEmpty())
                    .forEach(instance -> noted.add(instance.key()));
        }
        for (InstanceKey key : noted) {
            noted.remove(key);
            Instance now = views.get()
                    .find(key)
                    .filter(CheckIndex::hasChecks)
                    .map(InstanceView::instance)
                    .orElse(null);
            List<ProbedCheck> before = count(now == null ? checked.remove(key) : checked.put(key, now), -1);
            List<ProbedCheck> after = count(now, 1);
            for (ProbedCheck check : before) {
                if (!after.contains(check) && probed.remove(check)) {
                    cameOrWent.accept(check);
                }
            }
            for (ProbedCheck check : after) {
                if (probed.add(check)) {
                    cameOrWent.accept(check);
                }
            }
        }
    }

    Set<ProbedCheck> probed() {
        return Collections.unmodifiableSet(probed);
    }

    Optional<ProbedCheck> find(InstanceKey key, long fingerprint) {
        return Stream.ofNullable(checked.get(key))
                .flatMap(instance -> ProbedCheck.of(instance).stream())
                .filter(check -> check.fingerprint() == fingerprint)
                .findFirst();
    }

    /** Adds {@code sign} to the status counters for each health check of an instance, and returns its checks that have a probe. */
    private List<ProbedCheck> count(@Nullable Instance instance, int sign) {
        if (instance == null) {
            return List.of();
        }
        instance.spec().checks().forEach(check -> counts.checks(check.status()).add(sign));
        return ProbedCheck.of(instance);
    }

    private static boolean hasChecks(@Nullable InstanceView view) {
        return view != null && !view.instance().spec().checks().isEmpty();
    }
}

package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The change history of a view, by service. Readers derive it, so that apply pays nothing for it. Immutable and thread-safe.
 *
 * <p>An index is derived from the latest one, by reading only the records that were added or evicted since. It is built from the whole history
 * if there is no such index, or if the histories are unrelated, as after a restore. So it must not be requested on an event loop.
 */
public final class HistoryIndex {
    private static final HistoryIndex EMPTY = new HistoryIndex(TreePMap.empty(), Map.of(), List.of());

    /** Only saves work: every use checks that it fits the view. */
    private static volatile SoftReference<@Nullable HistoryIndex> latest = new SoftReference<>(null);

    /**
     * The changes of one service.
     *
     * @param all oldest first, and never empty
     */
    public record Changes(
            List<ChangeHistoryRecord> all, @Nullable ChangeHistoryRecord lastRemoval) {
        private static Changes of(List<ChangeHistoryRecord> all) {
            for (int i = all.size() - 1; i >= 0; i--) {
                ChangeReason reason = all.get(i).reason();
                if (reason == ChangeReason.EXPIRED || reason == ChangeReason.DEREGISTERED) {
                    return new Changes(all, all.get(i));
                }
            }
            return new Changes(all, null);
        }

        public ChangeHistoryRecord last() {
            return all.get(all.size() - 1);
        }
    }

    private final TreePMap<Long, ChangeHistoryRecord> history;
    private final Map<ServiceKey, Changes> services;
    private final List<ChangeHistoryRecord> losses;

    private HistoryIndex(
            TreePMap<Long, ChangeHistoryRecord> history,
            Map<ServiceKey, Changes> services,
            List<ChangeHistoryRecord> losses) {
        this.history = history;
        this.services = services;
        this.losses = losses;
    }

    public static HistoryIndex of(CatalogView view) {
        TreePMap<Long, ChangeHistoryRecord> history = view.image().history();
        if (history.isEmpty()) {
            return EMPTY;
        }
        HistoryIndex base = latest.get();
        HistoryIndex index = base == null ? null : base.advancedTo(history);
        if (index == null) {
            index = EMPTY.with(history, history.values(), List.of());
        }
        latest = new SoftReference<>(index);
        return index;
    }

    /** Returns the changes below a number that may be in a scope, newest first. Omits those of other services if the scope names one. */
    public static Stream<ChangeHistoryRecord> newestFirst(CatalogView view, IncidentScope scope, long before) {
        if (scope.service().isEmpty() || scope.namespace().isEmpty()) {
            return view.image().history().headMap(before, false).descendingMap().values().stream();
        }
        List<ChangeHistoryRecord> all = of(view).changesOf(new ServiceKey(scope.namespace(), scope.service()));
        return IntStream.rangeClosed(1, all.size())
                .mapToObj(i -> all.get(all.size() - i))
                .dropWhile(change -> change.number() >= before);
    }

    /** Returns the services that have a change, in no particular order. */
    public Map<ServiceKey, Changes> services() {
        return services;
    }

    /** Returns the changes of a service, oldest first. */
    public List<ChangeHistoryRecord> changesOf(ServiceKey service) {
        Changes changes = services.get(service);
        return changes == null ? List.of() : changes.all();
    }

    /** Returns the wall-clock time at which a service changed in a revision, or 0 if the history does not have it. */
    public long wallMillisOf(ServiceKey service, long revision) {
        List<ChangeHistoryRecord> all = changesOf(service);
        int low = 0;
        int high = all.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (all.get(middle).revision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < all.size() && all.get(low).revision() == revision
                ? all.get(low).wallMillis()
                : 0;
    }

    /** Returns the changes that record a loss, also of a Consul node, oldest first. */
    public List<ChangeHistoryRecord> losses() {
        return losses;
    }

    /** Returns the index of a later history, or null if that differs from this one by more than new records and their evictions. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable HistoryIndex advancedTo(TreePMap<Long, ChangeHistoryRecord> later) {
        if (later == history) {
            return this;
        }
        var last = history.lastEntry();
        if (later.get(last.getKey()) != last.getValue()) {
            return null;
        }
        HistoryIndex index = with(
                later,
                later.tailMap(last.getKey(), false).values(),
                history.headMap(later.firstKey(), false).values());
        int size = index.services.values().stream()
                .mapToInt(changes -> changes.all().size())
                .sum();
        return size == later.size() ? index : null;
    }

    /** A service loses its oldest records, either because they are the oldest of all, or because it has too many new ones. */
    private HistoryIndex with(
            TreePMap<Long, ChangeHistoryRecord> later,
            Collection<ChangeHistoryRecord> added,
            Collection<ChangeHistoryRecord> oldest) {
        Map<ServiceKey, List<ChangeHistoryRecord>> changed = added.stream()
                .collect(Collectors.groupingBy(change -> change.key().service(), HashMap::new, Collectors.toList()));
        oldest.forEach(change -> changed.putIfAbsent(change.key().service(), List.of()));
        Map<ServiceKey, Changes> next = new HashMap<>(services);
        changed.forEach((service, news) -> {
            List<ChangeHistoryRecord> all = Stream.concat(
                            changesOf(service).stream().dropWhile(change -> !later.containsKey(change.number())),
                            news.stream())
                    .toList();
            next.compute(service, (key, previous) -> all.isEmpty() ? null : Changes.of(all));
        });
        return new HistoryIndex(
                later,
                Collections.unmodifiableMap(next),
                Stream.concat(
                                losses.stream()
                                        .filter(change -> !changed.containsKey(
                                                        change.key().service())
                                                || later.containsKey(change.number())),
                                added.stream().filter(change -> change.trace().lost()))
                        .toList());
    }
}

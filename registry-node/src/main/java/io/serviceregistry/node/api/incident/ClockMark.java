package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A moment that is known in both registry time and wall-clock time. An instance has the registry times of its changes, and the history has
 * their wall-clock times, so all nodes report the same marks, also after a restart.
 */
public record ClockMark(long registryMillis, long wallMillis) {
    /** A mark is omitted if the previous one predicts its wall-clock time this well. */
    private static final long MAX_ERROR_MILLIS = 500;

    /**
     * Returns the marks of a service's instances, oldest first: the first and the last of each period in which registry time did not pause.
     * Must not run on an event loop.
     */
    public static List<ClockMark> listIn(CatalogView view, ServiceKey service) {
        HistoryIndex history = HistoryIndex.of(view);
        List<ClockMark> all = view.findService(service).stream()
                .flatMap(found -> found.instances().values().stream())
                .flatMap(instance -> of(instance, history))
                .filter(mark -> mark.wallMillis > 0)
                .distinct()
                .sorted(Comparator.comparingLong(ClockMark::registryMillis))
                .toList();
        List<ClockMark> kept = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if (kept.isEmpty()
                    || i == all.size() - 1
                    || !kept.getLast().predicts(all.get(i))
                    || !kept.getLast().predicts(all.get(i + 1))) {
                kept.add(all.get(i));
            }
        }
        return kept;
    }

    private static Stream<ClockMark> of(Instance instance, HistoryIndex history) {
        ServiceKey service = instance.key().service();
        return Stream.of(
                new ClockMark(
                        instance.registeredAtMillis(), history.wallMillisOf(service, instance.registeredRevision())),
                new ClockMark(instance.modifiedAtMillis(), history.wallMillisOf(service, instance.modifiedRevision())));
    }

    private boolean predicts(ClockMark later) {
        return Math.abs((later.wallMillis - wallMillis) - (later.registryMillis - registryMillis)) < MAX_ERROR_MILLIS;
    }
}

package io.serviceregistry.node.service;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.watch.ChangeHistory;
import io.serviceregistry.node.watch.ChangeHistory.Past;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The services, instances and recent changes of a namespace that one caller may see at one revision. Thread-safe. Listing may be slow. */
public final class NamespaceView {
    private static final int CHANGES_AT_A_TIME = 1_000;

    /** A cache key for a caller's visibility. Callers with equal keys see the same services and can share a response. */
    public record Audience(long rightsRevision, List<String> services) {}

    /**
     * Recent catalog changes, newest first.
     *
     * @param revision the revision up to which changes are included; the change history lags slightly behind the views
     */
    public record Recent(List<Change> changes, long revision) {}

    private final ReadView from;
    private final String namespace;
    private final ChangeHistory history;

    NamespaceView(ReadView from, String namespace, ChangeHistory history) {
        this.from = from;
        this.namespace = namespace;
        this.history = history;
    }

    public ReadView from() {
        return from;
    }

    public Audience audience() {
        return new Audience(
                from.view().image().access().revision(), from.rights().shownIn(namespace));
    }

    /** Passes each visible service and the revision of its last change to a consumer. */
    public void forEachService(ObjLongConsumer<ServiceKey> each) {
        from.services(namespace, "", Integer.MAX_VALUE)
                .forEach(service -> each.accept(service.key(), service.modifiedRevision()));
    }

    /** Returns the instances, regardless of status, of the visible services whose names match the predicate. */
    public Stream<InstanceView> instances(Predicate<String> wanted) {
        return from.services(namespace, "", Integer.MAX_VALUE).stream()
                .filter(service -> wanted.test(service.key().service()))
                .flatMap(service -> from.view().views(service).stream());
    }

    /** Returns the changes from a registry time up to this view's revision, as far as this node retains them. */
    public Recent changesSince(long sinceMillis) {
        long revision = from.state().revision();
        ChangeHistory.Page page = history.before(revision, Integer.MAX_VALUE, any -> true, CHANGES_AT_A_TIME);
        long known = Math.min(revision, page.newestRevision());
        List<Change> changes = new ArrayList<>();
        while (true) {
            page.changes().stream()
                    .filter(past -> past.timeMillis() >= sinceMillis
                            && shows(past.change().key().service()))
                    .forEach(past -> changes.add(past.change()));
            Past last = page.mayHaveMore() ? page.changes().get(CHANGES_AT_A_TIME - 1) : null;
            if (last == null || last.timeMillis() < sinceMillis) {
                return new Recent(changes, known);
            }
            page = history.before(last.revision(), last.index(), any -> true, CHANGES_AT_A_TIME);
        }
    }

    private boolean shows(ServiceKey service) {
        return service.namespace().equals(namespace) && from.rights().show(service);
    }
}

package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeLogView.HistoryItem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The services, instances and recent changes of a namespace that one caller may see at one revision. Thread-safe. Listing may be slow. */
public final class AuthorizedNamespaceView {
    private static final int CHANGE_BATCH_SIZE = 1_000;

    /** A cache key for a caller's visibility. Callers with equal keys see the same services and can share a response. */
    public record VisibilityKey(long permissionsRevision, List<String> services) {}

    /**
     * Recent catalog changes, newest first.
     *
     * @param revision the revision up to which changes are included; the change history lags slightly behind the views
     */
    public record RecentChanges(List<InstanceChange> changes, long revision) {}

    private final AuthorizedReadView from;
    private final String namespace;
    private final ChangeLogView history;

    public AuthorizedNamespaceView(AuthorizedReadView from, String namespace, ChangeLogView history) {
        this.from = from;
        this.namespace = namespace;
        this.history = history;
    }

    public AuthorizedReadView from() {
        return from;
    }

    public String namespace() {
        return namespace;
    }

    public VisibilityKey visibilityKey() {
        return new VisibilityKey(
                from.view().image().access().revision(), from.permissions().visiblePatterns(namespace));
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
    public RecentChanges changesSince(long sinceMillis) {
        long revision = from.state().revision();
        ChangeLogView.Page page = history.before(revision, Integer.MAX_VALUE, any -> true, CHANGE_BATCH_SIZE);
        long known = Math.min(revision, page.newestRevision());
        List<InstanceChange> changes = new ArrayList<>();
        while (true) {
            page.changes().stream()
                    .filter(past -> past.timeMillis() >= sinceMillis
                            && isVisible(past.change().key().service()))
                    .forEach(past -> changes.add(past.change()));
            HistoryItem last = page.mayHaveMore() ? page.changes().get(CHANGE_BATCH_SIZE - 1) : null;
            if (last == null || last.timeMillis() < sinceMillis) {
                return new RecentChanges(changes, known);
            }
            page = history.before(last.revision(), last.index(), any -> true, CHANGE_BATCH_SIZE);
        }
    }

    private boolean isVisible(ServiceKey service) {
        return service.namespace().equals(namespace) && from.permissions().canDiscover(service);
    }
}

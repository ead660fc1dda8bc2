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

/** What one caller may see of a namespace in one state, and what has changed there lately. Any thread; what it lists takes time. */
public final class NamespaceView {
    private static final int CHANGES_AT_A_TIME = 1_000;

    /** Callers with equal ones see the same of every state, and may share an answer. */
    public record Audience(long rightsRevision, List<String> services) {}

    /**
     * Changes, the newest first.
     *
     * @param revision up to which they are known: the history follows the views a moment later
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

    /** Tells of each service, with the revision of its last change. */
    public void forEachService(ObjLongConsumer<ServiceKey> each) {
        from.services(namespace, "", Integer.MAX_VALUE)
                .forEach(service -> each.accept(service.key(), service.modifiedRevision()));
    }

    /** The instances of the services whose names are wanted, in whatever status. */
    public Stream<InstanceView> instances(Predicate<String> wanted) {
        return from.services(namespace, "", Integer.MAX_VALUE).stream()
                .filter(service -> wanted.test(service.key().service()))
                .flatMap(service -> from.view().views(service).stream());
    }

    /** The changes from a registry time up to this state, as far back as this node keeps them. */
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

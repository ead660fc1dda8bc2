package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.watch.ChangeHistory;
import io.serviceregistry.node.watch.ChangeHistory.Past;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the recent catalog changes that this node retains in memory for watches, with pagination. Thread-safe and non-blocking. */
public final class PastChanges {
    /** Maximum number of changes per page. */
    public static final int MAX_PAGE_SIZE = 1_000;

    static final int DEFAULT_PAGE_SIZE = 100;

    /**
     * A page of catalog changes, newest first.
     *
     * @param nextPageToken the token for older changes; empty if there are none
     * @param oldestRevision the oldest revision that is retained
     * @param newestRevision the newest revision that was searched
     */
    public record Page(
            ReadView from, List<Past> changes, String nextPageToken, long oldestRevision, long newestRevision) {}

    private final String clusterId;
    private final Reads reads;
    private final ChangeHistory history;

    public PastChanges(
            String clusterId, ReadConsistency consistency, AdmissionControl admission, ChangeHistory history) {
        this.clusterId = clusterId;
        this.reads = new Reads(consistency, admission);
        this.history = history;
    }

    /**
     * Returns a page of recent changes. Fails like the methods of {@link Discovery}.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<Page> page(Caller caller, ChangesQuery query, long pageSize, String pageToken) {
        String namespace = InstanceRules.namespace("namespace", query.namespace());
        FieldRules.optionalName("service", query.service(), InstanceRules.MAX_NAME_BYTES);
        if (!query.instanceId().isEmpty()) {
            FieldRules.visible("instance_id", query.instanceId(), InstanceRules.MAX_NAME_BYTES);
        }
        FieldRules.number("since_millis", query.sinceMillis(), 0, Long.MAX_VALUE);
        FieldRules.number("until_millis", query.untilMillis(), 0, Long.MAX_VALUE);
        int size = (int) FieldRules.number("page_size", pageSize, 0, MAX_PAGE_SIZE);
        PageTokens tokens = PageTokens.ofChanges(clusterId, reads.admission().foundingId(), query);
        Place place = pageToken.isEmpty() ? Place.NEWEST : Place.read(tokens, pageToken);
        return reads.view(caller, Need.of(Verb.DISCOVER, Scope.somethingIn(namespace)), ReadOptions.LOCAL)
                .thenApply(from -> page(
                        from,
                        tokens,
                        history.before(
                                place.revision(),
                                place.index(),
                                past -> isWanted(past, namespace, query)
                                        && from.rights()
                                                .show(past.change().key().service()),
                                size == 0 ? DEFAULT_PAGE_SIZE : size)));
    }

    /** Returns a view of a namespace and its recent changes. Fails like the methods of {@link Discovery}. */
    public CompletableFuture<NamespaceView> namespace(Caller caller, String namespace, ReadOptions read) {
        String checked = InstanceRules.namespace("namespace", namespace);
        return reads.view(caller, Need.of(Verb.DISCOVER, Scope.somethingIn(checked)), read)
                .thenApply(from -> new NamespaceView(from, checked, history));
    }

    private static Page page(ReadView from, PageTokens tokens, ChangeHistory.Page found) {
        from.requireKnown(() -> !found.changes().isEmpty());
        return new Page(
                from,
                found.changes(),
                found.mayHaveMore()
                        ? tokens.after(
                                Place.of(found.changes().get(found.changes().size() - 1))
                                        .text())
                        : "",
                found.oldestRevision(),
                found.newestRevision());
    }

    private static boolean isWanted(Past past, String namespace, ChangesQuery query) {
        InstanceKey key = past.change().key();
        return key.service().namespace().equals(namespace)
                && key.service().service().contains(query.service())
                && key.instanceId().contains(query.instanceId())
                && (query.reasons().isEmpty()
                        || query.reasons().contains(past.change().reason()))
                && past.timeMillis() >= query.sinceMillis()
                && (query.untilMillis() == 0 || past.timeMillis() <= query.untilMillis());
    }

    /** The position of the last change on a page. The next page continues with older changes. */
    private record Place(long revision, int index) {
        static final Place NEWEST = new Place(Long.MAX_VALUE, 0);

        static Place of(Past past) {
            return new Place(past.revision(), past.index());
        }

        static Place read(PageTokens tokens, String token) {
            String[] numbers = tokens.read(token).split("\\.", 2);
            return new Place(tokens.number(numbers[0]), tokens.index(numbers[numbers.length - 1]));
        }

        String text() {
            return revision + "." + index;
        }
    }
}

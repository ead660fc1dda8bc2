package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.RecentChangesQuery;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeLogView.HistoryItem;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the recent catalog changes that this node retains in memory for watches, with pagination. Thread-safe and non-blocking. */
public final class RecentChangesReader {

    /**
     * A page of catalog changes, newest first.
     *
     * @param nextPageToken the token for older changes; empty if there are none
     * @param oldestRevision the oldest revision that is retained
     * @param newestRevision the newest revision that was searched
     */
    public record Page(
            AuthorizedReadView from,
            List<HistoryItem> changes,
            String nextPageToken,
            long oldestRevision,
            long newestRevision) {}

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final ChangeLogView history;

    public RecentChangesReader(
            String clusterId, ConsistentViewProvider consistency, AdmissionControl admission, ChangeLogView history) {
        this.clusterId = clusterId;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.history = history;
    }

    /**
     * Returns a page of recent changes. Fails like the methods of {@link DiscoveryOperations}.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<Page> page(ApiCaller caller, RecentChangesQuery query, long pageSize, String pageToken) {
        String namespace = InstanceValidator.namespace("namespace", query.namespace());
        FieldValidator.optionalName("service", query.service(), InstanceValidator.MAX_NAME_BYTES);
        if (!query.instanceId().isEmpty()) {
            FieldValidator.visible("instance_id", query.instanceId(), InstanceValidator.MAX_NAME_BYTES);
        }
        FieldValidator.number("since_millis", query.sinceMillis(), 0, Long.MAX_VALUE);
        FieldValidator.number("until_millis", query.untilMillis(), 0, Long.MAX_VALUE);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens =
                PageTokenCodec.ofChanges(clusterId, reads.admission().foundingId(), query);
        Cursor cursor = pageToken.isEmpty() ? Cursor.NEWEST : Cursor.read(tokens, pageToken);
        return reads.view(
                        caller,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceIn(namespace)),
                        ReadConsistencyParameters.LOCAL)
                .thenApply(from -> page(
                        from,
                        tokens,
                        history.before(
                                cursor.revision(),
                                cursor.index(),
                                past -> matches(past, namespace, query)
                                        && from.permissions()
                                                .canDiscover(past.change().key().service()),
                                size)));
    }

    private static Page page(AuthorizedReadView from, PageTokenCodec tokens, ChangeLogView.Page found) {
        from.requireKnown(() -> !found.changes().isEmpty());
        return new Page(
                from,
                found.changes(),
                found.mayHaveMore()
                        ? tokens.after(
                                Cursor.of(found.changes().get(found.changes().size() - 1))
                                        .text())
                        : "",
                found.oldestRevision(),
                found.newestRevision());
    }

    private static boolean matches(HistoryItem past, String namespace, RecentChangesQuery query) {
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
    private record Cursor(long revision, int index) {
        static final Cursor NEWEST = new Cursor(Long.MAX_VALUE, 0);

        static Cursor of(HistoryItem past) {
            return new Cursor(past.revision(), past.index());
        }

        static Cursor read(PageTokenCodec tokens, String token) {
            String[] numbers = tokens.decode(token).split("\\.", 2);
            return new Cursor(tokens.number(numbers[0]), tokens.index(numbers[numbers.length - 1]));
        }

        String text() {
            return revision + "." + index;
        }
    }
}

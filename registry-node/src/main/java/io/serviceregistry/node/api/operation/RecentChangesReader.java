package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeLogView.HistoryItem;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListChangesResponse;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Lists the recent catalog changes that this node retains in memory for watches, with pagination. Thread-safe and non-blocking. */
public final class RecentChangesReader {

    private static final Map<io.serviceregistry.proto.v1.ChangeReason, ChangeReason> REASONS =
            ProtoEnumMapper.fromSchema(
                    ChangeReason.class, io.serviceregistry.proto.v1.ChangeReason.class, "CHANGE_REASON_");

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final ResponseHeaderMapper headers;
    private final ChangeLogView history;

    public RecentChangesReader(
            String clusterId, AuthorizedCatalogReader reads, ResponseHeaderMapper headers, ChangeLogView history) {
        this.clusterId = clusterId;
        this.reads = reads;
        this.headers = headers;
        this.history = history;
    }

    /** Returns a page of recent changes, newest first. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<Supplier<ListChangesResponse>> listChanges(ApiCaller caller, ListChangesRequest request) {
        Set<ChangeReason> reasons = reasons(request);
        String namespace = InstanceValidator.namespaceSelector("namespace", request.getNamespace());
        FieldValidator.optionalName("service", request.getService(), InstanceValidator.MAX_NAME_BYTES);
        if (!request.getInstanceId().isEmpty()) {
            FieldValidator.visible("instance_id", request.getInstanceId(), InstanceValidator.MAX_NAME_BYTES);
        }
        FieldValidator.number("since_millis", request.getSinceMillis(), 0, Long.MAX_VALUE);
        FieldValidator.number("until_millis", request.getUntilMillis(), 0, Long.MAX_VALUE);
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens =
                PageTokenCodec.ofChanges(clusterId, reads.admission().foundingId(), request, reasons);
        Cursor cursor = request.getPageToken().isEmpty() ? Cursor.NEWEST : Cursor.read(tokens, request.getPageToken());
        RequiredPermission need = RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ofList(namespace));
        return reads.view(caller, need, ReadConsistencyParameters.LOCAL).thenApply(from -> {
            Predicate<HistoryItem> wanted = past -> matches(past, namespace, reasons, request)
                    && from.permissions().canDiscover(past.change().key().service());
            ChangeLogView.Page found = history.before(cursor.revision(), cursor.index(), wanted, size);
            from.requireKnown(() -> !found.changes().isEmpty());
            return () -> response(from, tokens, found);
        });
    }

    private ListChangesResponse response(AuthorizedReadView from, PageTokenCodec tokens, ChangeLogView.Page found) {
        List<HistoryItem> changes = found.changes();
        return ListChangesResponse.newBuilder()
                .setHeader(headers.of(from))
                .addAllChanges(changes.stream().map(InstanceProtoMapper::past).toList())
                .setNextPageToken(
                        found.mayHaveMore()
                                ? tokens.after(Cursor.of(changes.get(changes.size() - 1))
                                        .text())
                                : "")
                .setOldestRevision(found.oldestRevision())
                .setNewestRevision(found.newestRevision())
                .build();
    }

    private static Set<ChangeReason> reasons(ListChangesRequest request) {
        Set<ChangeReason> reasons = EnumSet.noneOf(ChangeReason.class);
        for (int i = 0; i < request.getReasonsCount(); i++) {
            reasons.add(RequestFields.requireKnown(
                    "reasons[" + i + ']', REASONS, request.getReasons(i), request.getReasonsValue(i)));
        }
        return reasons;
    }

    private static boolean matches(
            HistoryItem past, String namespace, Set<ChangeReason> reasons, ListChangesRequest request) {
        InstanceKey key = past.change().key();
        return NamespaceSelector.covers(namespace, key.service().namespace())
                && key.service().service().contains(request.getService())
                && key.instanceId().contains(request.getInstanceId())
                && (reasons.isEmpty() || reasons.contains(past.change().reason()))
                && past.timeMillis() >= request.getSinceMillis()
                && (request.getUntilMillis() == 0 || past.timeMillis() <= request.getUntilMillis());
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

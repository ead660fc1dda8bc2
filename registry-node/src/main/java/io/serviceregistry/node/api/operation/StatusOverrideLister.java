package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListWeightOverridesRequest;
import io.serviceregistry.proto.v1.ListWeightOverridesResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Lists the status and weight overrides, with pagination. Thread-safe and non-blocking. */
public final class StatusOverrideLister {

    /** Separates the names in a page token. No valid name contains this character. */
    private static final String SEPARATOR = "\n";

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final ResponseHeaderMapper headers;

    public StatusOverrideLister(String clusterId, AuthorizedCatalogReader reads, ResponseHeaderMapper headers) {
        this.clusterId = clusterId;
        this.reads = reads;
        this.headers = headers;
    }

    /** Returns a page of status overrides, narrowest scope first. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<Supplier<ListOverridesResponse>> listOverrides(
            ApiCaller caller, ListOverridesRequest request) {
        var read = RequestFields.read(request.getRead());
        String only =
                FieldValidator.optionalName("namespace", request.getNamespace(), InstanceValidator.MAX_NAME_BYTES);
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens = PageTokenCodec.ofOverrides(clusterId, only);
        OverrideScope after = request.getPageToken().isEmpty() ? null : scope(tokens.decode(request.getPageToken()));
        return reads.view(caller, permissionToList(only), read).thenApply(from -> {
            var all = from.view().image().overrides();
            Stream<StatusOverride> rest = (after == null ? all : all.tailMap(after, false))
                    .values().stream()
                            .filter(each -> only.isEmpty() || each.scope().coversNamespace(only))
                            .filter(each ->
                                    from.permissions().allows(each.scope().requiredPermission()));
            ResultPage<StatusOverride> page =
                    ResultPage.first(from, rest, size, each -> tokens.after(text(each.scope())));
            return () -> ListOverridesResponse.newBuilder()
                    .setHeader(headers.of(from))
                    .addAllOverrides(page.map(InstanceProtoMapper::listedOverride))
                    .setNextPageToken(page.nextPageToken())
                    .build();
        });
    }

    /** Returns a page of weight overrides. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<Supplier<ListWeightOverridesResponse>> listWeightOverrides(
            ApiCaller caller, ListWeightOverridesRequest request) {
        var read = RequestFields.read(request.getRead());
        String only =
                FieldValidator.optionalName("namespace", request.getNamespace(), InstanceValidator.MAX_NAME_BYTES);
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens = PageTokenCodec.ofWeightOverrides(clusterId, only);
        WeightScope after = request.getPageToken().isEmpty()
                ? new WeightScope(new ServiceKey(only, ""), "", "")
                : weightScope(tokens.decode(request.getPageToken()));
        return reads.view(caller, permissionToList(only), read).thenApply(from -> {
            Stream<WeightOverride> rest = from.view().image().weightOverrides().tailMap(after, false).values().stream()
                    .takeWhile(each ->
                            only.isEmpty() || each.scope().service().namespace().equals(only))
                    .filter(each ->
                            from.permissions().allows(each.scope().enclosing().requiredPermission()));
            ResultPage<WeightOverride> page =
                    ResultPage.first(from, rest, size, each -> tokens.after(text(each.scope())));
            return () -> ListWeightOverridesResponse.newBuilder()
                    .setHeader(headers.of(from))
                    .addAllOverrides(page.map(InstanceProtoMapper::weightOverride))
                    .setNextPageToken(page.nextPageToken())
                    .build();
        });
    }

    private static RequiredPermission permissionToList(String namespace) {
        return RequiredPermission.of(
                AccessVerb.OPERATE,
                namespace.isEmpty() ? AccessScope.ANY_SERVICE : AccessScope.anyServiceIn(namespace));
    }

    private static String text(WeightScope scope) {
        return String.join(
                SEPARATOR,
                scope.service().namespace(),
                scope.service().service(),
                scope.instanceId(),
                scope.selector());
    }

    private static String text(OverrideScope scope) {
        return scope.map(
                key -> String.join(
                        SEPARATOR, key.service().namespace(), key.service().service(), key.instanceId(), ""),
                key -> String.join(SEPARATOR, key.namespace(), key.service()),
                key -> String.join(SEPARATOR, key.namespace(), key.zone(), ""),
                group -> String.join(
                        SEPARATOR,
                        group.namespace(),
                        group.service(),
                        group.host(),
                        group.zone(),
                        group.selector().text()));
    }

    /** Parses the scope of a status override from a page token whose checksum has been verified. */
    private static OverrideScope scope(String text) {
        String[] names = text.split(SEPARATOR, 5); // a selector may contain the separator
        return switch (names.length) {
            case 4 -> OverrideScope.of(InstanceKey.of(names[0], names[1], names[2]));
            case 2 -> OverrideScope.of(new ServiceKey(names[0], names[1]));
            case 3 -> OverrideScope.of(new ZoneKey(names[0], names[1]));
            case 5 -> new InstanceGroup(names[0], names[1], names[2], names[3], new StoredSelector(names[4]));
            default -> throw PageTokenCodec.invalid("namespace");
        };
    }

    private static WeightScope weightScope(String text) {
        String[] names = text.split(SEPARATOR, 4); // the selector may contain the separator
        if (names.length != 4) {
            throw PageTokenCodec.invalid("namespace");
        }
        return new WeightScope(new ServiceKey(names[0], names[1]), names[2], names[3]);
    }
}

package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.InvalidPageTokenException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.auth.RateLimitExceededException;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Lists the status and weight overrides, with pagination. Thread-safe and non-blocking. */
public final class StatusOverrideLister {

    /** Maximum time by which counting the affected instances may delay the response to setting a status override. */
    private static final Duration COUNT_TIMEOUT = Duration.ofMillis(500);

    /** Separates the names in a page token. No valid name contains this character. */
    private static final String SEPARATOR = "\n";

    /** A page of status overrides, narrowest scope first. {@code nextPageToken} is empty on the last page. */
    public record Page(AuthorizedReadView from, List<StatusOverride> overrides, String nextPageToken) {}

    /** A page of weight overrides. {@code nextPageToken} is empty on the last page. */
    public record WeightPage(AuthorizedReadView from, List<WeightOverride> overrides, String nextPageToken) {}

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final Executor scans;

    /** @param scans counts the instances of a service or a zone, which would delay other calls on a shared thread */
    public StatusOverrideLister(
            String clusterId, ConsistentViewProvider consistency, AdmissionControl admission, Executor scans) {
        this.scans = scans;
        this.clusterId = clusterId;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
    }

    /**
     * Returns a page of status overrides. Fails like the methods of {@link DiscoveryOperations}.
     *
     * @param namespace the namespace to list; empty for all
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<Page> page(
            ApiCaller caller, String namespace, long pageSize, String pageToken, ReadConsistencyParameters read) {
        String only = FieldValidator.optionalName("namespace", namespace, InstanceValidator.MAX_NAME_BYTES);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofOverrides(clusterId, only);
        OverrideScope after = pageToken.isEmpty() ? null : scope(tokens.decode(pageToken));
        return reads.view(caller, permissionToList(only), read)
                .thenApply(from -> page(from, only, size, after, tokens));
    }

    /** Returns a page of weight overrides, with the parameters of {@link #page}. */
    public CompletableFuture<WeightPage> weightPage(
            ApiCaller caller, String namespace, long pageSize, String pageToken, ReadConsistencyParameters read) {
        String only = FieldValidator.optionalName("namespace", namespace, InstanceValidator.MAX_NAME_BYTES);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofWeightOverrides(clusterId, only);
        WeightScope after = pageToken.isEmpty()
                ? new WeightScope(new ServiceKey(only, ""), "", "")
                : weightScope(tokens.decode(pageToken));
        return reads.view(caller, permissionToList(only), read).thenApply(from -> {
            List<WeightOverride> found = from.view().image().weightOverrides().tailMap(after, false).values().stream()
                    .takeWhile(each ->
                            only.isEmpty() || each.scope().service().namespace().equals(only))
                    .filter(each ->
                            from.permissions().allows(each.scope().enclosing().requiredPermission()))
                    .limit(size + 1L)
                    .toList();
            from.requireKnown(() -> !found.isEmpty());
            return found.size() <= size
                    ? new WeightPage(from, found, "")
                    : new WeightPage(
                            from,
                            found.subList(0, size),
                            tokens.after(text(found.get(size - 1).scope())));
        });
    }

    /**
     * Returns the number of instances in the scope of a status override that was just set at {@code revision}, or empty if this node does
     * not reach that revision in time or rejects the read.
     */
    public CompletableFuture<OptionalInt> countInstances(ApiCaller caller, OverrideScope scope, long revision) {
        OverrideScope checked = InstanceValidator.scope(scope);
        ApiCaller shortTimeout = caller.withTimeout(caller.timeoutAtMost(COUNT_TIMEOUT));
        try {
            return reads.view(
                            shortTimeout,
                            checked.requiredPermission(),
                            new ReadConsistencyParameters(Level.AT_LEAST, revision, 0))
                    .handleAsync(
                            (from, failure) -> failure == null
                                    ? OptionalInt.of(from.view().countInstances(checked))
                                    : OptionalInt.empty(),
                            checked.isWide() ? scans : Runnable::run);
        } catch (NotServingException | RateLimitExceededException e) {
            return CompletableFuture.completedFuture(OptionalInt.empty()); // the status override is set regardless
        }
    }

    private static Page page(
            AuthorizedReadView from, String only, int size, @Nullable OverrideScope after, PageTokenCodec tokens) {
        TreePMap<OverrideScope, StatusOverride> all = from.view().image().overrides();
        List<StatusOverride> page = new ArrayList<>();
        OverrideScope last = after;
        OverrideScope next = after == null ? (all.isEmpty() ? null : all.firstKey()) : all.higherKey(after);
        for (; next != null; next = all.higherKey(next)) {
            if ((only.isEmpty() || next.coversNamespace(only))
                    && from.permissions().allows(next.requiredPermission())) {
                if (page.size() == size) {
                    return new Page(from, page, last == null ? "" : tokens.after(text(last)));
                }
                page.add(all.get(next));
                last = next;
            }
        }
        from.requireKnown(() -> !page.isEmpty());
        return new Page(from, page, "");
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
            default -> throw new InvalidPageTokenException("namespace");
        };
    }

    private static WeightScope weightScope(String text) {
        String[] names = text.split(SEPARATOR, 4); // the selector may contain the separator
        if (names.length != 4) {
            throw new InvalidPageTokenException("namespace");
        }
        return new WeightScope(new ServiceKey(names[0], names[1]), names[2], names[3]);
    }
}

package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryWaiters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulDatacenters;
import io.serviceregistry.node.protocol.consul.catalog.MirrorQueryIndex;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.StreamSupport;

/**
 * Implements the consistency modes, blocking and response headers of all Consul reads that return an index, for one datacenter. Thread-safe
 * and non-blocking.
 */
record ConsulBlockingQueries(
        ConsulCatalogCache catalogs,
        BlockingQueryWaiters waiters,
        Function<BlockingQueryTopic, ConsulResponses> responses,
        BooleanSupplier hasLeader,
        ConsulServers servers,
        ConsulListPacer pacer,
        RandomGenerator random) {
    /** The reads that Consul serves from its cache at any age if they have the parameter {@code cached}. The others ignore it. */
    private static final Set<String> CACHED_ROUTES =
            Set.of("health/service/", "health/connect/", "catalog/service/", "catalog/connect/", "catalog/services");

    private static final List<String> FILTER_PARAMETERS = List.of("tag", "passing", "node-meta", "filter", "peer");

    /**
     * How long a query waits if its index is ahead of a mirror. Without a wait, a client that alternates between nodes would poll in a tight
     * loop while the mirror of one node lags.
     */
    private static final long MIRROR_AHEAD_WAIT_MILLIS = 1_000;

    /** Returns the same queries on the catalog of a datacenter. */
    ConsulBlockingQueries in(ConsulDatacenters.Datacenter datacenter) {
        return new ConsulBlockingQueries(
                datacenter.catalogs(), datacenter.waiters(), responses, hasLeader, servers, pacer, random);
    }

    /**
     * Runs a read whose response is shared between callers. The result may depend only on the path, the filter parameters and the caller's
     * discover permissions.
     */
    CompletableFuture<HttpResponse> respond(
            ConsulRequest call,
            BlockingQueryTopic topic,
            Function<AuthorizedConsulCatalog, Object> query,
            RequiredPermission... needs) {
        return await(call, topic, needs)
                .thenCompose(authorized -> share(
                        call,
                        topic,
                        authorized,
                        topic.estimateInstances(authorized.catalog()),
                        () -> catalogs.newest(authorized),
                        query));
    }

    /** Returns the shared response to a read that has waited. If it has to be built, it is built from {@code source}. */
    CompletableFuture<HttpResponse> share(
            ConsulRequest call,
            BlockingQueryTopic topic,
            AuthorizedConsulCatalog authorized,
            int instances,
            Supplier<AuthorizedConsulCatalog> source,
            Function<AuthorizedConsulCatalog, Object> query) {
        String key = cacheKey(call, authorized);
        Supplier<SharedResponseCache.Content> content = () -> {
            AuthorizedConsulCatalog newest = source.get();
            return new SharedResponseCache.Content(
                    topic.index(newest.catalog()),
                    ResponseHeaders.of(HttpStatus.OK),
                    ConsulResponses.body(requireReliable(newest, query.apply(newest))));
        };
        return responses
                .apply(topic)
                .shared(
                        call,
                        key,
                        topic.seenBy(authorized).unchangedSince(authorized.catalog()),
                        instances,
                        topic.isWholeCatalog() ? () -> pacer.timed(key, content) : content)
                .thenCompose(shared -> MemoryLimitedResponses.sendShared(
                        call.context(), jsonHeaders(call, topic, authorized, shared.version()), shared.body()));
    }

    /** Runs a read like {@link #respond}, but does not share the response with other callers. */
    CompletableFuture<HttpResponse> respondUnshared(
            ConsulRequest call,
            BlockingQueryTopic topic,
            Function<AuthorizedConsulCatalog, Object> query,
            RequiredPermission need) {
        return await(call, topic, need)
                .thenCompose(authorized -> responses
                        .apply(topic)
                        .single(
                                call,
                                topic.estimateInstances(authorized.catalog()),
                                () -> MemoryLimitedResponses.send(
                                        call.context(),
                                        jsonHeaders(call, topic, authorized, 0),
                                        ConsulResponses.body(requireReliable(authorized, query.apply(authorized))))));
    }

    /** Returns the result, or throws if it is empty and comes from a view of unknown staleness. */
    private static Object requireReliable(AuthorizedConsulCatalog authorized, Object result) {
        if (!authorized.readView().isAgeUnknown()) {
            return result;
        }
        if (result instanceof ConsulResponses.Rows rows) {
            Iterator<byte[]> all = rows.stream().iterator();
            authorized.readView().requireKnown(all::hasNext);
            return new ConsulResponses.Rows(
                    StreamSupport.stream(Spliterators.spliteratorUnknownSize(all, Spliterator.ORDERED), false));
        }
        authorized
                .readView()
                .requireKnown(() -> result instanceof Map<?, ?> names
                        ? !Set.of(ConsulCatalogQueries.CONSUL_SERVICE).containsAll(names.keySet())
                        : !(result instanceof JsonNode json && !json.hasNonNull("Node"))
                                && !List.of().equals(result));
        return result;
    }

    /** Returns the catalog from which to respond. If the request has an {@code index}, first waits for a change or the timeout. */
    CompletableFuture<AuthorizedConsulCatalog> await(
            ConsulRequest call, BlockingQueryTopic topic, RequiredPermission... needs) {
        ConsulReadOptions options = ConsulReadOptions.of(call);
        if (catalogs.isMirrored()) {
            return awaitMirror(call, topic, options, needs);
        }
        long requestedIndex = options.index();
        return read(call, topic, needs)
                .thenCompose(authorized ->
                        BlockingQueryTopic.fromHeader(requestedIndex, authorized) > topic.index(authorized.catalog())
                                ? catalogs.read(call.caller(), ReadConsistencyParameters.LINEARIZABLE, needs)
                                : completedFuture(authorized))
                .thenCompose(authorized -> {
                    ConsulConsumers.recordRead(call, topic, authorized);
                    long index = BlockingQueryTopic.fromHeader(requestedIndex, authorized);
                    // An index that is still ahead of the state comes from another cluster. Respond at once: clients
                    // reset when they receive a lower index.
                    BlockingQueryTopic seen = topic.seenBy(authorized);
                    long pauseMillis = pauseMillis(call, topic, options, authorized);
                    if (index > topic.index(authorized.catalog())
                            || (pauseMillis == 0 && seen.unchangedSince(authorized.catalog()) > index)) {
                        return completedFuture(authorized);
                    }
                    CompletableFuture<Void> change =
                            waiters.add(call.caller().address(), seen, index, catalogs::findCurrent);
                    ConsulConsumers.recordWatch(call, topic, authorized, change);
                    return awaitChange(call, change, pauseMillis, options.jitteredWaitMillis(random))
                            .thenCompose(woken -> readAfterWait(call, topic, needs));
                });
    }

    private CompletableFuture<AuthorizedConsulCatalog> awaitMirror(
            ConsulRequest call, BlockingQueryTopic topic, ConsulReadOptions options, RequiredPermission... needs) {
        return read(call, topic, needs).thenCompose(authorized -> {
            ConsulConsumers.recordRead(call, topic, authorized);
            ConsulCatalog catalog = authorized.catalog();
            MirrorQueryIndex known = MirrorQueryIndex.fromHeader(options.index(), topic, catalog);
            boolean ahead = known.index()
                    > BlockingQueryTopic.indexOf(authorized.readView().state().revision());
            BlockingQueryTopic seen = topic.seenBy(authorized);
            long pauseMillis = pauseMillis(call, topic, options, authorized);
            if (!ahead
                    && ((pauseMillis == 0 && seen.unchangedSince(catalog) > known.index())
                            || !known.equals(MirrorQueryIndex.of(known.index(), topic, authorized)))) {
                return completedFuture(authorized);
            }
            CompletableFuture<Void> change = waiters.add(
                    call.caller().address(),
                    seen,
                    known.index(),
                    catalog.build().number(),
                    catalogs::findCurrent);
            ConsulConsumers.recordWatch(call, topic, authorized, change);
            long waitMillis = options.jitteredWaitMillis(random);
            return awaitChange(
                            call,
                            change,
                            pauseMillis,
                            ahead ? Math.min(waitMillis, MIRROR_AHEAD_WAIT_MILLIS) : waitMillis)
                    .thenCompose(woken -> read(call, topic, needs));
        });
    }

    /** Returns how long a query must wait even if its result changes. Only a blocking query of the whole catalog is paced. */
    private long pauseMillis(
            ConsulRequest call,
            BlockingQueryTopic topic,
            ConsulReadOptions options,
            AuthorizedConsulCatalog authorized) {
        return topic.isWholeCatalog() && options.index() > 0 ? pacer.remainingMillis(cacheKey(call, authorized)) : 0;
    }

    /** Waits for both the change and the end of the pause, but at most for {@code waitMillis}. */
    private static CompletableFuture<Void> awaitChange(
            ConsulRequest call, CompletableFuture<Void> change, long pauseMillis, long waitMillis) {
        if (pauseMillis == 0) {
            return call.awaitWithTimeout(waitMillis, change);
        }
        // The longer wait comes last, because each sets the timeout of the request.
        CompletableFuture<Void> pause =
                call.awaitWithTimeout(Math.min(pauseMillis, waitMillis), new CompletableFuture<>());
        return call.awaitWithTimeout(waitMillis, change).thenCompose(woken -> pause);
    }

    private ResponseHeadersBuilder headers(
            HttpStatus status,
            ConsulRequest call,
            BlockingQueryTopic topic,
            AuthorizedConsulCatalog authorized,
            long index) {
        long shown = authorized.readView().permissions().allows(RequiredPermission.ANY_GRANT)
                ? indexHeader(topic, authorized, index)
                : 1;
        ResponseHeadersBuilder headers =
                ConsulReadOptions.headers(status, call, authorized.readView(), shown, hasLeader.getAsBoolean());
        if (topic.kind() != BlockingQueryTopic.Kind.SERVICE && !authorized.mayDiscoverAll()) {
            headers.add("X-Consul-Results-Filtered-By-ACLs", "true");
        }
        return headers;
    }

    private long indexHeader(BlockingQueryTopic topic, AuthorizedConsulCatalog authorized, long index) {
        return catalogs.isMirrored()
                ? MirrorQueryIndex.of(index, topic, authorized).toHeader(authorized.catalog())
                : BlockingQueryTopic.toHeader(index, authorized);
    }

    private ResponseHeaders jsonHeaders(
            ConsulRequest call, BlockingQueryTopic topic, AuthorizedConsulCatalog authorized, long builtAtIndex) {
        long index = Math.max(builtAtIndex, topic.index(authorized.catalog()));
        return headers(HttpStatus.OK, call, topic, authorized, index)
                .contentType(MediaType.JSON)
                .build();
    }

    /**
     * An isolated node could confirm no read, and an error would make the client back off. The local state is consistent enough, because it
     * is no older than that of the read before the wait.
     */
    private CompletableFuture<AuthorizedConsulCatalog> readAfterWait(
            ConsulRequest call, BlockingQueryTopic topic, RequiredPermission... needs) {
        return call.caller().reconnect().isRaised()
                ? requireLocalHome(call, topic, catalogs.read(call.caller(), ReadConsistencyParameters.LOCAL, needs))
                : read(call, topic, needs);
    }

    private CompletableFuture<AuthorizedConsulCatalog> read(
            ConsulRequest call, BlockingQueryTopic topic, RequiredPermission... needs) {
        return requireLocalHome(call, topic, readAtConsistency(call, topic, needs));
    }

    private CompletableFuture<AuthorizedConsulCatalog> requireLocalHome(
            ConsulRequest call, BlockingQueryTopic topic, CompletableFuture<AuthorizedConsulCatalog> read) {
        // Admission control finds the home from the namespace of a permission, and the list of names requires none.
        return read.thenCompose(authorized -> topic.isInRemoteHome(authorized.catalog())
                ? catalogs.read(
                        call.caller(),
                        ReadConsistencyParameters.LOCAL,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceIn(catalogs.namespace())))
                : completedFuture(authorized));
    }

    private CompletableFuture<AuthorizedConsulCatalog> readAtConsistency(
            ConsulRequest call, BlockingQueryTopic topic, RequiredPermission... needs) {
        ApiCaller caller = call.caller();
        if (catalogs.isMirrored() || call.has("stale")) {
            return catalogs.read(caller, ReadConsistencyParameters.LOCAL, needs);
        }
        // Spring's health indicator lists the service names, and reports a healthy application as unhealthy on an
        // error, so that read always falls back to the local state.
        boolean mayFallBack = !call.has("consistent")
                && (topic.equals(BlockingQueryTopic.NAMES)
                        || (call.has("cached") && CACHED_ROUTES.contains(call.route())));
        return mayFallBack
                ? catalogs.readEvenWithoutQuorum(caller, hasLeader.getAsBoolean(), needs)
                : catalogs.read(caller, ReadConsistencyParameters.LINEARIZABLE, needs);
    }

    /** Returns the key under which a response is shared. It is encoded as JSON, so that its parts cannot be confused. */
    private String cacheKey(ConsulRequest call, AuthorizedConsulCatalog authorized) {
        return new String(
                ConsulResponses.bytes(List.of(
                        authorized.catalog().build().number(),
                        servers.version(),
                        authorized.readView().isAgeUnknown(),
                        call.route(),
                        call.name(),
                        FILTER_PARAMETERS.stream().map(call.query()::getAll).toList(),
                        authorized
                                .readView()
                                .permissions()
                                .visiblePatterns(authorized.catalog().namespace()),
                        authorized.readView().permissions().visibleNodePatterns())),
                UTF_8);
    }
}

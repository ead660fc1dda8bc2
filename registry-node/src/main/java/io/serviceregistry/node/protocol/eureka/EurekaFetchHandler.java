package io.serviceregistry.node.protocol.eureka;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.view.AuthorizedNamespaceView.VisibilityKey;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaRegion;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import io.serviceregistry.node.protocol.http.DeflatedChunk;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import io.serviceregistry.node.protocol.http.SharedResponseCache.Content;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Serves Eureka's reads. Builds each response once, on a dedicated thread, for all callers with the same query and permissions. A response
 * is never older than the caller's view; callers that wait together get the response for the newest of their views. Thread-safe and
 * non-blocking.
 */
final class EurekaFetchHandler {
    /** Maximum time to build a response. The Netflix client should get an error within its 8 s timeout, and then tries another node. */
    static final Duration MAX_WAIT = Duration.ofSeconds(7);

    // Estimated response size per instance in bytes, uncompressed and gzipped.
    private static final int PLAIN_BYTES = 1 << 10;
    private static final int GZIP_BYTES = 128;

    private record Key(
            EurekaQuery query, EurekaResponseFormat format, boolean gzip, Map<EurekaRegion, VisibilityKey> audience) {}

    private final Executor listThread;
    private final SharedResponseCache lists;
    private final SharedResponseCache lookups;
    private final EurekaVipApplications vipApplications;
    private final EurekaListEncoder encoder;
    private final EurekaVipIndex vips;
    private final EurekaApplicationSummaries summaries;
    private final EurekaConsumers consumers = new EurekaConsumers();

    /** Creates the handler. {@code maxBytes} limits the caches from which responses are assembled. */
    EurekaFetchHandler(EurekaContext context, EurekaThreads threads, int maxBytes) {
        this.listThread = threads.lists();
        this.lists = new SharedResponseCache(listThread);
        this.lookups = new SharedResponseCache(threads.lookups());
        this.vipApplications = new EurekaVipApplications(
                context.operations().discovery().catalog(), context.namespace(), threads.vips());
        this.encoder = new EurekaListEncoder(maxBytes / 4 * 3);
        this.vips = new EurekaVipIndex(maxBytes / 8);
        this.summaries = new EurekaApplicationSummaries(maxBytes / 8);
    }

    /** Responds with the instances of the given regions, the first of which is the local one. */
    CompletableFuture<HttpResponse> respond(
            ServiceRequestContext ctx,
            EurekaQuery query,
            EurekaResponseFormat format,
            boolean gzip,
            List<EurekaRegionView> regions) {
        return findApplications(query, regions.get(0))
                .thenCompose(apps -> respond(ctx, query, format, gzip, regions, apps));
    }

    /**
     * Encodes the parts of the full JSON list that are not cached, so that a later fetch only encodes the parts that change until then. Does
     * nothing if the list is too large to stay cached.
     */
    CompletableFuture<Void> prepareFullList(EurekaRegionView from) {
        if (!encoder.canCache((long) from.view().from().view().size() * GZIP_BYTES)) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.runAsync(
                () -> {
                    EurekaQuery.Result all = new EurekaQuery(EurekaQuery.Kind.ALL, "", "")
                            .evaluate(from, EurekaApplication.all(from), vips, summaries);
                    var unused = encoder.encode(EurekaQuery.Kind.ALL, all, EurekaResponseFormat.JSON);
                },
                listThread);
    }

    /** Returns the names of the only applications that can match a query, or empty if it must read all. */
    private CompletableFuture<Optional<SortedSet<String>>> findApplications(EurekaQuery query, EurekaRegionView from) {
        if (query.kind() == EurekaQuery.Kind.VIP || query.kind() == EurekaQuery.Kind.SECURE_VIP) {
            return vipApplications.find(query.name(), from.view().from());
        }
        return CompletableFuture.completedFuture(
                query.app().isEmpty() ? Optional.empty() : Optional.of(new TreeSet<>(List.of(query.app()))));
    }

    private CompletableFuture<HttpResponse> respond(
            ServiceRequestContext ctx,
            EurekaQuery query,
            EurekaResponseFormat format,
            boolean gzip,
            List<EurekaRegionView> regions,
            Optional<SortedSet<String>> apps) {
        Map<EurekaRegion, VisibilityKey> audience = new HashMap<>();
        long revision = 0;
        long size = 0;
        for (EurekaRegionView from : regions) {
            audience.put(from.region(), from.view().visibilityKey());
            revision += from.view().from().state().revision();
            size += apps.map(names -> estimateSize(names, from))
                    .orElse(from.view().from().view().size());
        }
        Key key = new Key(query, format, gzip, audience);
        long instances = query.kind() == EurekaQuery.Kind.INSTANCE ? 16 : size;
        long version = query.version(revision, regions);
        long estimatedBytes = instances * (gzip ? GZIP_BYTES : PLAIN_BYTES);
        var shared = (apps.isPresent() ? lookups : lists)
                .get(ctx, key, version, estimatedBytes, () -> content(key, regions, apps));
        if (!shared.isDone()) {
            Runnable timeOut = () -> shared.completeExceptionally(new TimeoutException());
            ScheduledExecutorService timer = ctx.eventLoop().withoutContext();
            Future<?> deadline = timer.schedule(timeOut, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            var unused = shared.whenComplete((response, failure) -> deadline.cancel(false));
        }
        return shared.thenCompose(response -> {
                    regions.forEach(region -> consumers.recordRead(query, region.view()));
                    return MemoryLimitedResponses.sendShared(ctx, response.headers(), response.body());
                })
                .exceptionally(failure -> unavailable(ApiErrors.cause(failure)).toHttpResponse());
    }

    /** Estimates the number of instances of some applications. Ignores the services with upper-case letters, which are rare. */
    private static int estimateSize(SortedSet<String> apps, EurekaRegionView from) {
        return 1
                + apps.stream()
                        .mapToInt(app -> from.view()
                                .from()
                                .view()
                                .sizeOf(EurekaMapper.key(from.view().namespace(), app, "")
                                        .service()))
                        .sum();
    }

    private static AggregatedHttpResponse unavailable(Throwable cause) {
        if (cause instanceof TimeoutException) {
            return EurekaResponses.error(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "timed out building the response after " + MAX_WAIT.toSeconds() + " s");
        }
        return cause instanceof ResponseMemoryException || cause instanceof RejectedExecutionException
                ? EurekaResponses.error(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(cause.getMessage()))
                : EurekaResponses.failure(cause);
    }

    private Content content(Key key, List<EurekaRegionView> regions, Optional<SortedSet<String>> apps) {
        EurekaQuery query = key.query();
        Function<EurekaRegionView, EurekaQuery.Result> evaluate = from -> {
            List<EurekaApplication> candidates = apps.map(names -> names.stream()
                            .flatMap(name -> EurekaApplication.named(name, from).stream())
                            .toList())
                    .orElseGet(() -> EurekaApplication.all(from));
            return query.evaluate(from, candidates, vips, summaries);
        };
        EurekaQuery.Result local = evaluate.apply(regions.get(0));
        consumers.onResult(query, regions.get(0).view(), local);
        // on a wrongly empty list, a client would drop its cached instances
        regions.get(0).view().from().requireKnown(() -> !local.hash().isEmpty());
        EurekaQuery.Result result = regions.stream().skip(1).map(evaluate).reduce(local, EurekaQuery.Result::plus);
        long version = query.version(result.revision(), regions);
        List<DeflatedChunk> parts = encoder.encode(query.kind(), result, key.format());
        if (parts.isEmpty()) {
            return new Content(version, ResponseHeaders.of(HttpStatus.NOT_FOUND), out -> {});
        }
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK)
                .add(HttpHeaderNames.CONTENT_TYPE, key.format().contentType())
                .add(HttpHeaderNames.VARY, "accept, accept-encoding");
        if (key.gzip()) {
            headers.add(HttpHeaderNames.CONTENT_ENCODING, "gzip");
            return new Content(version, headers.build(), out -> out.write(DeflatedChunk.gzip(parts)));
        }
        return new Content(version, headers.build(), out -> parts.forEach(part -> out.write(part.uncompressed())));
    }
}

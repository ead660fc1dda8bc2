package io.serviceregistry.node.protocol.prometheus;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.InstancesResult;
import io.serviceregistry.node.api.operation.InstanceSelectionCriteria;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import io.serviceregistry.node.protocol.http.StalenessHeader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.zip.Deflater;

/**
 * Serves {@code /prometheus/sd}, which lists the registered instances for Prometheus HTTP service discovery.
 *
 * <p>It uses local reads, so that scraping continues without a quorum. A node without a usable view responds with an error, which makes
 * Prometheus keep its current targets; an empty list would remove them.
 */
public final class ScrapeTargetRoutes implements HttpRoutes {
    /** Estimated size of the target groups of one instance, in bytes. */
    private static final int INSTANCE_BYTES = 512;

    /** Prometheus accepts no other content type. */
    private static final ResponseHeaders HEADERS =
            ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON).build();

    /** Everything but the revision that a list depends on. {@code visible} has the patterns of the services that the caller may discover. */
    private record Key(
            String namespace,
            Optional<String> service,
            InstanceSelectionCriteria criteria,
            Optional<String> endpoint,
            List<String> visible) {}

    private final DiscoveryOperations discovery;
    private final SharedResponseCache lists;

    /** Creates the route. {@code executor} renders the responses, and may reject tasks. */
    public ScrapeTargetRoutes(DiscoveryOperations discovery, Executor executor) {
        this.discovery = discovery;
        // The label names repeat so often that the fastest level is enough.
        this.lists = new SharedResponseCache(executor, Deflater.BEST_SPEED);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.route().get("/prometheus/sd").build((ctx, request) -> HttpResponse.of(targets(ctx)));
    }

    private CompletableFuture<HttpResponse> targets(ServiceRequestContext ctx) {
        return CompletableFuture.completedFuture(ctx.queryParams())
                .thenApply(ScrapeTargetParameters::read)
                .thenCompose(params -> discovery
                        .instances(HttpCallerResolver.of(ctx, ConsumerProtocol.PROMETHEUS), params.query())
                        .thenCompose(result -> page(ctx, result, params.endpoint())))
                .exceptionally(ScrapeTargetRoutes::problem);
    }

    private static long estimate(InstancesResult result) {
        CatalogView view = result.from().view();
        return (long) INSTANCE_BYTES
                * result.service()
                        .filter(name -> !NamespaceSelector.isAll(result.namespace()))
                        .map(name -> view.sizeOf(new ServiceKey(result.namespace(), name)))
                        .orElseGet(view::size);
    }

    private CompletableFuture<HttpResponse> page(
            ServiceRequestContext ctx, InstancesResult result, Optional<String> endpoint) {
        AuthorizedReadView from = result.from();
        List<String> visible = from.permissions().visiblePatterns(result.namespace());
        Key key = new Key(result.namespace(), result.service(), result.criteria(), endpoint, visible);
        long revision = from.state().revision();
        Predicate<InstanceSpec> hasTarget = spec -> spec.endpoints().stream()
                .anyMatch(each -> endpoint.isEmpty() || endpoint.get().equals(each.name()));
        ResponseBody.Writer targets = out -> TargetGroupWriter.write(result.instances(hasTarget), endpoint, out);
        return lists.getCompressible(
                        ctx,
                        key,
                        revision,
                        estimate(result),
                        () -> new SharedResponseCache.Content(revision, HEADERS, targets))
                .thenCompose(list -> {
                    from.requireKnown(() -> list.body().length() > "[]".length());
                    return MemoryLimitedResponses.sendShared(ctx, HEADERS, list.body());
                })
                .thenApply(response -> StalenessHeader.addTo(response, from));
    }

    private static HttpResponse problem(Throwable failure) {
        Throwable cause = ApiErrors.cause(failure);
        if (cause instanceof ResponseMemoryException e && e.isTooLarge()) {
            String detail = "the target list exceeds " + e.metadata().get("limit")
                    + " bytes: filter it by service, selector or endpoint";
            return new ProblemDetails(HttpStatus.TOO_MANY_REQUESTS, "TOO_MANY_TARGETS", detail, e.metadata())
                    .toHttpResponse();
        }
        return cause instanceof RejectedExecutionException
                ? ScrapeExecutor.overloaded()
                : ProblemMapper.httpResponse(failure, CallKind.READ);
    }
}

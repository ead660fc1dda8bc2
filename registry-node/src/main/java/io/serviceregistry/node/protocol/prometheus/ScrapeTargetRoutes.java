package io.serviceregistry.node.protocol.prometheus;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.InstancesResult;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.StalenessHeader;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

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

    private final DiscoveryOperations discovery;
    private final ScrapeExecutor thread;

    /** Creates the route. {@code executor} renders the responses, and may reject tasks. */
    public ScrapeTargetRoutes(DiscoveryOperations discovery, Executor executor) {
        this.discovery = discovery;
        this.thread = new ScrapeExecutor(executor);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.route()
                .get("/prometheus/sd")
                .build((ctx, request) -> thread.respond(() -> HttpResponse.of(targets(ctx))));
    }

    private CompletableFuture<HttpResponse> targets(ServiceRequestContext ctx) {
        return CompletableFuture.completedFuture(ctx.queryParams())
                .thenApply(ScrapeTargetParameters::read)
                .thenCompose(params -> discovery
                        .instances(HttpCallerResolver.of(ctx, ConsumerProtocol.PROMETHEUS), params.query())
                        .thenCompose(result -> MemoryLimitedResponses.build(
                                ctx, estimate(result), () -> page(ctx, result, params.endpoint()))))
                .exceptionally(failure -> ProblemMapper.httpResponse(failure, CallKind.READ));
    }

    private static long estimate(InstancesResult result) {
        CatalogView view = result.from().view();
        return (long) INSTANCE_BYTES * result.service().map(view::sizeOf).orElseGet(view::size);
    }

    private static HttpResponse page(ServiceRequestContext ctx, InstancesResult result, Optional<String> endpoint) {
        result.from().requireKnown(() -> result.instances().findAny().isPresent());
        try {
            ResponseBody body = ResponseBody.of(
                    MemoryLimitedResponses.reservation(ctx),
                    out -> TargetGroupWriter.write(result.instances(), endpoint, out));
            return StalenessHeader.addTo(MemoryLimitedResponses.send(ctx, HEADERS, body), result.from());
        } catch (ResponseMemoryException e) {
            String detail =
                    "the target list exceeds " + e.limit() + " bytes: filter it by service, selector or endpoint";
            Map<String, String> limit = Map.of("limit", Long.toString(e.limit()));
            return new ProblemDetails(HttpStatus.TOO_MANY_REQUESTS, "TOO_MANY_TARGETS", detail, limit).toHttpResponse();
        }
    }
}

package io.serviceregistry.node.protocol.prometheus;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.metrics.ScrapeResponse;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Serves this node's metrics at {@code /metrics}, in the Prometheus text format or as OpenMetrics, depending on {@code Accept}. */
public final class MetricsRoutes implements HttpRoutes {
    private final AdminOperations administration;
    private final Function<String, ScrapeResponse> scrape;
    private final ScrapeExecutor thread;

    /**
     * @param administration authorizes the request: a caller that may read the node's status may read its metrics
     * @param scrape renders the metrics for an {@code Accept} header
     * @param executor renders responses; may reject tasks
     */
    public MetricsRoutes(AdminOperations administration, Function<String, ScrapeResponse> scrape, Executor executor) {
        this.administration = administration;
        this.scrape = scrape;
        this.thread = new ScrapeExecutor(executor);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.route().get("/metrics").build((ctx, request) -> {
            String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
            return HttpResponse.of(CompletableFuture.completedFuture(HttpCallerResolver.of(ctx))
                    .thenCompose(administration::status)
                    .thenApply(allowed -> thread.respond(() -> page(scrape.apply(accept))))
                    .exceptionally(failure -> ProblemMapper.httpResponse(failure, ApiErrors.CallKind.READ)));
        });
    }

    private static HttpResponse page(ScrapeResponse exposition) {
        ResponseHeaders headers = ResponseHeaders.builder(HttpStatus.OK)
                .set(HttpHeaderNames.CONTENT_TYPE, exposition.format().contentType())
                .set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT.toString())
                .build();
        return HttpResponse.of(headers, HttpData.wrap(exposition.body()));
    }
}

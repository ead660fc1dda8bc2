package io.serviceregistry.node.http.prometheus;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.metrics.Exposition;
import io.serviceregistry.node.service.Administration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Serves this node's metrics at {@code /metrics}, in the Prometheus text format or as OpenMetrics, depending on {@code Accept}. */
public final class MetricsRoutes implements HttpRoutes {
    private final Administration administration;
    private final Function<String, Exposition> scrape;
    private final PageThread thread;

    /**
     * Creates the route.
     *
     * @param administration authorizes the request: a caller that may read the node's status may read its metrics
     * @param scrape renders the metrics for an {@code Accept} header
     * @param executor renders responses; may reject tasks
     */
    public MetricsRoutes(Administration administration, Function<String, Exposition> scrape, Executor executor) {
        this.administration = administration;
        this.scrape = scrape;
        this.thread = new PageThread(executor);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.route().get("/metrics").build((ctx, request) -> {
            String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
            return HttpResponse.of(CompletableFuture.completedFuture(HttpCallers.of(ctx))
                    .thenCompose(administration::status)
                    .thenApply(allowed -> thread.answer(() -> page(scrape.apply(accept))))
                    .exceptionally(failure ->
                            Problems.response(failure, Failures.Kind.READ).toHttpResponse()));
        });
    }

    private static HttpResponse page(Exposition exposition) {
        ResponseHeaders headers = ResponseHeaders.builder(HttpStatus.OK)
                .set(HttpHeaderNames.CONTENT_TYPE, exposition.format().contentType())
                .set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT.toString())
                .build();
        return HttpResponse.of(headers, HttpData.wrap(exposition.body()));
    }
}

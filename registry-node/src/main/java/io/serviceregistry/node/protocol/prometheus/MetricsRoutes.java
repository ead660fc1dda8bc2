package io.serviceregistry.node.protocol.prometheus;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.metrics.ScrapeResponse;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.http.DeflatedChunk;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.ResponseCompression;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.zip.Deflater;

/** Serves this node's metrics at {@code /metrics}, in the Prometheus text format or as OpenMetrics, depending on {@code Accept}. */
public final class MetricsRoutes implements HttpRoutes {
    private final DiagnosticOperations diagnostics;
    private final MetricsScraper scraper;
    private final ScrapeExecutor thread;

    /** Creates the route. {@code executor} renders the responses, and may reject tasks. */
    public MetricsRoutes(DiagnosticOperations diagnostics, MetricsScraper scraper, Executor executor) {
        this.diagnostics = diagnostics;
        this.scraper = scraper;
        this.thread = new ScrapeExecutor(executor);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.route().get("/metrics").build((ctx, request) -> {
            String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
            boolean gzip = ResponseCompression.acceptsGzip(request.headers());
            return HttpResponse.of(CompletableFuture.completedFuture(HttpCallerResolver.of(ctx))
                    .thenCompose(diagnostics::authorizeScrape)
                    .thenApply(visible -> thread.respond(() -> page(scraper.scrape(accept, visible), gzip)))
                    .exceptionally(failure -> ProblemMapper.httpResponse(failure, ApiErrors.CallKind.READ)));
        });
    }

    private static HttpResponse page(ScrapeResponse exposition, boolean gzip) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(HttpStatus.OK)
                .set(HttpHeaderNames.CONTENT_TYPE, exposition.format().contentType())
                .set(HttpHeaderNames.VARY, "accept, accept-encoding");
        byte[] body = exposition.body();
        if (gzip) {
            headers.set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
            body = DeflatedChunk.gzip(List.of(DeflatedChunk.of(List.of(body), Deflater.BEST_SPEED)));
        }
        return HttpResponse.of(headers.build(), HttpData.wrap(body));
    }
}

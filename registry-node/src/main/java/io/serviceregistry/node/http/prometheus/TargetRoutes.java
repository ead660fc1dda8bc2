package io.serviceregistry.node.http.prometheus;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.connection.ResponseBudgetException;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.http.AgeHeader;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.http.Problem;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.http.ResponseBody;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.Discovery.InstancesAnswer;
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
public final class TargetRoutes implements HttpRoutes {
    /** Estimated size of the target groups of one instance, in bytes. */
    private static final int INSTANCE_BYTES = 512;

    /** Prometheus accepts no other content type. */
    private static final ResponseHeaders HEADERS =
            ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON).build();

    private final Discovery discovery;
    private final PageThread thread;

    /** Creates the route. {@code executor} renders the responses, and may reject tasks. */
    public TargetRoutes(Discovery discovery, Executor executor) {
        this.discovery = discovery;
        this.thread = new PageThread(executor);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.route()
                .get("/prometheus/sd")
                .build((ctx, request) -> thread.answer(() -> HttpResponse.of(targets(ctx))));
    }

    private CompletableFuture<HttpResponse> targets(ServiceRequestContext ctx) {
        try {
            TargetParameters asked = TargetParameters.read(ctx.queryParams());
            return discovery
                    .instances(HttpCallers.of(ctx), asked.query())
                    .thenCompose(answer ->
                            BudgetedResponses.build(ctx, estimate(answer), () -> page(ctx, answer, asked.endpoint())))
                    .exceptionally(TargetRoutes::problem);
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(problem(e));
        }
    }

    private static long estimate(InstancesAnswer answer) {
        CatalogView view = answer.from().view();
        return (long) INSTANCE_BYTES * answer.service().map(view::sizeOf).orElseGet(view::size);
    }

    private static HttpResponse page(ServiceRequestContext ctx, InstancesAnswer answer, Optional<String> endpoint) {
        answer.from().requireKnown(() -> answer.instances().findAny().isPresent());
        try {
            ResponseBody body = ResponseBody.of(
                    BudgetedResponses.reservation(ctx), out -> TargetGroups.write(answer.instances(), endpoint, out));
            return AgeHeader.on(BudgetedResponses.send(ctx, HEADERS, body), answer.from());
        } catch (ResponseBudgetException e) {
            return new Problem(
                            HttpStatus.TOO_MANY_REQUESTS,
                            "TOO_MANY_TARGETS",
                            "the target list exceeds " + e.limit()
                                    + " bytes: filter it by service, selector or endpoint",
                            Map.of("limit", Long.toString(e.limit())))
                    .toResponse()
                    .toHttpResponse();
        }
    }

    private static HttpResponse problem(Throwable thrown) {
        return Problems.response(thrown, Kind.READ).toHttpResponse();
    }
}

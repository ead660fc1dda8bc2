package io.serviceregistry.node.protocol.prometheus;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.metrics.MetricHistory;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the last hour of this node's metrics as JSON at {@code /v1/ui/metrics}, for the web UI. Not part of the public API. Requests are
 * authorized in the same way as for {@code /metrics}.
 */
public record MetricHistoryRoutes(StatusOperations statuses, MetricHistory history) implements HttpRoutes {
    private static final JsonFactory JSON = new JsonFactory();

    /** Approximate size of a full hour of points, in bytes. */
    private static final int RESPONSE_BYTES = 10 << 10;

    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
            .build();

    @Override
    public void addTo(ServerBuilder server) {
        server.route()
                .get("/v1/ui/metrics")
                .build((ctx, request) -> HttpResponse.of(CompletableFuture.completedFuture(ctx)
                        .thenCompose(this::serve)
                        .exceptionally(failure -> ProblemMapper.httpResponse(failure, CallKind.READ))));
    }

    private CompletableFuture<HttpResponse> serve(ServiceRequestContext ctx) {
        if (!ctx.queryParams().isEmpty()) {
            throw new FieldValidationException("query", ctx.queryParams().toQueryString(), "no parameters");
        }
        return statuses.status(HttpCallerResolver.of(ctx))
                .thenCompose(status -> MemoryLimitedResponses.build(
                        ctx,
                        RESPONSE_BYTES,
                        () -> MemoryLimitedResponses.send(
                                ctx, HEADERS, out -> write(status.getHeader().getNodeId(), out))));
    }

    private void write(String nodeId, OutputStream out) throws IOException {
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringField("node_id", nodeId);
            json.writeArrayFieldStart("points");
            for (MetricHistory.Point point : history.points()) {
                write(point, json);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
    }

    private static void write(MetricHistory.Point point, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeNumberField("age_millis", point.ageMillis());
        json.writeNumberField("duration_millis", point.durationMillis());
        json.writeNumberField("instances", point.instances());
        json.writeNumberField("registrations", point.registrations());
        json.writeNumberField("lease_expiries", point.leaseExpiries());
        json.writeNumberField("removals", point.removals());
        if (point.p50Millis().isPresent() && point.p99Millis().isPresent()) {
            json.writeNumberField("p50_millis", (float) point.p50Millis().getAsDouble());
            json.writeNumberField("p99_millis", (float) point.p99Millis().getAsDouble());
        }
        json.writeEndObject();
    }
}

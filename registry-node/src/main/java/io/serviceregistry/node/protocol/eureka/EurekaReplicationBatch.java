package io.serviceregistry.node.protocol.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstanceParser;
import io.serviceregistry.node.protocol.eureka.model.EurekaJsonObject;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Processes a batch of calls that a Eureka server replicates to the registry. Calls for the same instance id are applied in order; the
 * others run concurrently.
 */
final class EurekaReplicationBatch {
    /** Maximum number of calls in a replication batch. Eureka sends at most 250. */
    static final int MAX_CALLS = 1_000;

    private static final String LIST = "replicationList";

    /** Statuses that fail the whole batch, because only then does the Eureka server react by authenticating or resending. */
    private static final Set<HttpStatus> BATCH_LEVEL_STATUSES =
            Set.of(HttpStatus.UNAUTHORIZED, HttpStatus.SERVICE_UNAVAILABLE);

    private EurekaReplicationBatch() {}

    /**
     * Applies a replication batch. {@code instances} returns the write handler for an application name and an instance id, and
     * {@code rejections} logs the calls that the registry rejects.
     */
    static CompletableFuture<AggregatedHttpResponse> process(
            JsonNode body,
            BiFunction<String, String, EurekaInstanceWriter> instances,
            EurekaRejectionLog rejections,
            long nowMillis) {
        JsonNode calls = body.path(LIST);
        if (!calls.isArray() || calls.size() > MAX_CALLS) {
            throw FieldValidationException.describing(
                    LIST,
                    calls.isArray() ? calls.size() + " calls" : "not a list",
                    "a list of at most " + MAX_CALLS + " calls");
        }
        Map<String, CompletableFuture<?>> lastById = new HashMap<>();
        List<CompletableFuture<AggregatedHttpResponse>> responses = new ArrayList<>();
        for (JsonNode call : calls) {
            String id = call.path("id").asText();
            CompletableFuture<AggregatedHttpResponse> response = lastById.getOrDefault(id, completedFuture(null))
                    .thenCompose(before -> execute(new EurekaJsonObject(call), instances, nowMillis))
                    .thenApply(EurekaResponses::empty)
                    .exceptionally(
                            failure -> rejections.respond(call.path("appName").asText(), id, failure));
            lastById.put(id, response);
            responses.add(response);
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> batchResponse(
                        responses.stream().map(CompletableFuture::join).toList()));
    }

    private static CompletableFuture<HttpStatus> execute(
            EurekaJsonObject call, BiFunction<String, String, EurekaInstanceWriter> instances, long nowMillis) {
        String action = call.required("action");
        if (action.equals("Register")) {
            EurekaInstance given = EurekaInstanceParser.parse(call.json().path("instanceInfo"));
            return instances.apply(given.app(), given.id()).register(given, nowMillis);
        }
        EurekaInstanceWriter instance = instances.apply(call.required("appName"), call.required("id"));
        return switch (action) {
            case "Heartbeat" ->
                instance.heartbeat(call.millis("lastDirtyTimestamp"), EurekaHeartbeatBatcher.RenewalPolicy.IMMEDIATE);
            case "Cancel" -> instance.cancel(call.millis("lastDirtyTimestamp"));
            case "StatusUpdate" -> instance.setOverride(EurekaStatus.read("status", call.text("status")));
            case "DeleteStatusOverride" ->
                instance.clearOverride(EurekaStatus.read("status", call.text("status", "UNKNOWN")));
            default ->
                throw new FieldValidationException(
                        "action", action, "Register, Heartbeat, Cancel, StatusUpdate or DeleteStatusOverride");
        };
    }

    private static AggregatedHttpResponse batchResponse(List<AggregatedHttpResponse> responses) {
        if (!responses.isEmpty()
                && responses.stream().allMatch(response -> response.status().equals(HttpStatus.FORBIDDEN))) {
            return responses.get(0);
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode list = json.putArray("responseList");
        for (AggregatedHttpResponse response : responses) {
            if (BATCH_LEVEL_STATUSES.contains(response.status())) {
                return response;
            }
            list.addObject().put("statusCode", response.status().code());
        }
        return EurekaResponses.json(HttpStatus.OK, json);
    }
}

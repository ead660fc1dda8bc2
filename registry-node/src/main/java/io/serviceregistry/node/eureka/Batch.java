package io.serviceregistry.node.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.service.InvalidFieldException;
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
final class Batch {
    /** Maximum number of calls in a replication batch. Eureka sends at most 250. */
    static final int MAX_CALLS = 1_000;

    private static final String LIST = "replicationList";

    /** Statuses that fail the whole batch, because only then does the Eureka server react by authenticating or resending. */
    private static final Set<HttpStatus> OF_THE_WHOLE = Set.of(HttpStatus.UNAUTHORIZED, HttpStatus.SERVICE_UNAVAILABLE);

    private Batch() {}

    /** Applies a replication batch. {@code instances} returns the write handler for an application name and an instance id. */
    static CompletableFuture<AggregatedHttpResponse> take(
            JsonNode body, BiFunction<String, String, Lifecycle> instances, long nowMillis) {
        JsonNode calls = body.path(LIST);
        if (!calls.isArray() || calls.size() > MAX_CALLS) {
            throw InvalidFieldException.noting(
                    LIST,
                    calls.isArray() ? calls.size() + " calls" : "not a list",
                    "a list of at most " + MAX_CALLS + " calls");
        }
        Map<String, CompletableFuture<?>> lastById = new HashMap<>();
        List<CompletableFuture<AggregatedHttpResponse>> answers = new ArrayList<>();
        for (JsonNode call : calls) {
            String id = call.path("id").asText();
            CompletableFuture<AggregatedHttpResponse> answer = lastById.getOrDefault(id, completedFuture(null))
                    .thenCompose(before -> call(new Fields(call), instances, nowMillis))
                    .thenApply(Answers::empty)
                    .exceptionally(Answers::failure);
            lastById.put(id, answer);
            answers.add(answer);
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        answer(answers.stream().map(CompletableFuture::join).toList()));
    }

    private static CompletableFuture<HttpStatus> call(
            Fields call, BiFunction<String, String, Lifecycle> instances, long nowMillis) {
        String action = call.required("action");
        if (action.equals("Register")) {
            EurekaInstance given = InstanceReader.read(call.json().path("instanceInfo"));
            return instances.apply(given.app(), given.id()).register(given, nowMillis);
        }
        Lifecycle instance = instances.apply(call.required("appName"), call.required("id"));
        return switch (action) {
            case "Heartbeat" ->
                instance.heartbeat(call.millis("lastDirtyTimestamp"), HeartbeatBatches.Pacing.IMMEDIATE);
            case "Cancel" -> instance.cancel(call.millis("lastDirtyTimestamp"));
            case "StatusUpdate" -> instance.override(EurekaStatus.read("status", call.text("status")));
            case "DeleteStatusOverride" ->
                instance.clearOverride(EurekaStatus.read("status", call.text("status", "UNKNOWN")));
            default ->
                throw new InvalidFieldException(
                        "action", action, "Register, Heartbeat, Cancel, StatusUpdate or DeleteStatusOverride");
        };
    }

    private static AggregatedHttpResponse answer(List<AggregatedHttpResponse> answers) {
        if (!answers.isEmpty()
                && answers.stream().allMatch(answer -> answer.status().equals(HttpStatus.FORBIDDEN))) {
            return answers.get(0);
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode list = json.putArray("responseList");
        for (AggregatedHttpResponse answer : answers) {
            if (OF_THE_WHOLE.contains(answer.status())) {
                return answer;
            }
            list.addObject().put("statusCode", answer.status().code());
        }
        return Answers.json(HttpStatus.OK, json);
    }
}

package io.serviceregistry.node.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.ResponseBody;
import io.serviceregistry.node.http.SharedResponses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Builds JSON responses on one thread. A change that wakes a thousand callers is written once. Thread-safe. */
final class Answers {
    /** The estimate for one instance. */
    private static final int INSTANCE_BYTES = 1 << 10;

    private static final JsonMapper JSON = new JsonMapper();

    /** Rows that are written one by one, so that a long list is never in memory as a tree. */
    record Rows(Stream<byte[]> stream) {
        static Rows of(Stream<? extends JsonNode> rows) {
            return new Rows(rows.map(Answers::bytes));
        }
    }

    private final Executor thread;
    private final SharedResponses shared;

    Answers(Executor thread) {
        this.thread = thread;
        this.shared = new SharedResponses(thread);
    }

    /** A response of at least this index. It is built from the newest state, so it serves all callers that wait for it. */
    CompletableFuture<SharedResponses.Response> shared(
            Call call, String key, long leastIndex, int instances, Supplier<SharedResponses.Content> newest) {
        return shared.get(call.context(), key, leastIndex, estimate(instances), newest);
    }

    /** Builds a response for one caller alone. */
    CompletableFuture<HttpResponse> single(Call call, int instances, Supplier<HttpResponse> response) {
        return CompletableFuture.supplyAsync(
                        () -> BudgetedResponses.build(call.context(), estimate(instances), response), thread)
                .thenCompose(built -> built);
    }

    private static long estimate(int instances) {
        return (instances + 1L) * INSTANCE_BYTES;
    }

    static HttpResponse json(HttpStatus status, Object answer) {
        return HttpResponse.of(status, MediaType.JSON, bytes(answer));
    }

    /** The same within {@link #single}, for a response that may be large. */
    static HttpResponse json(Call call, HttpStatus status, Object answer) {
        return BudgetedResponses.send(
                call.context(),
                ResponseHeaders.builder(status).contentType(MediaType.JSON).build(),
                body(answer));
    }

    /** {@code value} is {@link Rows}, or anything that Jackson writes. */
    static ResponseBody.Writer body(Object value) {
        return out -> {
            if (!(value instanceof Rows rows)) {
                out.write(bytes(value));
                return;
            }
            out.write('[');
            AtomicBoolean first = new AtomicBoolean(true);
            rows.stream().forEachOrdered(row -> {
                if (!first.getAndSet(false)) {
                    out.write(',');
                }
                out.write(row);
            });
            out.write(']');
        };
    }

    /** The inverse of {@link #bytes}. */
    static JsonNode tree(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // of JSON that this class wrote
        }
    }

    static byte[] bytes(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e); // of plain values into memory
        }
    }
}

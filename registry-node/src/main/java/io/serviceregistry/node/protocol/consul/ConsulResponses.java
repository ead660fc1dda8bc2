package io.serviceregistry.node.protocol.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.FilterBudget;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Builds the JSON responses of the Consul API on one thread. Identical blocking queries that are woken by the same change share one encoded
 * response. Thread-safe.
 */
public final class ConsulResponses {
    /** Estimated response size per instance, in bytes. */
    private static final int INSTANCE_BYTES = 1 << 10;

    private static final JsonMapper JSON = new JsonMapper();

    /** The elements of a JSON array, written one at a time so that a long list is never in memory as a tree. */
    record Rows(Stream<byte[]> stream) {
        static Rows of(Stream<? extends JsonNode> rows) {
            return new Rows(rows.map(ConsulResponses::bytes));
        }
    }

    private final Executor thread;
    private final SharedResponseCache shared;
    private final SharedResponseCache costly;

    /** {@code costly} builds the shared responses whose filters exceed their {@link FilterBudget} on {@code thread}. */
    ConsulResponses(Executor thread, SharedResponseCache costly) {
        this.costly = costly;
        this.thread = thread;
        this.shared = new SharedResponseCache(thread);
    }

    /**
     * Returns a shared response whose Consul index is at least {@code minIndex}. The response is built from the newest state, so it is
     * valid for all requests that wait for it.
     */
    CompletableFuture<SharedResponseCache.Response> shared(
            ConsulRequest call,
            String key,
            long minIndex,
            int instances,
            Supplier<SharedResponseCache.Content> newest) {
        Function<SharedResponseCache, CompletableFuture<SharedResponseCache.Response>> build =
                cache -> cache.getCompressible(call.context(), key, minIndex, estimate(instances), newest);
        return call.has("filter")
                ? call.budget().run(() -> build.apply(shared), costlyThread -> build.apply(costly))
                : build.apply(shared);
    }

    /** Builds a response that is not shared with other requests. */
    CompletableFuture<HttpResponse> single(ConsulRequest call, int instances, Supplier<HttpResponse> response) {
        Function<Executor, CompletableFuture<HttpResponse>> build = executor -> CompletableFuture.supplyAsync(
                        () -> MemoryLimitedResponses.build(call.context(), estimate(instances), response), executor)
                .thenCompose(built -> built);
        return call.has("filter") ? call.budget().run(() -> build.apply(thread), build) : build.apply(thread);
    }

    private static long estimate(int instances) {
        return (instances + 1L) * INSTANCE_BYTES;
    }

    static HttpResponse json(HttpStatus status, Object answer) {
        return HttpResponse.of(status, MediaType.JSON, bytes(answer));
    }

    /** Returns a JSON response that may be large and counts against the response memory limit. Must be called within {@link #single}. */
    static HttpResponse json(ConsulRequest call, HttpStatus status, Object answer) {
        return MemoryLimitedResponses.send(
                call.context(),
                ResponseHeaders.builder(status).contentType(MediaType.JSON).build(),
                body(answer));
    }

    /** Returns a writer of {@code value} as JSON. The value is either {@link Rows} or any object that Jackson can serialize. */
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

    /** Parses JSON, or throws {@link UncheckedIOException} if it is malformed. */
    static JsonNode tree(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static byte[] bytes(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e); // unreachable: plain values are written to memory
        }
    }
}

package io.serviceregistry.node.protocol.consul.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.operation.BlockingReader;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the responses of the KV, session and event endpoints off the event loops, within the response memory limit. Thread-safe. */
final class ConsulKvResponses {
    /** Estimated size of an entry's JSON without its key and value, in bytes. */
    static final int ENTRY_BYTES = 200;

    private static final JsonMapper JSON = new JsonMapper();

    /** Writes a JSON body without holding it in memory as a tree. */
    interface JsonBody {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private final Executor lookups;
    private final Executor lists;
    private final SharedResponseCache shared;
    private final BooleanSupplier hasLeader;
    private final RandomGenerator random;

    ConsulKvResponses(Executor lookups, Executor lists, BooleanSupplier hasLeader, RandomGenerator random) {
        this.lookups = lookups;
        this.lists = lists;
        this.shared = new SharedResponseCache(lists);
        this.hasLeader = hasLeader;
        this.random = random;
    }

    /** Returns the thread for work of bounded size. */
    Executor lookups() {
        return lookups;
    }

    /** Returns the thread for work whose size depends on the store. */
    Executor lists() {
        return lists;
    }

    /** Returns the wait of a blocking query, which ends if its connection closes, or null if the request has no index. */
    BlockingReader.@Nullable Wait waitFor(
            ConsulRequest call, ConsulReadOptions options, ChangeTopic topic, Predicate<CatalogView> isChanged) {
        return options.index() == 0 ? null : waitFor(call, options.jitteredWaitMillis(random), topic, isChanged);
    }

    static BlockingReader.Wait waitFor(
            ConsulRequest call, long millis, ChangeTopic topic, Predicate<CatalogView> isChanged) {
        call.extendTimeout(millis);
        return new BlockingReader.Wait(
                topic,
                isChanged,
                Duration.ofMillis(millis),
                call.context().log().whenComplete());
    }

    boolean hasLeader() {
        return hasLeader.getAsBoolean();
    }

    ResponseHeadersBuilder headers(HttpStatus status, ConsulRequest call, AuthorizedReadView from, long index) {
        return ConsulReadOptions.headers(status, call, from, index, hasLeader());
    }

    /** Returns a response that is built once for all requests with the same key, and is at least as new as the revision. */
    CompletableFuture<SharedResponseCache.Response> shared(
            ConsulRequest call,
            Object key,
            long revision,
            long estimatedBytes,
            Supplier<SharedResponseCache.Content> content) {
        return shared.get(call.context(), key, revision, estimatedBytes, content);
    }

    /** Builds a response on a thread, once its memory is reserved. */
    static CompletableFuture<HttpResponse> send(
            ConsulRequest call,
            Executor thread,
            long estimatedBytes,
            ResponseHeaders headers,
            ResponseBody.Writer body) {
        return CompletableFuture.supplyAsync(
                        () -> MemoryLimitedResponses.build(
                                call.context(),
                                estimatedBytes,
                                () -> MemoryLimitedResponses.send(call.context(), headers, body)),
                        thread)
                .thenCompose(built -> built);
    }

    static CompletableFuture<HttpResponse> sendJson(
            ConsulRequest call, Executor thread, long estimatedBytes, ResponseHeadersBuilder headers, JsonBody body) {
        return send(
                call,
                thread,
                estimatedBytes,
                headers.contentType(MediaType.JSON).build(),
                json(body));
    }

    /** Returns a JSON response of a few kilobytes at most. */
    static HttpResponse small(Object value) {
        return HttpResponse.of(HttpStatus.OK, MediaType.JSON, text(value));
    }

    static String text(Object value) {
        return JSON.valueToTree(value).toString();
    }

    static ResponseBody.Writer json(JsonBody body) {
        return out -> {
            JsonGenerator json = JSON.createGenerator(out);
            try {
                body.writeTo(json);
            } catch (JsonMappingException e) {
                // Jackson wraps the exception with which the stream reports the memory limit.
                if (e.getCause() instanceof RuntimeException cause) {
                    throw cause;
                }
                throw e;
            }
            json.close();
        };
    }

    /** Returns a JSON array of values that Jackson can serialize. */
    static JsonBody array(Stream<?> elements) {
        return json -> json.writeObject(elements.iterator());
    }

    /** Returns an entry in Consul's format, in which an empty value is null. */
    static ObjectNode entry(KeyValue entry, ConsulIndexes indexes) {
        ObjectNode json = JSON.createObjectNode()
                .put("LockIndex", entry.lockIndex())
                .put("Key", entry.key().name())
                .put("Flags", new BigInteger(Long.toUnsignedString(entry.flags())))
                .put("Value", entry.value().size() == 0 ? null : entry.value().array());
        if (entry.sessionId() != 0) {
            json.put("Session", ConsulSession.uuid(entry.sessionId()));
        }
        return json.put("CreateIndex", indexes.ofKey(entry.createdRevision()))
                .put("ModifyIndex", indexes.ofKey(entry.modifiedRevision()));
    }

    /** Returns the estimated size of the JSON of entries with a given total size. Base64 adds a third. */
    static long estimate(long entries, long bytes) {
        return (entries + 1) * ENTRY_BYTES + bytes * 4 / 3;
    }
}

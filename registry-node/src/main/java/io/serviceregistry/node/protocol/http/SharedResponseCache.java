package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds an HTTP response once for all requests with the same key, and caches it within the response memory limit. Requests that wait
 * together get the newest version that any of them needs. Thread-safe, never blocks.
 */
public final class SharedResponseCache {
    /** Heap overhead of a cache entry in bytes, excluding its key and body. */
    private static final int ENTRY_BYTES = 1 << 10;

    /** A response whose body has not been serialized yet. */
    public record Content(long version, ResponseHeaders headers, ResponseBody.Writer body) {}

    /** A response with its serialized body. */
    public record Response(long version, ResponseHeaders headers, ResponseBody body) {}

    /** A cached response, or the cached failure if the response is too large. */
    private record Entry(
            long version,
            @Nullable Response response,
            @Nullable RuntimeException failure) {
        void complete(CompletableFuture<Response> result) {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                result.complete(response);
            }
        }
    }

    private record Request(
            MemoryReservation reservation, long version, long estimatedBytes, Supplier<Content> content) {}

    private record Build(MemoryReservation memory, Map<CompletableFuture<Response>, Request> waiting) {}

    private final Executor thread;
    private final Map<Object, Build> builds = new HashMap<>();

    /** Responses are built on {@code thread}, one at a time. */
    public SharedResponseCache(Executor thread) {
        this.thread = thread;
    }

    /** Returns a response of at least this version, for {@link MemoryLimitedResponses#sendShared}. */
    public CompletableFuture<Response> get(
            ServiceRequestContext ctx, Object key, long version, long estimatedBytes, Supplier<Content> content) {
        CompletableFuture<Response> result =
                get(MemoryLimitedResponses.reservation(ctx), key, version, estimatedBytes, content);
        if (!result.isDone()) {
            var unused = ctx.log()
                    .whenComplete()
                    .thenRun(() -> result.completeExceptionally(
                            new RejectedExecutionException("the client has disconnected")));
        }
        return result;
    }

    /** Returns a response that {@code reservation} then retains. Completing the future withdraws the request. */
    CompletableFuture<Response> get(
            MemoryReservation reservation, Object key, long version, long estimatedBytes, Supplier<Content> content) {
        CompletableFuture<Response> result = new CompletableFuture<>();
        findCached(key, reservation, version)
                .ifPresentOrElse(
                        entry -> entry.complete(result),
                        () -> enqueue(key, new Request(reservation, version, estimatedBytes, content), result));
        return result;
    }

    private static Optional<Entry> findCached(Object key, MemoryReservation reservation, long version) {
        return reservation.share(key, Entry.class, entry -> entry.version() >= version);
    }

    private void enqueue(Object key, Request request, CompletableFuture<Response> result) {
        Build build;
        boolean first;
        synchronized (this) {
            first = !builds.containsKey(key);
            build = builds.computeIfAbsent(
                    key, any -> new Build(request.reservation().sibling(), new LinkedHashMap<>()));
            build.waiting().put(result, request);
        }
        var unused = result.whenComplete((response, failure) -> withdraw(key, build, result));
        if (first) {
            schedule(key, build);
        }
    }

    private void withdraw(Object key, Build build, CompletableFuture<Response> result) {
        boolean abandoned;
        synchronized (this) {
            build.waiting().remove(result);
            abandoned = build.waiting().isEmpty() && builds.remove(key, build);
        }
        if (abandoned) {
            build.memory().close();
        }
    }

    private void schedule(Object key, Build build) {
        try {
            thread.execute(() -> run(key, build));
        } catch (RuntimeException e) {
            fail(key, build, e);
        }
    }

    private void run(Object key, Build build) {
        try {
            Optional<Request> newest = findNewest(build);
            if (newest.isPresent()
                    && build.memory().tryReserve(newest.get().estimatedBytes(), () -> schedule(key, build))) {
                serve(key, build);
            }
        } catch (RuntimeException e) {
            fail(key, build, e);
        }
    }

    /** Completes all waiting requests. The build retains the cache entry until they all do, so it cannot be evicted in between. */
    private void serve(Object key, Build build) {
        Map<CompletableFuture<Response>, Request> waiting = detach(key, build);
        try (MemoryReservation memory = build.memory()) {
            findNewest(build).ifPresent(newest -> {
                if (findCached(key, memory, newest.version()).isEmpty()) {
                    publish(key, newest.content().get(), memory);
                }
                waiting.forEach((result, request) -> findCached(key, request.reservation(), Long.MIN_VALUE)
                        .orElseThrow()
                        .complete(result));
            });
        }
    }

    private static void publish(Object key, Content content, MemoryReservation memory) {
        long bytes = ENTRY_BYTES + 2L * key.toString().length();
        try {
            ResponseBody body = ResponseBody.of(memory, content.body());
            Response response = new Response(content.version(), content.headers(), body);
            memory.publish(key, new Entry(content.version(), response, null), bytes + body.length());
        } catch (ResponseMemoryException tooLarge) {
            memory.publish(key, new Entry(content.version(), null, tooLarge), bytes);
        }
    }

    private void fail(Object key, Build build, RuntimeException failure) {
        build.memory().close();
        detach(key, build).keySet().forEach(result -> result.completeExceptionally(failure));
    }

    private synchronized Optional<Request> findNewest(Build build) {
        return build.waiting().values().stream().max(Comparator.comparingLong(Request::version));
    }

    /** Removes the build, so that later requests start a new one, and returns its waiting requests. */
    private synchronized Map<CompletableFuture<Response>, Request> detach(Object key, Build build) {
        builds.remove(key, build);
        return new LinkedHashMap<>(build.waiting());
    }
}

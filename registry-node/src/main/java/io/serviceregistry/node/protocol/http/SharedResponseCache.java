package io.serviceregistry.node.protocol.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds an HTTP response once for all requests with the same key, and caches it within the response memory limit. Requests that wait
 * together get the newest version that any of them needs. One key has one build at a time, so frequent changes cannot queue up work.
 * Thread-safe, never blocks.
 */
public final class SharedResponseCache {
    /** Heap overhead of a cache entry in bytes, excluding its key and body. */
    private static final int ENTRY_BYTES = 1 << 10;

    /** The gzip level unless a route chooses another. Lower ones take half the time, but give Consul's lists up to a fifth more bytes. */
    private static final int DENSE = 5;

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
            MemoryReservation reservation,
            long version,
            long estimatedBytes,
            Supplier<Content> content,
            @Nullable ResponseCompression compression) {}

    /** The key under which the compressed form of a response is cached. The uncompressed form is kept only for its own readers. */
    private record CompressedKey(Object key) {}

    private record Build(MemoryReservation memory, Map<CompletableFuture<Response>, Request> waiting) {}

    private final Executor thread;
    private final int gzipLevel;
    private final Map<Object, Build> builds = new HashMap<>();

    /** The keys whose response is being built or compressed. Their next build is scheduled when that ends. */
    private final Set<Object> running = new HashSet<>();

    /** Responses are built on {@code thread}, one at a time. */
    public SharedResponseCache(Executor thread) {
        this(thread, DENSE);
    }

    public SharedResponseCache(Executor thread, int gzipLevel) {
        this.thread = thread;
        this.gzipLevel = gzipLevel;
    }

    /** Returns a response of at least this version, for {@link MemoryLimitedResponses#sendShared}. */
    public CompletableFuture<Response> get(
            ServiceRequestContext ctx, Object key, long version, long estimatedBytes, Supplier<Content> content) {
        return withdrawOnDisconnect(
                ctx, get(MemoryLimitedResponses.reservation(ctx), key, version, estimatedBytes, content, null));
    }

    /** Like {@link #get}, but compresses a large body if the request accepts that. The content must not contain secrets. */
    public CompletableFuture<Response> getCompressible(
            ServiceRequestContext ctx, Object key, long version, long estimatedBytes, Supplier<Content> content) {
        ResponseCompression compression = ResponseCompression.negotiate(ctx).orElse(null);
        return withdrawOnDisconnect(
                ctx, get(MemoryLimitedResponses.reservation(ctx), key, version, estimatedBytes, content, compression));
    }

    private static CompletableFuture<Response> withdrawOnDisconnect(
            ServiceRequestContext ctx, CompletableFuture<Response> result) {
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
            MemoryReservation reservation,
            Object key,
            long version,
            long estimatedBytes,
            Supplier<Content> content,
            @Nullable ResponseCompression compression) {
        Object variant = compression == null ? key : new CompressedKey(key);
        CompletableFuture<Response> result = new CompletableFuture<>();
        findCached(variant, reservation, version)
                .ifPresentOrElse(
                        entry -> entry.complete(result),
                        () -> enqueue(
                                variant,
                                new Request(reservation, version, estimatedBytes, content, compression),
                                result));
        return result;
    }

    private static Optional<Entry> findCached(Object key, MemoryReservation reservation, long version) {
        return reservation.share(key, Entry.class, entry -> entry.version() >= version);
    }

    private void enqueue(Object key, Request request, CompletableFuture<Response> result) {
        Build build;
        boolean first;
        synchronized (this) {
            first = !builds.containsKey(key) && !running.contains(key);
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
        } catch (OutOfMemoryError noThread) {
            fail(key, build, new RejectedExecutionException(noThread));
        }
    }

    private void run(Object key, Build build) {
        try {
            Optional<Request> newest = findNewest(build);
            if (newest.isPresent()
                    && build.memory().tryReserve(newest.get().estimatedBytes(), () -> schedule(key, build))
                    && start(key, build)) {
                serve(key, build);
            }
        } catch (RuntimeException e) {
            fail(key, build, e);
        }
    }

    /** Builds the response unless it is cached by now. Every outcome, even an error, ends in {@link #finish}. */
    private void serve(Object key, Build build) {
        var unused = completedFuture(findNewest(build))
                .thenCompose(newest -> newest.isEmpty()
                                || findCached(key, build.memory(), newest.get().version())
                                        .isPresent()
                        ? completedFuture(null)
                        : publish(key, newest.get(), build))
                .whenComplete((published, failure) -> finish(key, build, failure));
    }

    private CompletableFuture<Void> publish(Object key, Request request, Build build) {
        MemoryReservation memory = build.memory();
        Content content = request.content().get();
        long version = content.version();
        ResponseHeaders headers = content.headers();
        long bytes = ENTRY_BYTES + 2L * key.toString().length();
        ResponseBody plain;
        try {
            plain = ResponseBody.of(memory, content.body());
        } catch (ResponseMemoryException tooLarge) {
            memory.publish(key, new Entry(version, null, tooLarge), bytes);
            return completedFuture(null);
        }
        ResponseCompression compression = request.compression();
        CompletableFuture<ResponseBody> encoded = compression == null
                ? completedFuture(plain)
                : compression.compress(plain, gzipLevel, () -> isWanted(build));
        return encoded.thenAccept(body -> memory.publish(
                key, new Entry(version, new Response(version, headers, body), null), bytes + body.length()));
    }

    /** Completes all waiting requests. The build retains the cache entry until they all do, so it cannot be evicted in between. */
    private void finish(Object key, Build build, @Nullable Throwable failure) {
        try {
            if (failure == null) {
                detach(key, build)
                        .forEach((result, request) -> findCached(key, request.reservation(), Long.MIN_VALUE)
                                .orElseThrow()
                                .complete(result));
            } else {
                fail(
                        key,
                        build,
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
            }
        } finally {
            build.memory().close();
            end(key).ifPresent(next -> schedule(key, next));
        }
    }

    private void fail(Object key, Build build, Throwable failure) {
        build.memory().close();
        detach(key, build).keySet().forEach(result -> result.completeExceptionally(failure));
    }

    /** Marks the build as running, so that later requests wait for the next one. Returns false if it has been abandoned. */
    private synchronized boolean start(Object key, Build build) {
        return builds.remove(key, build) && running.add(key);
    }

    /** Ends the running build of a key, and returns the one that has waited for it. */
    private synchronized Optional<Build> end(Object key) {
        running.remove(key);
        return Optional.ofNullable(builds.get(key));
    }

    private synchronized boolean isWanted(Build build) {
        return !build.waiting().isEmpty();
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

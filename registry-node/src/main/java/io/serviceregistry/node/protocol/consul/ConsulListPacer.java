package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.protocol.http.SharedResponseCache.Content;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the CPU time that the watchers of one list of the whole catalog use under constant change. After a list is built, its blocking
 * queries pause in proportion to the time that the build took. A change that arrives after the pause is not delayed. Thread-safe.
 */
final class ConsulListPacer {
    /** The longest time by which a change is delayed. */
    static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    /** The pause as a multiple of the build time, which limits a list to a fifth of a core. */
    private static final int PAUSE_FACTOR = 4;

    /** Enough for thousands of distinct lists. One that is evicted only skips a pause. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int ENTRY_BYTES = 160;

    private final BoundedCache<String, Long> pauseEndNanos =
            BoundedCache.expiring(MAX_BYTES, (key, end) -> ENTRY_BYTES + 2L * key.length());
    private final Clock clock;

    ConsulListPacer(Clock clock) {
        this.clock = clock;
    }

    /** Returns the content of a list. Its pause starts once the body is written, because that is when the rows are read. */
    Content timed(String key, Supplier<Content> build) {
        long startNanos = clock.monotonicNanos();
        Content content = build.get();
        return new Content(content.version(), content.headers(), out -> {
            content.body().writeTo(out);
            long endNanos = clock.monotonicNanos();
            pauseEndNanos.put(key, endNanos + Math.min(MAX_PAUSE.toNanos(), PAUSE_FACTOR * (endNanos - startNanos)));
        });
    }

    /** Returns the rest of a list's pause, or 0 if it has ended. */
    long remainingMillis(String key) {
        return pauseEndNanos
                .find(key)
                .map(end -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(end - clock.monotonicNanos())))
                .orElse(0L);
    }
}

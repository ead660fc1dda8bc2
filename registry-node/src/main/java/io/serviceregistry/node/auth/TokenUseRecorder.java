package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.access.RecordTokenUses;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Collects the token secrets that this node accepts, and records their use through the log, so that it survives this node. Thread-safe and
 * non-blocking.
 *
 * <p>A request costs one map lookup. A secret enters the next batch when it is first seen, and is then ignored for {@link #RESOLUTION}. The
 * recorded time is therefore at most that much older than the last use, and a node that crashes loses only the uses since its last batch. Only
 * valid secrets are tracked, so the limit of grants bounds the memory.
 */
public final class TokenUseRecorder {
    static final Duration RESOLUTION = Duration.ofMinutes(1);

    /** Maximum number of uses in one command, which then has about 70 KB and is applied in a few milliseconds. */
    static final int MAX_BATCH = 500;

    private static final class Tracked {
        final RecordTokenUses.Use use;
        volatile long recordedAtNanos;
        volatile boolean recorded;

        Tracked(RecordTokenUses.Use use) {
            this.use = use;
        }
    }

    private final Clock clock;
    private final Map<String, Tracked> byHash = new ConcurrentHashMap<>();
    private CompletableFuture<Void> lastBatch = CompletableFuture.completedFuture(null);

    TokenUseRecorder(Clock clock) {
        this.clock = clock;
    }

    /** Notes the use of the caller's token, if it has one. The token must have been verified. */
    public void onUse(CallerIdentity caller) {
        if (!caller.token().isEmpty() && !byHash.containsKey(caller.tokenHash())) {
            byHash.putIfAbsent(
                    caller.tokenHash(), new Tracked(new RecordTokenUses.Use(caller.token(), caller.tokenHash())));
        }
    }

    /**
     * Submits the uses that are not recorded yet, unless a batch is still in flight. Called once a second.
     *
     * @param log applies a command, and completes with false if it was rejected
     * @return a future that completes when the batch has ended. The uses of a batch that failed enter the next one
     */
    public synchronized CompletableFuture<Void> flush(Function<RecordTokenUses, CompletableFuture<Boolean>> log) {
        long nowNanos = clock.monotonicNanos();
        byHash.values().removeIf(each -> each.recorded && nowNanos - each.recordedAtNanos >= RESOLUTION.toNanos());
        if (!lastBatch.isDone()) {
            return lastBatch;
        }
        List<Tracked> batch = byHash.values().stream()
                .filter(each -> !each.recorded)
                .limit(MAX_BATCH)
                .toList();
        if (!batch.isEmpty()) {
            lastBatch = log.apply(new RecordTokenUses(
                            batch.stream().map(each -> each.use).toList()))
                    .exceptionally(failure -> false)
                    .thenAccept(applied -> batch.forEach(each -> {
                        each.recordedAtNanos = nowNanos;
                        each.recorded = applied;
                    }));
        }
        return lastBatch;
    }
}

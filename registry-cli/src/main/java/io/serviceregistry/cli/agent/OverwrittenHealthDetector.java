package io.serviceregistry.cli.agent;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Reads an instance periodically to find check results, or the status UP, that another client has written over the agent's. An agent that
 * may not read the instance assumes a difference instead. A wrong guess, like a stale read, costs only a write that changes nothing.
 *
 * <p>Only one thread may call the methods. None of them blocks.
 */
final class OverwrittenHealthDetector {
    /** The interval is twice the TTL of the lease, up to this limit, which is the default interval of a Consul agent's comparisons. */
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);
    /** Without a read, passing results are repeated only once in this many intervals, because nearly all instances have them. */
    private static final int INTERVALS_PER_BLIND_REPEAT = 10;

    private final RegistryClient client;
    private final long intervalNanos;
    private final AtomicBoolean checksDiffer = new AtomicBoolean();
    private final AtomicBoolean statusDiffers = new AtomicBoolean();
    private CompletableFuture<?> read = CompletableFuture.completedFuture(null);
    private volatile boolean mayRead = true;
    private long dueNanos;
    private long rounds;

    OverwrittenHealthDetector(RegistryClient client, InstanceSpec spec, long nowNanos) {
        this.client = client;
        Duration ttl = spec.lease().ttl();
        this.intervalNanos = Math.min(MAX_INTERVAL.toNanos(), ttl == null ? Long.MAX_VALUE : 2 * ttl.toNanos());
        // Spreads the reads of instances that were registered together.
        this.dueNanos =
                nowNanos + intervalNanos / 100 * Math.floorMod(spec.key().hashCode(), 100);
    }

    /** Starts a comparison with the spec that the registry has acknowledged, if one is due. */
    void poll(InstanceSpec sent, long nowNanos) {
        boolean up = sent.status() == ReportedStatus.UP;
        if (nowNanos - dueNanos < 0 || !read.isDone()) {
            return;
        }
        dueNanos = nowNanos + intervalNanos;
        Map<String, CheckStatus> results = resultsOf(sent);
        if (!mayRead) {
            boolean repeatPassing = ++rounds % INTERVALS_PER_BLIND_REPEAT == 0;
            checksDiffer.set(results.values().stream().anyMatch(each -> repeatPassing || each != CheckStatus.PASSING));
            statusDiffers.set(!up);
        } else if (!up || !results.isEmpty()) {
            read = client.async().getInstance(sent.key(), ReadOptions.local()).whenComplete((response, failure) -> {
                if (failure == null) {
                    InstanceSpec stored = response.instance().spec();
                    checksDiffer.set(!resultsOf(stored).equals(results));
                    statusDiffers.set(!up && stored.status() == ReportedStatus.UP);
                } else if (failure.getCause() instanceof AccessRefusedException) {
                    mayRead = false;
                }
            });
        }
    }

    /** Returns true once for each comparison that has found other check results. */
    boolean takeChecks() {
        return checksDiffer.getAndSet(false);
    }

    /** Returns true once for each comparison that has found the status UP instead of the agent's. */
    boolean takeStatus() {
        return statusDiffers.getAndSet(false);
    }

    private static Map<String, CheckStatus> resultsOf(InstanceSpec spec) {
        return spec.checks().stream().collect(Collectors.toMap(Check::name, Check::status));
    }
}

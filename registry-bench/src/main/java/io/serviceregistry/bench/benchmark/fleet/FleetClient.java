package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.client.LeasePolicy;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** One simulated process, with one lease. It runs on its host's event loop, and its state may be read from any thread. */
interface FleetClient extends AutoCloseable {
    /** The default TTL of the Java client, which all fleets use. */
    Duration TTL = Objects.requireNonNull(LeasePolicy.DEFAULT.ttl());

    /** Starts to register and watch. No connection is opened before. The future completes once the event loop has done so. */
    CompletableFuture<Void> start();

    /** Returns the number of acknowledged renewals. */
    long renewals();

    /** Returns true if each watch is connected and has all instances of its service. */
    boolean isSynced();

    /** Returns the index of the node that serves the first watch, or the heartbeats if there is no watch. Returns -1 if none does. */
    int node();

    /** Stops without deregistering. May block, and must not be called on the event loop. */
    @Override
    void close();

    /** Returns a third of the TTL, less a jitter of up to a tenth of that. */
    static long renewalDelayMillis() {
        return (long) (TTL.toMillis() / 3.0 * ThreadLocalRandom.current().nextDouble(0.9, 1));
    }
}

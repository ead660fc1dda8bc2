package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The expiry phase of the visibility benchmark: registers instances at a fixed rate with the minimum TTL and never renews them. They belong to
 * one service, so that self-preservation does not retain them.
 *
 * <p>A lease expires one TTL after the leader appended the registration to the log, which happens between the call and its acknowledgement.
 * Latencies are measured from the earliest possible expiry, one TTL after the call was sent, so they include the latency of the call.
 */
record ExpiryLatencyBenchmark(
        AsyncBenchmarkClient client,
        VisibilityBenchmarkSettings plan,
        WatchEventTracker left,
        VisibilityErrorCollector errors) {
    static final Duration TTL = Duration.ofSeconds(1);

    /** Removal delay, during which an expired instance is still listed as {@code LAPSED} but is no longer healthy. */
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(5);

    /** Registers all instances and blocks until the last call has completed. Does not wait for the last leases to expire. */
    void run() {
        List<SimulatedLoadClient> callers =
                SimulatedLoadClient.copies(VisibilityBenchmarkSettings.CALLERS, call -> register((int) call.number()));
        LoadDriver.runCalls(callers, plan.callsPerSecond(), plan.warmUpExpiries() + plan.expiries());
    }

    private CompletableFuture<?> register(int number) {
        InstanceNameGenerator.Name name = new InstanceNameGenerator.Name("dying", "dying-" + number, number);
        left.expect(name.id(), System.nanoTime() + TTL.toNanos(), number >= plan.warmUpExpiries());
        RegisterRequest request = client.registration(name, TTL, REMOVE_AFTER);
        return errors.track(left.forgetIfFailed(
                name.id(), client.register(number % client.nodes().size(), request)));
    }
}

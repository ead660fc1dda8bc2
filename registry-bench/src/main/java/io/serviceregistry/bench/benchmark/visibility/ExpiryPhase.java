package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.load.FixedRateSchedule;
import io.serviceregistry.bench.load.InFlightCounter;
import io.serviceregistry.bench.load.InstanceNames;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The expiry phase of the visibility benchmark: registers instances at a fixed rate with the minimum TTL and never renews them. Each is the
 * only instance of its service, so that self-preservation does not retain it.
 *
 * <p>A lease expires one TTL after the leader appended the registration to the log, which happens between the call and its acknowledgement.
 * Latencies are measured from the earliest possible expiry, one TTL after the call was sent, so they include the latency of the call.
 */
final class ExpiryPhase {
    static final Duration TTL = Duration.ofSeconds(1);

    /** Removal delay, during which an expired instance is still listed as {@code LAPSED} but is no longer healthy. */
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(5);

    private final NamespaceClient client;
    private final VisibilityPlan plan;
    private final WatchEventTracker left;
    private final VisibilityErrors errors;
    private final InFlightCounter inFlight = new InFlightCounter();

    ExpiryPhase(NamespaceClient client, VisibilityPlan plan, WatchEventTracker left, VisibilityErrors errors) {
        this.client = client;
        this.plan = plan;
        this.left = left;
        this.errors = errors;
    }

    /** Registers all instances and blocks until the last call has completed. Does not wait for the last leases to expire. */
    void run() {
        FixedRateSchedule schedule = new FixedRateSchedule(System.nanoTime(), plan.callsPerSecond());
        for (int i = 0; i < plan.warmUpExpiries() + plan.expiries(); i++) {
            long due = schedule.dueNanos(i);
            for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            register(i);
        }
        inFlight.awaitZero();
    }

    private void register(int number) {
        InstanceNames.Name name = new InstanceNames.Name("dying-" + number, "dying-" + number, number);
        inFlight.enter();
        left.expect(name.id(), System.nanoTime() + TTL.toNanos(), number >= plan.warmUpExpiries());
        client.register(
                number % client.nodes().size(),
                client.registration(name, TTL, REMOVE_AFTER),
                inFlight::exit,
                reason -> {
                    left.forget(name.id());
                    errors.addFailure(reason);
                    inFlight.exit();
                });
    }
}

package io.serviceregistry.bench.visibility;

import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.Schedule;
import io.serviceregistry.bench.load.Underway;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * The expiry phase of the visibility benchmark: registers instances at a fixed rate with the minimum TTL and never renews them. Each is the
 * only instance of its service, so that self-preservation does not retain it.
 *
 * <p>A lease expires one TTL after the leader appended the registration to the log, which happens between the call and its acknowledgement.
 * Latencies are measured from the earliest possible expiry, one TTL after the call was sent, so they include the latency of the call.
 */
final class Deaths {
    static final Duration TTL = Duration.ofSeconds(1);

    /** Removal delay, during which an expired instance is still listed as {@code LAPSED} but is no longer healthy. */
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(5);

    private final Asking asking;
    private final VisibilityPlan plan;
    private final Sightings left;
    private final Findings findings;
    private final Underway underway = new Underway();

    Deaths(Asking asking, VisibilityPlan plan, Sightings left, Findings findings) {
        this.asking = asking;
        this.plan = plan;
        this.left = left;
        this.findings = findings;
    }

    /** Registers all instances and blocks until the last call has completed. Does not wait for the last leases to expire. */
    void run() {
        Schedule schedule = new Schedule(System.nanoTime(), plan.callsPerSecond());
        for (int i = 0; i < plan.warmUpLapses() + plan.lapses(); i++) {
            long due = schedule.dueNanos(i);
            for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            register(i);
        }
        underway.awaitNone();
    }

    private void register(int number) {
        InstanceNames.Name name = new InstanceNames.Name("dying-" + number, "dying-" + number, number);
        underway.began();
        left.expect(name.id(), System.nanoTime() + TTL.toNanos(), number >= plan.warmUpLapses());
        asking.register(
                number % asking.nodes().size(),
                asking.registration(name, TTL, REMOVE_AFTER),
                underway::ended,
                reason -> {
                    left.forget(name.id());
                    findings.failed(reason);
                    underway.ended();
                });
    }
}

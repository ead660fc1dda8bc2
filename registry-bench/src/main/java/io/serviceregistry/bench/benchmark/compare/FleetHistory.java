package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.LoadTarget.RenewalStream;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The requests with which a fleet ages a cluster: mostly renewals, and some registrations. Every system gets the same ones. */
final class FleetHistory {
    /** The rate at which 2,000 clients renew leases with the default TTL. */
    private static final int CALLS_PER_SECOND = 400;

    private static final int CALLS_PER_REGISTRATION = 200;

    /** The number of instances that those registrations replace in turn. */
    private static final int JOBS = 100;

    /** The calls of one default tick, so that a faster pace does not put more renewals into a log entry than a real fleet does. */
    private static final int CALLERS = 20;

    private static final int NODES = 3;

    /** The end of the history has its real pace, because a node's rules for snapshots also depend on elapsed time. */
    private static final int REAL_TIME_SECONDS = 12;

    private final Consumer<String> print;
    private final long[] leases;

    /** Registers the fleet's instances. {@code print} receives warnings. */
    FleetHistory(LoadTarget target, int instances, Consumer<String> print) {
        this.print = print;
        InstanceNameGenerator names = new InstanceNameGenerator("service", instances);
        leases = new long[instances];
        untilSuccess(
                "register the fleet",
                () -> System.arraycopy(target.preload(names, instances), 0, leases, 0, instances));
    }

    /** Sends the requests of so many seconds. */
    void play(LoadTarget target, int seconds) {
        List<SimulatedLoadClient> renewals = renewalsByNode(target);
        InstanceNameGenerator jobs = new InstanceNameGenerator("job", JOBS);
        List<SimulatedLoadClient> callers = IntStream.range(0, CALLERS)
                .<SimulatedLoadClient>mapToObj(index -> {
                    SimulatedLoadClient register = target.registerCaller(index, jobs, leaseId -> {});
                    SimulatedLoadClient renew = renewals.get(index % NODES);
                    return call -> (call.number() % CALLS_PER_REGISTRATION == 0 ? register : renew).call(call);
                })
                .toList();
        for (int left = seconds; left > 0; left--) {
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            untilSuccess("send a second of history", () -> LoadDriver.preload(callers, CALLS_PER_SECOND));
            if (left <= REAL_TIME_SECONDS) {
                Polling.sleepUntil(endNanos);
            }
        }
    }

    /** Renews every lease. Throws {@link IllegalStateException} if one is missing. */
    void verify(LoadTarget target) {
        List<SimulatedLoadClient> callers = Collections.nCopies(
                LoadWorkloadFactory.MANY_CALLERS, SimulatedLoadClient.inTurn(renewalsByNode(target)));
        untilSuccess("renew all leases", () -> LoadDriver.preload(callers, leases.length));
    }

    /** Returns a caller for each node. Together, they renew the leases in turn. */
    private List<SimulatedLoadClient> renewalsByNode(LoadTarget target) {
        AtomicLong turn = new AtomicLong();
        return IntStream.range(0, NODES)
                .<SimulatedLoadClient>mapToObj(node -> {
                    RenewalStream stream = target.renewalStream(node);
                    return call -> stream.renewCaller(
                                    new long[] {leases[(int) (turn.getAndIncrement() % leases.length)]})
                            .call(call);
                })
                .toList();
    }

    /** Repeats a failed step, so that an election does not waste minutes of aging. Warns, because the histories then differ slightly. */
    private void untilSuccess(String what, Runnable step) {
        Polling.retry(what, Polling.TIMEOUT, Duration.ofSeconds(1), IllegalStateException.class, () -> {
            try {
                step.run();
            } catch (IllegalStateException e) {
                print.accept("  WARNING: an attempt to " + what + " failed: " + e.getMessage());
                throw e;
            }
        });
    }
}

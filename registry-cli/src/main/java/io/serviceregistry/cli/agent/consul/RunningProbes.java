package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.checks.ProbeResult;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The periodic probes of a {@link LocalConsulCheck}. They outlive the check if it is registered again unchanged, because a service that
 * repeats its registration within the timeout would otherwise never fail a probe. Thread-safe.
 */
final class RunningProbes {
    private final Runnable stopAction;
    private LocalConsulCheck check; // guarded by this

    /** Starts the probes. {@code start} takes the listener for their results, and returns the action that stops them. */
    RunningProbes(LocalConsulCheck check, Function<Consumer<ProbeResult>, Runnable> start) {
        this.check = check;
        this.stopAction = start.apply(this::onProbe);
    }

    /** Reports to another check from now on, including a probe in progress. Returns false if that check needs other probes. */
    synchronized boolean handOver(LocalConsulCheck next) {
        if (!next.probesLike(check)) {
            return false;
        }
        next.continueCounting(check);
        check = next;
        return true;
    }

    void stop() {
        stopAction.run();
    }

    private synchronized void onProbe(ProbeResult result) {
        check.onProbe(result);
    }
}

package io.serviceregistry.node.health;

import io.serviceregistry.checks.HealthCheckEngine.ProbeCounters;
import io.serviceregistry.node.core.catalog.CheckStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The counters behind this node's health check metrics. Thread-safe. */
public final class HealthCheckCounters {
    /** The outcome of requesting a second node to confirm a failed health check. */
    public enum ConfirmationResult {
        CONFIRMED,
        OVERRULED,
        UNANSWERED
    }

    private final Map<CheckStatus, LongAdder> checks = new ConcurrentHashMap<>();
    private final Map<ConfirmationResult, LongAdder> confirmations = new ConcurrentHashMap<>();
    private final LongAdder owned = new LongAdder();
    private final ProbeCounters probes = new ProbeCounters();

    /** Returns the counter of health checks with a status in the whole catalog, regardless of which node runs them. */
    public LongAdder checks(CheckStatus status) {
        return checks.computeIfAbsent(status, first -> new LongAdder());
    }

    public LongAdder confirmations(ConfirmationResult opinion) {
        return confirmations.computeIfAbsent(opinion, first -> new LongAdder());
    }

    public LongAdder owned() {
        return owned;
    }

    /** Returns the counters of the probes on this node, for its own checks or to confirm another node's result. */
    public ProbeCounters probes() {
        return probes;
    }
}

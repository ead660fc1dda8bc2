package io.serviceregistry.node.checks;

import io.serviceregistry.node.core.model.CheckStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The numbers of checks on this node. Thread-safe. */
public final class CheckCounts {
    /** What asking a second node came to. */
    public enum Opinion {
        CONFIRMED,
        OVERRULED,
        UNANSWERED
    }

    private final Map<CheckStatus, LongAdder> checks = new ConcurrentHashMap<>();
    private final Map<Opinion, LongAdder> opinions = new ConcurrentHashMap<>();
    private final LongAdder owned = new LongAdder();
    private final LongAdder probes = new LongAdder();

    /** In the whole catalog, whoever runs them. */
    public LongAdder checks(CheckStatus status) {
        return checks.computeIfAbsent(status, first -> new LongAdder());
    }

    public LongAdder opinions(Opinion opinion) {
        return opinions.computeIfAbsent(opinion, first -> new LongAdder());
    }

    public LongAdder owned() {
        return owned;
    }

    /** Begun here, as an owner or for a second opinion. */
    public LongAdder probes() {
        return probes;
    }
}

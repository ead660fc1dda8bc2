package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.LogEntry;
import java.util.function.UnaryOperator;

/** An injected bug: rewrites the registry time of entries to include pauses of the leader, as far as the state machine allows. */
final class PauseCountingClock implements UnaryOperator<LogEntry> {
    private final SimNode node;
    private long term;
    private long lastMillis;
    private long lastNanos;

    PauseCountingClock(SimNode node) {
        this.node = node;
    }

    @Override
    public LogEntry apply(LogEntry entry) {
        long nowNanos = node.monotonicNanos();
        long timeMillis = entry.timeMillis();
        if (entry.proposerTerm() == term) {
            long elapsedMillis = lastMillis + (nowNanos - lastNanos) / SimWorld.MILLI;
            timeMillis = Math.max(timeMillis, Math.min(elapsedMillis, node.latestTimeMillis()));
        }
        term = entry.proposerTerm();
        lastMillis = timeMillis;
        lastNanos = nowNanos;
        return new LogEntry(entry.proposerTerm(), timeMillis, entry.commands());
    }
}

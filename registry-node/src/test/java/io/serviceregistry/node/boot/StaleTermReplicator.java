package io.serviceregistry.node.boot;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A replicator that injects delayed proposals from the previous term whenever its node becomes leader. The entries advance registry time
 * and expire every lease in the node's current view.
 *
 * <p>On a real node, this happens only if a thread pauses between reading the term and appending, while the node loses and regains
 * leadership. That window is a few instructions wide, so no test run would hit it, but only the check of the proposer's term in apply makes
 * it harmless. This class forces the race, for builds both with and without that check.
 *
 * <p>Called only by the proposer thread.
 */
public final class StaleTermReplicator implements Replicator {
    /** Number of stale entries. Each advances time by up to a second; together they exceed the longest test lease plus the grace period. */
    private static final int ENTRIES = 12;

    private static final long STEP_MILLIS = 1_000;

    private final Replicator log;
    private final ViewPublisher views;
    private long term;

    /** Wraps {@code log}, and reads the leases to expire from {@code views}. */
    public StaleTermReplicator(Replicator log, ViewPublisher views) {
        this.log = log;
        this.views = views;
    }

    @Override
    public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
        CompletableFuture<List<CommandResult>> results = log.propose(entry);
        if (entry.proposerTerm() > term) {
            term = entry.proposerTerm();
            proposeStaleEntries(entry);
        }
        return results;
    }

    private void proposeStaleEntries(LogEntry first) {
        long formerTerm = first.proposerTerm() - 1;
        for (int i = 1; i <= ENTRIES; i++) {
            var unused =
                    log.propose(new LogEntry(formerTerm, first.timeMillis() + i * STEP_MILLIS, expiries(formerTerm)));
        }
    }

    private List<LoggedCommand> expiries(long formerTerm) {
        List<LeaseExpiryCandidate> seen = views.current().image().leases().values().stream()
                .filter(lease -> lease.ttlMillis() != InstanceSpec.NO_TTL)
                .map(lease -> new LeaseExpiryCandidate(lease.id(), lease.renewals()))
                .toList();
        List<LoggedCommand> expiries = new ArrayList<>();
        for (int from = 0; from < seen.size(); from += ExpireLeases.MAX_LEASES) {
            expiries.add(LoggedCommand.internal(new ExpireLeases(
                    formerTerm, seen.subList(from, Math.min(seen.size(), from + ExpireLeases.MAX_LEASES)))));
        }
        return expiries;
    }

    @Override
    public int sizeOf(LoggedCommand command) {
        return log.sizeOf(command);
    }
}

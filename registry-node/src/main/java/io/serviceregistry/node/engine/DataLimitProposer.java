package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Leader task that keeps the limit on the size of all data at the lowest that a voter allows. While a voter has not responded in this term,
 * the limit can only fall, because that voter may have the smallest heap.
 */
public final class DataLimitProposer implements LeaderTask {
    /** Delay between rounds of queries. A voter's value changes only when it restarts. */
    static final long POLL_NANOS = Duration.ofSeconds(5).toNanos();

    /** Delay until the command is proposed again. A duplicate has no effect. */
    static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final long ownBytes;
    private final ConsensusView consensus;
    private final Function<String, CompletableFuture<Long>> others;
    private final Clock clock;

    /** The responses of this term, which arrive on other threads. */
    private Map<String, Long> reported = new ConcurrentHashMap<>();

    private long term;
    private long nextPollNanos;
    private long nextProposalNanos;

    /**
     * @param ownBytes the highest limit that this node allows
     * @param others requests that of another node, and fails if the node does not respond in time
     */
    public DataLimitProposer(
            long ownBytes, ConsensusView consensus, Function<String, CompletableFuture<Long>> others, Clock clock) {
        this.ownBytes = ownBytes;
        this.consensus = consensus;
        this.others = others;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        reported = new ConcurrentHashMap<>(Map.of(consensus.nodeId(), ownBytes));
        nextPollNanos = clock.monotonicNanos();
        nextProposalNanos = nextPollNanos;
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        long now = clock.monotonicNanos();
        if (now - nextProposalNanos < 0) {
            return List.of();
        }
        // Null during a membership change, when the set of voters is undefined.
        Set<String> voters = consensus.committedVoters().orElse(null);
        if (voters == null) {
            return List.of();
        }
        nextProposalNanos = now + RETRY_NANOS;
        if (now - nextPollNanos >= 0) {
            nextPollNanos = now + POLL_NANOS;
            poll(voters);
        }
        long current = view.image().quotas().maxBytes();
        long ifUnknown = current > 0 ? current : ownBytes;
        long lowest = voters.stream()
                .mapToLong(voter -> reported.getOrDefault(voter, ifUnknown))
                .min()
                .orElse(current);
        return lowest == current ? List.of() : List.of(new SetDataLimit(term, lowest));
    }

    private void poll(Set<String> voters) {
        Map<String, Long> responses = reported;
        for (String voter : voters) {
            if (!voter.equals(consensus.nodeId())) {
                var unused = others.apply(voter).thenAccept(bytes -> {
                    if (bytes > 0) { // a node that is still starting reports none
                        responses.put(voter, bytes);
                    }
                });
            }
        }
    }
}

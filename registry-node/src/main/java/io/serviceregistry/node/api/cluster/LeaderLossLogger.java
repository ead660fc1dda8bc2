package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one warning if this node has no leader for longer than an ordinary election takes, and one more line when it has a leader again.
 * Used by one thread, and does not block.
 */
public final class LeaderLossLogger {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLossLogger.class);

    /** The first election may take this many times as long, because the nodes start at different times, with cold JVMs. */
    private static final int STARTUP_FACTOR = 5;

    private final ConsensusView consensus;
    private final Supplier<List<String>> unresponsiveVoters;
    private final Supplier<Optional<String>> details;
    private final Duration electionAllowance;
    private final Clock clock;
    private OptionalLong leaderlessSinceNanos = OptionalLong.empty();
    private Duration allowance;
    private boolean warned;

    /**
     * Creates a logger for a node that has just started.
     *
     * @param details supplies what else the node knows about the cause, such as why a replica cannot follow a voter
     * @param electionAllowance the time without a leader that causes no warning
     */
    public LeaderLossLogger(
            ConsensusView consensus,
            Supplier<List<String>> unresponsiveVoters,
            Supplier<Optional<String>> details,
            Duration electionAllowance,
            Clock clock) {
        this.consensus = consensus;
        this.unresponsiveVoters = unresponsiveVoters;
        this.details = details;
        this.electionAllowance = electionAllowance;
        this.allowance = electionAllowance.multipliedBy(STARTUP_FACTOR);
        this.clock = clock;
    }

    /** Checks whether the node has a leader. Must be called about once a second. */
    public void tick() {
        if (consensus.role() == ConsensusView.Role.NOT_SERVING) {
            return; // A node that is starting or stopping takes no part in elections.
        }
        long now = clock.monotonicNanos();
        long since = leaderlessSinceNanos.orElse(now);
        Duration leaderless = Duration.ofNanos(now - since);
        Optional<String> leader = consensus.leaderId();
        if (leader.isPresent()) {
            if (warned) {
                LOG.info("This node has a leader again after {} s: {}", leaderless.toSeconds(), leader.get());
            }
            warned = false;
            allowance = electionAllowance;
            leaderlessSinceNanos = OptionalLong.empty();
            return;
        }
        leaderlessSinceNanos = OptionalLong.of(since);
        if (!warned && leaderless.compareTo(allowance) >= 0) {
            warned = true;
            LOG.warn(
                    "This node has had no leader for {} s, so its writes and linearizable reads fail. {}{}",
                    leaderless.toSeconds(),
                    advice(),
                    details.get().map(text -> ". Details: " + text).orElse(""));
        }
    }

    private String advice() {
        List<String> voters = unresponsiveVoters.get();
        return voters.isEmpty()
                ? "All voters respond on their peer ports: check their logs, and the network between their Raft ports"
                : "These voters do not respond: " + String.join(", ", voters)
                        + ". Start them, or check the network and the certificates";
    }
}

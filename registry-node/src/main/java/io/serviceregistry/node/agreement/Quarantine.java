package io.serviceregistry.node.agreement;

import io.serviceregistry.node.core.state.Agreement;
import io.serviceregistry.node.core.state.Standing;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.Electorate;
import io.serviceregistry.node.replication.Views;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Quarantines this node while its state has diverged: logs an error, stops running in elections, and transfers leadership to a node with a
 * matching state. Rejecting client requests is handled elsewhere. Thread-safe.
 *
 * <p>The node still votes and replicates, because its log is intact. If no digest has a majority, leadership and elections are unaffected,
 * because the next consistency check needs a leader.
 */
public final class Quarantine {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final Duration HAND_OVER_WITHIN = Duration.ofSeconds(3);

    private final Views views;
    private final Consumer<Optional<Divergence>> readers;
    private final Executor executor;
    private final AtomicBoolean handingOver = new AtomicBoolean();
    private volatile @Nullable Divergence divergence;
    private volatile @Nullable Office office;

    /** The Raft interfaces through which this node gives up candidacy and leadership. */
    private record Office(ConsensusView consensus, Electorate electorate) {}

    /**
     * Creates a quarantine that is not yet attached to Raft.
     *
     * @param readers notified immediately on the apply thread, so that watchers learn that the data they received may be wrong
     * @param executor runs all other actions, to keep them off the apply thread
     */
    public Quarantine(Views views, Consumer<Optional<Divergence>> readers, Executor executor) {
        this.views = views;
        this.readers = readers;
        this.executor = executor;
    }

    /** Attaches the quarantine to Raft. Must be called before any entry is applied. */
    public void guard(ConsensusView consensus, Electorate electorate) {
        office = new Office(consensus, electorate);
    }

    /** Called when this node's state diverges, and with empty when it matches the majority again. */
    public void changed(Optional<Divergence> found) {
        divergence = found.orElse(null);
        readers.accept(found);
        executor.execute(() -> {
            found.ifPresentOrElse(
                    wrong -> LOG.error(
                            "This node's state differs from that of the others at log index {}: digest {}, {}."
                                    + " It rejects client requests until a consistency check passes; see"
                                    + " docs/operations/runbooks.md#a-nodes-state-differs",
                            wrong.logIndex(),
                            wrong.digestText(),
                            wrong.majorityDigest() == null
                                    ? "and no digest has a majority"
                                    : "the majority has " + wrong.majorityDigestText()),
                    () -> LOG.info("This node's state matches the majority again; serving client requests"));
            act();
        });
    }

    /**
     * Updates this node's eligibility for election, and transfers leadership if needed. Called on every change of divergence and once a
     * second.
     */
    public void act() {
        Office held = office;
        if (held == null) {
            return;
        }
        Divergence wrong = divergence;
        if (wrong == null || wrong.majorityDigest() == null) {
            held.electorate().stand(true);
            return;
        }
        held.electorate().stand(false);
        if (held.consensus().role() == Role.LEADER && handingOver.compareAndSet(false, true)) {
            handOver(held);
        }
    }

    private void handOver(Office held) {
        Agreement agreement = views.current().image().agreement();
        Long right = agreement.majorityDigest();
        Optional<String> successor = agreement.standings().stream()
                .filter(standing -> right != null && Objects.equals(right, standing.digest()))
                .map(Standing::nodeId)
                .filter(nodeId -> !nodeId.equals(held.consensus().nodeId()))
                .findFirst();
        var unused = held.electorate()
                .transferLeadership(successor, HAND_OVER_WITHIN)
                .whenComplete((done, failure) -> {
                    handingOver.set(false);
                    if (failure != null) {
                        LOG.warn(
                                "Failed to transfer leadership to {}; retrying",
                                successor.orElse("another node"),
                                failure);
                    }
                });
    }
}

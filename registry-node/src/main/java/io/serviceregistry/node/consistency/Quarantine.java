package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.replication.ConsensusControl;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.ViewPublisher;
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
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final ViewPublisher views;
    private final Consumer<Optional<DigestMismatch>> listener;
    private final Executor executor;
    private final AtomicBoolean transferring = new AtomicBoolean();
    private volatile @Nullable DigestMismatch divergence;
    private volatile @Nullable RaftHandles raft;

    private record RaftHandles(ConsensusView consensus, ConsensusControl control) {}

    /**
     * Creates a quarantine that is not yet attached to Raft.
     *
     * @param listener notified immediately on the apply thread, so that watchers learn that the data they received may be wrong
     * @param executor runs all other actions, to keep them off the apply thread
     */
    public Quarantine(ViewPublisher views, Consumer<Optional<DigestMismatch>> listener, Executor executor) {
        this.views = views;
        this.listener = listener;
        this.executor = executor;
    }

    /** Attaches the quarantine to Raft. Must be called before any entry is applied. */
    public void attach(ConsensusView consensus, ConsensusControl control) {
        raft = new RaftHandles(consensus, control);
    }

    /** Called when this node's state diverges, and with empty when it matches the majority again. */
    public void onDivergenceChange(Optional<DigestMismatch> found) {
        divergence = found.orElse(null);
        listener.accept(found);
        executor.execute(() -> {
            found.ifPresentOrElse(
                    Quarantine::logDivergence,
                    () -> LOG.info("This node's state matches the majority again; serving client requests"));

            enforce();
        });
    }

    private static void logDivergence(DigestMismatch mismatch) {
        LOG.error(
                "This node's state differs from that of the others at log index {}: digest {}, {}."
                        + " It rejects client requests until a consistency check passes; see"
                        + " docs/operations/runbooks.md#a-nodes-state-differs",
                mismatch.logIndex(),
                mismatch.digestText(),
                mismatch.majorityDigest() == null
                        ? "and no digest has a majority"
                        : "the majority has " + mismatch.majorityDigestText());
    }

    /** Updates this node's eligibility for election, and transfers leadership if needed. Called on each change and once a second. */
    public void enforce() {
        RaftHandles handles = raft;
        if (handles == null) {
            return;
        }
        DigestMismatch mismatch = divergence;
        if (mismatch == null || mismatch.majorityDigest() == null) {
            handles.control().setElectable(true);
            return;
        }
        handles.control().setElectable(false);
        if (handles.consensus().role() == Role.LEADER && transferring.compareAndSet(false, true)) {
            transferLeadership(handles);
        }
    }

    private void transferLeadership(RaftHandles handles) {
        DigestComparison comparison = views.current().image().comparison();
        Long majority = comparison.majorityDigest();
        Optional<String> successor = comparison.nodes().stream()
                .filter(node -> majority != null && Objects.equals(majority, node.digest()))
                .map(NodeDigestStatus::nodeId)
                .filter(nodeId -> !nodeId.equals(handles.consensus().nodeId()))
                .findFirst();
        var unused = handles.control()
                .transferLeadership(successor, TRANSFER_TIMEOUT)
                .whenComplete((done, failure) -> {
                    transferring.set(false);
                    if (failure != null) {
                        LOG.warn(
                                "Failed to transfer leadership to {}; retrying",
                                successor.orElse("another node"),
                                failure);
                    }
                });
    }
}

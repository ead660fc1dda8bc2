package io.serviceregistry.node.consistency;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.StateVerifier;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the consistency checks in the log whether this node's state has diverged.
 *
 * <p>A diverged node stays untrusted until a later check finds that it matches. The locally recorded digest takes precedence over the one
 * that the log attributes to this node, which may predate a restart that rebuilt the state. Without a local digest, as after restoring a
 * later snapshot, the reported digest is used. After a restart, the status stored in the snapshot applies, so a restart alone does not
 * restore trust.
 *
 * <p>A diverged node can evaluate itself, because a check's result comes entirely from its log entry and depends on the state only for the
 * indexes of earlier checks.
 */
public final class LocalStateVerifier implements StateVerifier {
    private final String nodeId;
    private final DigestHistory digests;
    private final Consumer<Optional<DigestMismatch>> onChange;
    private long comparedIndex;
    private volatile long agreedIndex;
    private volatile @Nullable DigestMismatch divergence;

    /**
     * Creates a verifier that trusts the state until a consistency check fails.
     *
     * @param onChange called on the apply thread when the state diverges, and with empty when it matches again; must not block
     */
    public LocalStateVerifier(String nodeId, DigestHistory digests, Consumer<Optional<DigestMismatch>> onChange) {
        this.nodeId = nodeId;
        this.digests = digests;
        this.onChange = onChange;
    }

    @Override
    public void onRestore(StateImage image) {
        digests.clear();
        comparedIndex = image.comparison().comparedIndex();
        NodeDigestStatus status = image.comparison().find(nodeId);
        if (status == null) {
            return;
        }
        agreedIndex = status.matchedIndex();
        if (status.hasDiverged()) {
            boolean latest = status.divergedIndex() == comparedIndex;
            setDivergence(new DigestMismatch(
                    status.divergedIndex(),
                    latest ? status.digest() : null,
                    latest ? image.comparison().majorityDigest() : null));
        }
    }

    @Override
    public void onApply(StateImage image) {
        digests.record(image);
        if (image.comparison().comparedIndex() != comparedIndex) {
            comparedIndex = image.comparison().comparedIndex();
            evaluate(image.comparison());
        }
    }

    private void evaluate(DigestComparison comparison) {
        OptionalLong recorded = digests.at(comparedIndex);
        Long own = recorded.isPresent() ? recorded.getAsLong() : null;
        switch (comparison.verdict(nodeId, own)) {
            case RIGHT -> {
                agreedIndex = comparedIndex;
                setDivergence(null);
            }
            case WRONG -> {
                NodeDigestStatus status = comparison.find(nodeId);
                Long reported = status == null ? null : status.digest();
                setDivergence(
                        new DigestMismatch(comparedIndex, own == null ? reported : own, comparison.majorityDigest()));
            }
            case OPEN -> {
                // A replica reports no digest, but is no more trustworthy than voters that disagree.
                if (ReplicaId.matches(nodeId) && comparison.majorityDigest() == null && comparison.hasMismatch()) {
                    setDivergence(new DigestMismatch(comparedIndex, own, null));
                }
            }
        }
    }

    private void setDivergence(@Nullable DigestMismatch now) {
        DigestMismatch before = divergence;
        divergence = now;
        if ((before == null) != (now == null)) {
            onChange.accept(Optional.ofNullable(now));
        }
    }

    @Override
    public boolean isTrusted() {
        return divergence == null;
    }

    @Override
    public long verifiedIndex() {
        return agreedIndex;
    }

    /** Returns the details of this node's divergence, or empty while its state is trusted. */
    public Optional<DigestMismatch> divergence() {
        return Optional.ofNullable(divergence);
    }
}

package io.serviceregistry.node.agreement;

import io.serviceregistry.node.core.state.Agreement;
import io.serviceregistry.node.core.state.Standing;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.StateJudge;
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
public final class OwnState implements StateJudge {
    private final String nodeId;
    private final DigestNotes notes;
    private final Consumer<Optional<Divergence>> onChange;
    private long comparedIndex;
    private volatile long agreedIndex;
    private volatile @Nullable Divergence divergence;

    /**
     * Creates a verifier that trusts the state until a consistency check fails.
     *
     * @param onChange called on the apply thread when the state diverges, and with empty when it matches again; must not block
     */
    public OwnState(String nodeId, DigestNotes notes, Consumer<Optional<Divergence>> onChange) {
        this.nodeId = nodeId;
        this.notes = notes;
        this.onChange = onChange;
    }

    @Override
    public void restored(StateImage image) {
        notes.clear();
        comparedIndex = image.agreement().comparedIndex();
        Standing standing = image.agreement().find(nodeId);
        if (standing == null) {
            return;
        }
        agreedIndex = standing.agreedIndex();
        if (standing.differs()) {
            boolean latest = standing.differedIndex() == comparedIndex;
            become(new Divergence(
                    standing.differedIndex(),
                    latest ? standing.digest() : null,
                    latest ? image.agreement().majorityDigest() : null));
        }
    }

    @Override
    public void applied(StateImage image) {
        notes.note(image);
        if (image.agreement().comparedIndex() != comparedIndex) {
            comparedIndex = image.agreement().comparedIndex();
            judge(image.agreement());
        }
    }

    private void judge(Agreement agreement) {
        OptionalLong noted = notes.at(comparedIndex);
        Long own = noted.isPresent() ? noted.getAsLong() : null;
        switch (agreement.verdict(nodeId, own)) {
            case RIGHT -> {
                agreedIndex = comparedIndex;
                become(null);
            }
            case WRONG -> {
                Standing standing = agreement.find(nodeId);
                Long reported = standing == null ? null : standing.digest();
                become(new Divergence(comparedIndex, own == null ? reported : own, agreement.majorityDigest()));
            }
            case OPEN -> {}
        }
    }

    private void become(@Nullable Divergence now) {
        Divergence before = divergence;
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
    public long agreedIndex() {
        return agreedIndex;
    }

    /** Returns the details of this node's divergence, or empty while its state is trusted. */
    public Optional<Divergence> divergence() {
        return Optional.ofNullable(divergence);
    }
}

package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.ReplicatedState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries in a fixed sequence: update the state, verify it, publish the view, notify the listener, and complete the proposal.
 * So no change is reported before it is readable, and no state is readable before it is verified.
 *
 * <p>While a backlog of entries from other nodes is applied, as after a restart, their changes are reported in batches. Each report wakes
 * other threads, which on few processors costs more than applying the entry.
 *
 * <p>Confined to the apply thread, and independent of the log implementation. Any exception from this class is a fatal error: the state
 * is invalid and the node exits.
 */
public final class LogApplier {
    /** Maximum number of change sets in a batch, and of entries for which a change is held back, because reads may wait for it. */
    private static final int MAX_UNREPORTED = 500;

    private final ViewPublisher views;
    private final ApplyListener listener;
    private final StateVerifier verifier;
    private final int supportedLevel;
    private final List<ChangeSet> unreported = new ArrayList<>();
    private long unreportedSince;
    private ReplicatedState state = new RegistryState(StateImage.empty());

    /**
     * @param supportedLevel the highest feature level that this node supports
     */
    public LogApplier(ViewPublisher views, ApplyListener listener, StateVerifier verifier, int supportedLevel) {
        this.views = views;
        this.listener = listener;
        this.verifier = verifier;
        this.supportedLevel = supportedLevel;
    }

    /** Returns the apply listener, which must also be notified of leader changes. */
    public ApplyListener listener() {
        return listener;
    }

    /** Returns the verifier that decides whether this node's state may be served and saved in snapshots. */
    public StateVerifier verifier() {
        return verifier;
    }

    /** Frees memory for reading a snapshot, and returns the current state, which is served until {@link #restore}. */
    public StateImage prepareRestore() {
        report();
        listener.beforeRestore();
        return state.image();
    }

    /**
     * Replaces the state with that of a local or received snapshot.
     *
     * @throws UnsupportedFeatureLevelException if the snapshot needs a newer version of the node; the previous state is retained
     */
    public StateImage restore(ReplicatedState restored) {
        StateImage image = restored.image();
        requireSupported(image.featureLevel());
        report();
        state = restored;
        verifier.onRestore(image);
        CatalogView view = new CatalogView(image);
        views.publish(view);
        listener.onRestore(view);
        return image;
    }

    /**
     * Applies the next log entry and returns the resulting state.
     *
     * @param proposer the future for the results if this node proposed the entry, otherwise null
     * @param more whether the next entry is already available to apply
     * @throws UnsupportedFeatureLevelException if the entry needs a newer version of the node
     */
    public StateImage apply(
            long term,
            long logIndex,
            LogEntry entry,
            @Nullable CompletableFuture<List<CommandResult>> proposer,
            boolean more) {
        if (unreported.isEmpty()) {
            unreportedSince = logIndex;
        }
        boolean wasRestoring = views.current().locks().fence().restoring();
        state.beginEntry(entry.header(term, logIndex));
        List<CommandResult> results = new ArrayList<>(entry.commands().size());
        List<ChangeTopic> topics = new ArrayList<>(0);
        for (LoggedCommand command : entry.commands()) {
            RegistryState.ApplyResult applied = state.apply(command);
            results.add(applied.result());
            if (!applied.topics().isEmpty()) {
                topics.addAll(applied.topics());
            }
            if (applied.changes() != null) {
                unreported.add(applied.changes());
            }
        }
        StateImage image = publish();
        if (wasRestoring && !image.locks().fence().restoring()) {
            // The revision has jumped, and subscribers expect consecutive revisions.
            unreported.clear();
            listener.onRestore(views.current());
        }
        if (!topics.isEmpty()) {
            listener.onTopics(topics);
        }
        if (proposer != null
                || !more
                || unreported.size() >= MAX_UNREPORTED
                || logIndex - unreportedSince >= MAX_UNREPORTED) {
            report();
        }
        if (proposer != null) {
            completeProposal(proposer, results);
        }
        return image;
    }

    /** Advances the applied index past an internal Raft entry, which contains no commands. */
    public StateImage skipTo(long term, long logIndex) {
        state.skipTo(term, logIndex);
        StateImage image = publish();
        report();
        return image;
    }

    private void report() {
        if (!unreported.isEmpty()) {
            listener.onChanges(List.copyOf(unreported));
            unreported.clear();
        }
    }

    private StateImage publish() {
        StateImage image = state.image();
        requireSupported(image.featureLevel());
        verifier.onApply(image);
        views.publish(new CatalogView(image));
        return image;
    }

    /**
     * Rejects an unsupported feature level before the state is published. Raising the level changes nothing else, so no command has been
     * applied incorrectly yet.
     */
    public void requireSupported(int featureLevel) {
        if (featureLevel > supportedLevel) {
            throw new UnsupportedFeatureLevelException(featureLevel, supportedLevel);
        }
    }

    /**
     * Completes a proposal with its results. If this node's state has diverged, the results may be wrong and are withheld, although the
     * committed commands still take effect.
     */
    private void completeProposal(CompletableFuture<List<CommandResult>> proposer, List<CommandResult> results) {
        if (verifier.isTrusted()) {
            proposer.complete(results);
        } else {
            proposer.completeExceptionally(
                    new IndeterminateOutcomeException("this node's state differs from that of the majority"));
        }
    }
}

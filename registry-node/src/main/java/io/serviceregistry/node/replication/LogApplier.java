package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.ReplicatedState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The one order in which the log takes effect on a node: the state changes, is judged, is published; then its changes are reported,
 * and whoever proposed them is answered. Nobody hears of what cannot be seen yet, and nobody sees what was not judged.
 *
 * <p>Changes of entries that others proposed are reported together while more of them are there to apply, as after a restart: each
 * report wakes threads, and where processors are short, giving way to them takes longer than to apply.
 *
 * <p>Confined to the thread that applies the log, whatever keeps that log. An exception from here is a fault: this replica is not what
 * it should be, and the node ends.
 */
public final class LogApplier {
    private static final int MAX_UNREPORTED = 500;

    private final Views views;
    private final ApplyListener listener;
    private final StateJudge judge;
    private final int supportedLevel;
    private final List<ChangeSet> unreported = new ArrayList<>();
    private ReplicatedState state = new RegistryState(StateImage.empty());

    /** @param supportedLevel the highest feature level that this node understands */
    public LogApplier(Views views, ApplyListener listener, StateJudge judge, int supportedLevel) {
        this.views = views;
        this.listener = listener;
        this.judge = judge;
        this.supportedLevel = supportedLevel;
    }

    /** Told of leaders too. */
    public ApplyListener listener() {
        return listener;
    }

    /** Says whether the state may be kept and shown. */
    public StateJudge judge() {
        return judge;
    }

    /**
     * Goes on from a snapshot, this node's own or another's.
     *
     * @throws NewerLevelException when another version must run here; the state before is kept
     */
    public StateImage restore(ReplicatedState restored) {
        StateImage image = restored.image();
        requireSupported(image);
        report();
        state = restored;
        judge.restored(image);
        CatalogView view = new CatalogView(image);
        views.publish(view);
        listener.restored(view);
        return image;
    }

    /**
     * Applies the next entry of the log.
     *
     * @param proposer waits for the results, when it is this node that has proposed the entry
     * @param more whether the entry after it is there to apply
     * @return the state after it
     * @throws NewerLevelException when another version must run here
     */
    public StateImage apply(
            long term, long logIndex, Entry entry, @Nullable CompletableFuture<List<Result>> proposer, boolean more) {
        state.beginEntry(entry.header(term, logIndex));
        List<Result> results = new ArrayList<>(entry.commands().size());
        for (LoggedCommand command : entry.commands()) {
            RegistryState.Applied applied = state.apply(command);
            results.add(applied.result());
            if (applied.changes() != null) {
                unreported.add(applied.changes());
            }
        }
        StateImage image = publish();
        if (proposer != null || !more || unreported.size() >= MAX_UNREPORTED) {
            report();
        }
        if (proposer != null) {
            answer(proposer, results);
        }
        return image;
    }

    /** Passes an entry that is not ours. */
    public StateImage skipTo(long term, long logIndex) {
        state.skipTo(term, logIndex);
        StateImage image = publish();
        report();
        return image;
    }

    private void report() {
        if (!unreported.isEmpty()) {
            listener.changed(List.copyOf(unreported));
            unreported.clear();
        }
    }

    private StateImage publish() {
        StateImage image = state.image();
        requireSupported(image);
        judge.applied(image);
        views.publish(new CatalogView(image));
        return image;
    }

    /** Before anybody sees the state: raising the level changes nothing but the level, so nothing has been decided wrongly yet. */
    private void requireSupported(StateImage image) {
        if (image.featureLevel() > supportedLevel) {
            throw new NewerLevelException(image.featureLevel(), supportedLevel);
        }
    }

    /** The command is in the log and takes effect there; what a state that counts as wrong made of it is told to nobody. */
    private void answer(CompletableFuture<List<Result>> proposer, List<Result> results) {
        if (judge.isTrusted()) {
            proposer.complete(results);
        } else {
            proposer.completeExceptionally(
                    new IndeterminateOutcomeException("this node's state differs from that of the majority"));
        }
    }
}

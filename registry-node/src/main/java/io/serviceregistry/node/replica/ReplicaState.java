package io.serviceregistry.node.replica;

import io.serviceregistry.node.agreement.DigestNotes;
import io.serviceregistry.node.agreement.Divergence;
import io.serviceregistry.node.agreement.OwnState;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.lease.CriticalRemover;
import io.serviceregistry.node.lease.LeaseExpirer;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.watch.WatchHub;
import java.util.Optional;
import java.util.function.Consumer;

/** What the log has made on this node so far, and who hears of it. Give its {@link #applier} to whatever keeps the log. */
public final class ReplicaState {
    private final Views views;
    private final DigestNotes notes;
    private final OwnState judged;
    private final LeaseExpirer expirer = new LeaseExpirer();
    private final CriticalRemover remover = new CriticalRemover();
    private final WatchHub watches;
    private final ChangeCounts counts = new ChangeCounts();
    private final ChangeReports reports;
    private final LogApplier applier;

    /**
     * The empty state, before the first entry.
     *
     * @param onDivergence told by the thread of apply when the state is found wrong, and, with empty, when it is right again; it
     *     only hands over
     */
    public ReplicaState(ReplicaSettings settings, ReplicaThreads threads, Consumer<Optional<Divergence>> onDivergence) {
        this.views = new Views(new CatalogView(new RegistryState(StateImage.empty()).image()), threads.completions());
        this.notes = new DigestNotes(settings.comparedEvery());
        this.judged = new OwnState(settings.nodeId(), notes, onDivergence);
        this.watches = new WatchHub(settings.watches(), views::current, threads.watchMarks(), threads.watchFanout());
        this.reports = new ChangeReports(expirer, remover, watches, counts, threads.completions());
        this.applier = new LogApplier(views, reports, judged, settings.supportedLevel());
    }

    /** Through this the log takes effect. */
    public LogApplier applier() {
        return applier;
    }

    /** Tells one more of all changes; to be called before the log is read. */
    public void tell(ChangeFollower follower) {
        reports.add(follower);
    }

    /** What is published. */
    public Views views() {
        return views;
    }

    /** Whether this state is that of the others. */
    public OwnState judged() {
        return judged;
    }

    /** The digests that others ask for. */
    public DigestNotes notes() {
        return notes;
    }

    /** All watches of it. */
    public WatchHub watches() {
        return watches;
    }

    /** How many instances changed, and why. */
    public ChangeCounts counts() {
        return counts;
    }

    LeaseExpirer expirer() {
        return expirer;
    }

    CriticalRemover remover() {
        return remover;
    }

    ChangeReports reports() {
        return reports;
    }
}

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

/** The applied state of one node, and the components that are notified of its changes. The Raft layer feeds its {@link #applier}. */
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
     * Creates the empty state that precedes the first log entry.
     *
     * @param onDivergence called on the apply thread when the state diverges, and with empty when it matches again; must not block
     */
    public ReplicaState(ReplicaSettings settings, ReplicaThreads threads, Consumer<Optional<Divergence>> onDivergence) {
        this.views = new Views(new CatalogView(new RegistryState(StateImage.empty()).image()), threads.completions());
        this.notes = new DigestNotes(settings.comparedEvery());
        this.judged = new OwnState(settings.nodeId(), notes, onDivergence);
        this.watches = new WatchHub(settings.watches(), views::current, threads.watchMarks(), threads.watchFanout());
        this.reports = new ChangeReports(expirer, remover, watches, counts, threads.completions());
        this.applier = new LogApplier(views, reports, judged, settings.supportedLevel());
    }

    /** Returns the applier that committed log entries must be passed to. */
    public LogApplier applier() {
        return applier;
    }

    /** Adds a listener for all catalog changes. Must be called before the log is replayed. */
    public void tell(ChangeFollower follower) {
        reports.add(follower);
    }

    /** Returns the publisher of the catalog views. */
    public Views views() {
        return views;
    }

    /** Returns the verifier that tracks whether this state matches that of the other nodes. */
    public OwnState judged() {
        return judged;
    }

    /** Returns the recent state digests, which the leader requests for consistency checks. */
    public DigestNotes notes() {
        return notes;
    }

    /** Returns the hub of all watches on this replica. */
    public WatchHub watches() {
        return watches;
    }

    /** Returns the counters of instance changes by reason. */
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

package io.serviceregistry.node.engine;

import io.serviceregistry.node.consistency.DigestHistory;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.consistency.LocalStateVerifier;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.watch.WatchHub;
import java.util.Optional;
import java.util.function.Consumer;

/** The applied state of one node, and the components that are notified of its changes. The Raft layer feeds its {@link #applier}. */
public final class AppliedState {
    private final ViewPublisher views;
    private final DigestHistory digests;
    private final LocalStateVerifier verifier;
    private final ChangeFeed feed;
    private final TopicWaiters topicWaiters;
    private final WatchHub watches;
    private final InstanceChangeCounters counts = new InstanceChangeCounters();
    private final ApplyEventDispatcher dispatcher;
    private final LogApplier applier;

    /**
     * Creates the empty state that precedes the first log entry.
     *
     * @param onDivergence called on the apply thread when the state diverges, and with empty when it matches again; must not block
     */
    public AppliedState(
            EngineSettings settings, EngineThreads threads, Consumer<Optional<DigestMismatch>> onDivergence) {
        this.views = new ViewPublisher(
                new CatalogView(new RegistryState(StateImage.empty()).image()), threads.completions());
        this.digests = new DigestHistory(settings.digestInterval());
        this.verifier = new LocalStateVerifier(settings.nodeId(), digests, onDivergence);
        this.watches = new WatchHub(settings.watches(), views::current, threads.watchMarks(), threads.watchFanout());
        this.feed = new ChangeFeed(views::current);
        // These subscribers never block, and a hand-off would add to the latency of every watch event.
        feed.subscribe(watches, Runnable::run);
        feed.subscribe(counts, Runnable::run);
        this.topicWaiters = new TopicWaiters(threads.watchFanout());
        this.dispatcher = new ApplyEventDispatcher(feed, topicWaiters, watches, threads.completions());
        this.applier = new LogApplier(
                views, dispatcher, verifier, settings.levels().get().highest());
    }

    /** Returns the applier that committed log entries must be passed to. */
    public LogApplier applier() {
        return applier;
    }

    /** Returns the feed of all catalog changes. */
    public ChangeFeed feed() {
        return feed;
    }

    /** Returns the requests that wait for a change of a lock, session or key. */
    public TopicWaiters topicWaiters() {
        return topicWaiters;
    }

    /** Returns the publisher of the catalog views. */
    public ViewPublisher views() {
        return views;
    }

    /** Returns the verifier that tracks whether this state matches that of the other nodes. */
    public LocalStateVerifier verifier() {
        return verifier;
    }

    /** Returns the recent state digests, which the leader requests for consistency checks. */
    public DigestHistory digests() {
        return digests;
    }

    /** Returns the hub of all watches on this node. */
    public WatchHub watches() {
        return watches;
    }

    /** Returns the counters of instance changes by reason. */
    public InstanceChangeCounters counts() {
        return counts;
    }

    ApplyEventDispatcher dispatcher() {
        return dispatcher;
    }
}

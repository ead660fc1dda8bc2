package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.federation.FederationChange;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.replication.ApplyListener;
import io.serviceregistry.node.watch.WatchHub;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the events of the apply thread on: catalog changes to the change feed, and leader changes to the write path and the log. */
final class ApplyEventDispatcher implements ApplyListener {

    private static final Logger LOG = LoggerFactory.getLogger(ApplyEventDispatcher.class);

    private final ChangeFeed feed;
    private final TopicWaiters waiters;
    private final WatchHub watches;
    private final Executor logging;
    private volatile Runnable onLeadership = () -> {};

    ApplyEventDispatcher(ChangeFeed feed, TopicWaiters waiters, WatchHub watches, Executor logging) {
        this.watches = watches;
        this.waiters = waiters;
        this.feed = feed;
        this.logging = logging;
    }

    /** Sets the callback that wakes writes that wait for a leader. It must not block. */
    void onLeadership(Runnable wake) {
        onLeadership = wake;
    }

    @Override
    public void onChanges(List<ChangeSet> changes) {
        feed.publish(changes);
        for (ChangeSet each : changes) {
            if (each.changes().isEmpty() && !each.events(FederationChange.class).isEmpty()) {
                waiters.wakeAll(); // a long poll must end if its namespace has moved to another cluster
            }
        }
    }

    @Override
    public void onTopics(List<ChangeTopic> topics) {
        waiters.publish(topics);
    }

    @Override
    public void beforeRestore() {
        watches.clearHistory();
    }

    @Override
    public void onRestore(CatalogView view) {
        feed.reset();
        waiters.wakeAll();
    }

    @Override
    public void onLeaderChange(String leaderId) {
        onLeadership.run();
        logging.execute(() -> LOG.info(leaderId.isEmpty() ? "No leader is known" : "The leader is {}", leaderId));
    }

    @Override
    public void onLeaderReady() {
        onLeadership.run();
    }
}

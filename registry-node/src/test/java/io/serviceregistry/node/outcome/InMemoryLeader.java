package io.serviceregistry.node.outcome;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.lease.LeaseExpirer;
import io.serviceregistry.node.lease.OverrideAndGrantExpirer;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.traffic.ShareCorrector;
import java.util.List;
import java.util.function.Consumer;

/** The state machine of one cluster with the leader's background tasks, on a log that commits at once. */
final class InMemoryLeader {
    private static final long TERM = 1;

    private final ManualReplicator log = new ManualReplicator();
    final ViewPublisher views = log.views();
    final ChangeFeed feed = new ChangeFeed(views::current);
    private final List<LeaderTask> tasks;
    private long timeMillis;

    InMemoryLeader(int featureLevel, ClusterSettings settings, ManualClock clock) {
        LeaseExpirer expirer = new LeaseExpirer();
        tasks = List.of(expirer, new OverrideAndGrantExpirer(), new ShareCorrector(clock));
        feed.subscribe(expirer, Runnable::run);
        log.listen(changes -> feed.publish(List.of(changes)));
        log.apply(0, new AdoptSettings(settings), new BeginTerm(TERM), new RaiseFeatureLevel(TERM, featureLevel));
        tasks.forEach(task -> task.beginTerm(TERM, views::current));
    }

    CommandResult apply(LoggedCommand command) {
        return log.apply(new LogEntry(TERM, timeMillis, List.of(command))).get(0);
    }

    CommandOutcome apply(Command command) {
        return apply(AuthFixtures.byOperator(command)).outcome();
    }

    void advanceOneSecond() {
        timeMillis += 1_000;
        log.apply(timeMillis);
    }

    void runTasks() {
        for (LeaderTask task : tasks) {
            task.dueCommands(views.current(), timeMillis).forEach(command -> log.apply(timeMillis, command));
        }
    }

    void listen(Consumer<ChangeSet> listener) {
        log.listen(listener);
    }
}

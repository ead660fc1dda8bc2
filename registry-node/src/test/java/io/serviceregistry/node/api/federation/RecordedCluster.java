package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A state machine that remembers its view and its changes at every revision. */
final class RecordedCluster {
    final String id;
    final RecordingWrites log = new RecordingWrites();
    final ChangeFeed feed = new ChangeFeed(log.views()::current);
    final NavigableMap<Long, CatalogView> views = new TreeMap<>();
    final NavigableMap<Long, ChangeSet> changes = new TreeMap<>();

    RecordedCluster(String id) {
        this.id = id;
        views.put(revision(), view());
        log.setListeners(
                set -> {
                    views.put(set.revision(), view());
                    changes.put(set.revision(), set);
                    feed.publish(List.of(set));
                },
                view -> feed.reset());
    }

    CatalogView view() {
        return log.views().current();
    }

    long revision() {
        return view().image().revision();
    }

    void apply(Command command) {
        log.submit(WritePriority.LEAVE, AuthFixtures.byOperator(command), Duration.ZERO)
                .join();
    }

    RecordedCluster register(String... paths) {
        Stream.of(paths).map(Fixtures::register).forEach(this::apply);
        return this;
    }

    void deregister(String path) {
        apply(Fixtures.deregister(path, 0));
    }

    /** Advances the revision without changing an instance. */
    void skipRevision() {
        apply(AuthFixtures.grant("gap-" + revision(), AuthFixtures.rule(AccessVerb.DISCOVER, "none")));
    }

    /** Returns the change sets that a watch of the instances would receive. */
    List<ChangeSet> between(long after, long through) {
        return changes.subMap(after, false, through, true).values().stream()
                .filter(set -> !set.changes().isEmpty())
                .toList();
    }
}

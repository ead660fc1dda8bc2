package io.serviceregistry.node.replica.source;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.CommittedLog;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A follower of the cluster "test" with a log in memory. A feed never decodes an entry, so each holds only an instance's name. */
final class FeedingVoter {
    private static final int ENTRIES_PER_READ = 2;

    final StateMachineDriver state = StateMachineDriver.started();
    final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2").becomeFollower("n2", 4);
    final NavigableMap<Long, CommittedLog.Entry> log = new TreeMap<>();
    final ViewPublisher views = new ViewPublisher(new CatalogView(state.image()), Runnable::run);
    ReadBarrier barrier = timeout -> CompletableFuture.completedFuture(views.current());
    CommittedLog reader = (first, applied, maxBytes) -> log.containsKey(first)
            ? log.tailMap(first).values().stream()
                    .limit(maxBytes == 1 ? 1 : ENTRIES_PER_READ)
                    .map(entry -> new CommittedLog.Entry(
                            entry.term(), entry.index(), entry.data().duplicate()))
                    .toList()
            : List.of();

    FeedSource source() {
        return new FeedSource(NodeConfigs.with("").cluster(), "own", consensus, reader, views, barrier);
    }

    CommittedLog.Entry register(String path) {
        state.register(path);
        var entry = new CommittedLog.Entry(
                state.term(),
                state.image().logIndex(),
                ByteString.copyFromUtf8(path).asReadOnlyByteBuffer());
        log.put(entry.index(), entry);
        views.publish(new CatalogView(state.image()));
        return entry;
    }
}

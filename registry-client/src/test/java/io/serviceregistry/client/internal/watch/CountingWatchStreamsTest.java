package io.serviceregistry.client.internal.watch;

import static io.serviceregistry.client.testkit.TestWatchResponses.resync;
import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static io.serviceregistry.client.testkit.TestWatchResponses.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.ClientStats.Streams;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the stream counters of a watch, with two fake nodes in virtual time. */
class CountingWatchStreamsTest {

    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeWatchStreams nodes = new FakeWatchStreams();
    private final CountingWatchStreams.Counters counters = new CountingWatchStreams.Counters();
    private final CountingWatchStreams counted = new CountingWatchStreams(nodes, counters);
    private final ReconnectingWatch watch = new ReconnectingWatch(
            WatchQuery.of("default/payments"),
            new WatchListenerAdapter(new WatchListener() {}, new ListenerNotifier(Runnable::run, Runnable::run)),
            new WatchDependencies(
                    scheduler,
                    counted,
                    new NodeSelector(List.of("a", "b"), new Random(ClientTestSeeds.seed())),
                    new Backoff(Duration.ofMillis(200), MAX_BACKOFF, new SplittableRandom(ClientTestSeeds.seed())),
                    InstantSource.system(),
                    ended -> {},
                    () -> 0,
                    () -> {},
                    ConnectionGate.OPEN));

    @BeforeEach
    void start() {
        watch.start();
        scheduler.drain();
    }

    @Test
    void retryBeforeTheFirstSnapshotIsNotAReconnect() {
        failStream("NOT_READY");
        assertThat(counters.snapshot()).isEqualTo(new Streams(2, 0, 0));
    }

    @Test
    void resumedStreamIsAReconnect() {
        sendSnapshot(7);
        failStream("STOPPING");
        assertThat(counters.snapshot()).isEqualTo(new Streams(2, 1, 0));
    }

    @Test
    void newSnapshotOnTheSameStreamIsAResync() {
        sendSnapshot(7);
        nodes.last().send(resync());
        sendSnapshot(9);
        assertThat(watch.current().revision()).isEqualTo(9);
        assertThat(counters.snapshot()).isEqualTo(new Streams(1, 0, 1));
    }

    @Test
    void revisionInFutureIsAResync() {
        sendSnapshot(7);
        failStream("STOPPING");
        failStream("REVISION_IN_FUTURE");
        assertThat(nodes.last().request().hasResume()).isFalse();
        sendSnapshot(3);
        assertThat(watch.current().revision()).isEqualTo(3);
        assertThat(counters.snapshot()).isEqualTo(new Streams(3, 1, 1));
    }

    private void sendSnapshot(long revision) {
        nodes.last().send(snapshot("i-1"));
        nodes.last().send(synced(revision));
    }

    private void failStream(String reason) {
        nodes.last().failWith(TestResponses.notApplied(Status.Code.UNAVAILABLE, reason));
        scheduler.advance(MAX_BACKOFF);
    }
}

package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RaftMessageDelayer.entriesFrom;
import static io.serviceregistry.node.raft.RaftMessageDelayer.heartbeatsFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.SeededProperty;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches for deadlocks caused by {@link AppendVoteOrderGuard}. Under continuous writes, the leader changes every few hundred milliseconds, by
 * transfer or because its messages are delayed into the next term. Writes must continue after each change, and every member must finally
 * have every acknowledged write. Run it longer with {@code -Dsoak.seconds=600}.
 */
@LongForm
@Tag("soak")
class AppendVoteOrderSoakClusterTest {
    private static final int WRITERS = 4;
    private static final Duration SOAK = Duration.ofSeconds(Long.getLong("soak.seconds", 10));
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final List<RaftMessageDelayer> delayers =
            List.of(new RaftMessageDelayer(), new RaftMessageDelayer(), new RaftMessageDelayer());
    private final List<TestRaftMember> members = new ArrayList<>();
    private final List<Thread> writers = new ArrayList<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong written = new AtomicLong();
    private volatile boolean stopped;

    @BeforeEach
    void start() {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, delayers.size());
        for (int i = 0; i < delayers.size(); i++) {
            RaftSettings settings = group.settings("n" + (i + 1), Duration.ofMillis(500), Duration.ofMillis(1_000));
            List<ServerInterceptor> interceptors = new ArrayList<>(RatisNode.guards(settings.nodeId()));
            interceptors.add(delayers.get(i));
            members.add(new TestRaftMember(settings, interceptors));
        }
        for (int i = 0; i < WRITERS; i++) {
            Thread writer = new Thread(this::write, "writer-" + i);
            writer.start();
            writers.add(writer);
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopped = true;
        delayers.forEach(RaftMessageDelayer::releaseAll);
        for (Thread writer : writers) {
            writer.join();
        }
        Concurrently.forEach(members, TestRaftMember::close);
    }

    @Test
    void writesContinueAfterEachLeaderChange() {
        SeededProperty.checkOnCluster(getClass(), seed -> soak(new SplittableRandom(seed)));
    }

    private void soak(SplittableRandom random) {
        awaitProgress();
        long terms = term();
        long endNanos = System.nanoTime() + SOAK.toNanos();
        while (System.nanoTime() < endNanos) {
            if (random.nextBoolean()) {
                transferRandomly(random);
            } else {
                delayTheLeader(random);
            }
            awaitProgress();
        }
        assertThat(term()).as("terms").isGreaterThan(terms);

        stopped = true;
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(members)
                        .allSatisfy(member -> assertThat(acknowledged).allMatch(member::hasInstance)));
        assertThat(members).allSatisfy(member -> assertThat(member.faults()).isEmpty());
    }

    private void transferRandomly(SplittableRandom random) {
        String target = "n" + (1 + random.nextInt(members.size()));
        leaders().forEach(leader -> leader.transferLeadership(target, Duration.ofSeconds(1)));
    }

    /** Delays the leader's messages by up to two election timeouts. */
    private void delayTheLeader(SplittableRandom random) {
        leaders()
                .map(leader -> leader.consensus().nodeId())
                .forEach(id ->
                        delayers.forEach(delayer -> delayer.hold(entriesFrom(id).or(heartbeatsFrom(id)))));
        // This sleep is the duration of the injected fault, not a wait for a condition.
        await().pollDelay(Duration.ofMillis(random.nextInt(200, 2_000))).until(() -> true);
        delayers.forEach(RaftMessageDelayer::releaseAll);
    }

    private void awaitProgress() {
        int before = acknowledged.size();
        await().atMost(LONG)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(
                        () -> assertThat(acknowledged).as("acknowledged writes").hasSizeGreaterThan(before + WRITERS));
    }

    private long term() {
        return members.stream()
                .mapToLong(member -> member.consensus().term())
                .max()
                .orElse(0);
    }

    private Stream<TestRaftMember> leaders() {
        return members.stream().filter(TestRaftMember::isReadyLeader);
    }

    private void write() {
        while (!stopped) {
            String path = "soak/" + written.incrementAndGet();
            leaders()
                    .findFirst()
                    .ifPresentOrElse(leader -> write(leader, path), () -> LockSupport.parkNanos(1_000_000));
        }
    }

    private void write(TestRaftMember leader, String path) {
        try {
            leader.propose(Fixtures.register(path)).get(10, TimeUnit.SECONDS);
            acknowledged.add(path);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The write was not proposed or is indeterminate, so it need not survive.
        }
    }
}

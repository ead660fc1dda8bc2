package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyOperation.Type;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the write path delays key writes and heavy commands, with the default limits. */
class WriteThrottlingTest {
    private static final ByteValue LARGEST = ByteValue.wrap(new byte[512 << 10]);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final ManualReplicator log = new ManualReplicator();
    private final ManualPeers peers = new ManualPeers();
    private final WritePath writes = new WritePath(
            log,
            consensus,
            peers,
            log.views(),
            List.of(),
            WriteBatchConfig.of(Duration.ofMillis(50), WriteQueueLimits.DEFAULT, ClusterSettings.DEFAULT),
            clock,
            scheduler,
            scheduler,
            () -> null);

    @BeforeEach
    void lead() {
        consensus.becomeLeader(1);
        var unused = submit(WritePriority.LEAVE, new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
        runFor(10);
    }

    @Test
    void largeWritesAreDelayedBeforeTheyAreRejectedAndSmallOnesOvertakeThem() {
        var large = Stream.generate(() -> write(Type.SET, LARGEST)).limit(30).toList();
        runFor(300);
        assertThat(large.get(15)).as("within the burst").isCompleted();
        assertThat(large.get(29)).as("beyond the longest wait").isCompletedExceptionally();

        var small = Stream.of(Type.ACQUIRE, Type.SET, Type.RELEASE, Type.DELETE)
                .map(type -> write(type, ByteValue.EMPTY))
                .toList();
        runFor(10);

        assertThat(small).allSatisfy(write -> assertThat(write).isCompleted());
        assertThat(large.get(23)).isNotDone();
        runFor(3_600);
        assertThat(large.get(23)).isCompleted();
    }

    @Test
    void locksWithLargeValuesOvertakeABacklogOfLargeWrites() {
        var backlog = Stream.generate(() -> write(Type.SET, LARGEST)).limit(30).toList();
        runFor(300);

        var locks = Stream.of(Type.ACQUIRE, Type.RELEASE, Type.ACQUIRE)
                .map(type -> write(type, ByteValue.wrap(new byte[5_000])))
                .toList();
        runFor(10);

        assertThat(locks).allSatisfy(lock -> assertThat(lock).isCompleted());
        assertThat(backlog.get(23)).isNotDone();
    }

    @Test
    void aLockOvertakesABacklogOfSmallWrites() {
        var backlog = Stream.generate(() -> write(Type.SET, ByteValue.EMPTY))
                .limit(900)
                .toList();
        runFor(10);

        var lock = write(Type.ACQUIRE, ByteValue.EMPTY);
        runFor(10);

        assertThat(lock).isCompleted();
        assertThat(backlog.get(300)).isNotDone();
    }

    @Test
    void theLargestValueSharesAnEntryWithOtherWrites() {
        var large = write(Type.SET, LARGEST);
        var unused = renew();

        runFor(10);

        assertThat(large).isCompleted();
    }

    @Test
    void aForwardedWriteWaitsForTheRateLimit() {
        var unused = Stream.generate(() -> write(Type.SET, LARGEST)).limit(20).toList();
        runFor(300);

        var forwarded = writes.submitForwarded(new ForwardedCommand(
                WritePriority.KEY_VALUE, LoggedCommand.internal(transaction(Type.SET, LARGEST)), TIMEOUT));
        runFor(3_000);

        assertThat(forwarded).isCompletedWithValueMatching(outcome -> outcome.result() != null);
    }

    @Test
    void aDelayedHeavyCommandIsRejectedWhileAQuarterOfItsTimeoutIsLeft() {
        for (int i = 0; i <= WriteCost.MAX_LIGHT_ROWS; i++) {
            log.apply(0, Fixtures.register("pay/i-" + i));
        }
        Command drain = Fixtures.override(OverrideScope.of(Fixtures.service("pay")), DeclaredInstanceStatus.DOWN);
        var unused = submit(WritePriority.LEAVE, drain);
        var delayed = writes.submit(WritePriority.LEAVE, LoggedCommand.internal(drain), Duration.ofSeconds(2));
        writes.runOnce();

        clock.advance(Duration.ofMillis(1_499));
        assertThat(delayed).isNotDone();
        clock.advance(Duration.ofMillis(1));

        assertThat(delayed)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotProposedException.class)
                .withMessage("OVERLOADED");
    }

    @Test
    void aHeavyCommandIsFollowedByAPauseThatRenewalsUse() {
        for (int first = 0; first <= WriteCost.MAX_LIGHT_ROWS; first += 100) {
            var puts = IntStream.range(first, first + 100)
                    .mapToObj(i -> KeyOperation.of(Type.PUT, "k" + i, 0))
                    .toList();
            var unused = submit(WritePriority.KEY_VALUE, new KeyTransaction("default", puts));
        }
        runFor(10);
        var first = write(Type.CHECK_PREFIX_UNCHANGED, ByteValue.EMPTY);
        var second = write(Type.DELETE_PREFIX, ByteValue.EMPTY);
        writes.runOnce();
        clock.advance(Duration.ofMillis(200));
        runFor(10);

        var renewal = renew();
        runFor(500);

        assertThat(first).isCompleted();
        assertThat(renewal).isCompleted();
        assertThat(second).isNotDone();
        runFor(200);
        assertThat(second).isCompleted();
    }

    @Test
    void aRenewalWaitsForOnlyOneFullBatchOfLightCommands() {
        for (int i = 0; i < WriteCost.MAX_LIGHT_ROWS; i++) {
            log.apply(0, Fixtures.register("pay/i-" + i));
        }
        Command drain = Fixtures.override(OverrideScope.of(Fixtures.service("pay")), DeclaredInstanceStatus.DOWN);
        var drains = Stream.generate(() -> submit(WritePriority.LEAVE, drain))
                .limit(20)
                .toList();
        for (int round = 0; round < 3; round++) {
            writes.runOnce();
            clock.advance(Duration.ofMillis(60));
        }
        var renewal = renew();

        runFor(10);

        assertThat(renewal).isCompleted();
        assertThat(drains).filteredOn(CompletableFuture::isDone).hasSize(5);
        runFor(30);
        assertThat(drains).allSatisfy(each -> assertThat(each).isCompleted());
    }

    @Test
    void aFollowerForwardsRenewalsApartFromKeyWrites() {
        consensus.becomeFollower("n2", 2);
        var unused = List.of(write(Type.SET, LARGEST), renew());

        writes.runOnce();

        assertThat(peers.forwards()).hasSize(2);
    }

    @Test
    void aFollowerDoesNotRetryARateLimitedWrite() {
        consensus.becomeFollower("n2", 2);
        var write = write(Type.SET, ByteValue.EMPTY);
        writes.runOnce();

        peers.forwards()
                .get(0)
                .response()
                .complete(List.of(new ForwardedOutcome(null, NotProposedException.Reason.KEY_WRITE_RATE_LIMIT)));
        clock.advance(Duration.ofMillis(50));

        assertThat(write).isCompletedExceptionally();
        assertThat(writes.depth(WritePriority.KEY_VALUE)).isZero();
    }

    private CompletableFuture<CommandResult> renew() {
        return submit(WritePriority.RENEWAL, new RenewLeases(new long[] {1}));
    }

    private CompletableFuture<CommandResult> write(Type type, ByteValue value) {
        return submit(WritePriority.KEY_VALUE, transaction(type, value));
    }

    private static KeyTransaction transaction(Type type, ByteValue value) {
        return new KeyTransaction("default", List.of(new KeyOperation(type, "k", value, 0, 0)));
    }

    private CompletableFuture<CommandResult> submit(WritePriority priority, Command command) {
        return writes.submit(priority, LoggedCommand.internal(command), TIMEOUT);
    }

    /** Runs and commits one round every 10 ms. */
    private void runFor(long millis) {
        for (long elapsed = 0; elapsed < millis; elapsed += 10) {
            clock.advance(Duration.ofMillis(10));
            writes.runOnce();
            while (log.inFlight() > 0) {
                log.commit();
            }
            clock.runReady();
        }
    }
}

package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandOutcome.Renewed;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RenewalBatcherTest {
    private static final Renewed ALL_RENEWED = new Renewed(List.of(), List.of(), List.of());

    private final RecordingWrites writes = new RecordingWrites();
    private final RenewalBatcher batcher = new RenewalBatcher(writes);

    @Test
    void batchesAllRenewalsIntoOneCommandPerTick() {
        batcher.renew(new long[] {3, 9});
        batcher.renew(new long[] {1, 3, 7});
        assertThat(writes.commands).isEmpty();

        batcher.tick();

        assertThat(writes.commands).containsExactly(new RenewLeases(new long[] {1, 3, 7, 9}));
        assertThat(batcher.renewals()).as("taken in").isEqualTo(5);
        assertThat(batcher.batches()).isEqualTo(1);
    }

    @Test
    void writesNothingWhenNothingArrived() {
        batcher.tick();
        batcher.renew(new long[] {1});
        batcher.tick();
        batcher.tick();

        assertThat(writes.commands).hasSize(1);
    }

    @Test
    void requestsOneTickForEachBatch() {
        AtomicInteger requestedTicks = new AtomicInteger();
        batcher.onFirstWaiting(requestedTicks::incrementAndGet);
        var unused = List.of(renew(1), renew(2));
        batcher.tick();
        assertThat(requestedTicks).hasValue(1);

        batcher.renew(new long[] {1});

        assertThat(requestedTicks).hasValue(2);
    }

    @Test
    void aChangeOfPermissionsRejectsOnlyTheRenewalsThatWereAuthorizedBeforeIt() {
        var earlier = batcher.renew(new long[] {1}, 5);
        var later = batcher.renew(new long[] {2}, 6);
        batcher.tick();
        assertThat(writes.commands)
                .containsExactly(new RenewLeases(new long[] {1}, 5), new RenewLeases(new long[] {2}, 6));
        CommandOutcome changed = CommandOutcome.rejected(RejectionReason.PERMISSION_CHANGED);

        writes.complete(0, changed);

        assertThat(earlier).isCompletedWithValue(new CommandResult(RecordingWrites.POSITION, changed));
        assertThat(later).isNotDone();
    }

    @Test
    void returnsToEachCallerOnlyItsOwnLeases() {
        CompletableFuture<CommandResult> first = batcher.renew(new long[] {1, 2, 3});
        CompletableFuture<CommandResult> second = batcher.renew(new long[] {3, 4, 5});
        batcher.tick();

        writes.complete(0, new Renewed(List.of(2L), List.of(3L), List.of(5L)));

        assertThat(first.join().outcome()).isEqualTo(new Renewed(List.of(2L), List.of(3L), List.of()));
        assertThat(second.join().outcome()).isEqualTo(new Renewed(List.of(), List.of(3L), List.of(5L)));
        assertThat(first.join().position()).isEqualTo(RecordingWrites.POSITION);
    }

    @Test
    void propagatesAFailureToEveryCaller() {
        CompletableFuture<CommandResult> first = batcher.renew(new long[] {1});
        CompletableFuture<CommandResult> second = batcher.renew(new long[] {2});
        batcher.tick();

        writes.outcomes.get(0).completeExceptionally(new NotProposedException(Reason.NO_LEADER));

        assertThatThrownBy(first::join).hasCauseInstanceOf(NotProposedException.class);
        assertThatThrownBy(second::join).hasCauseInstanceOf(NotProposedException.class);
    }

    @Test
    void splitsALargeBatchIntoCommandsOfBoundedSize() {
        var renewals = List.of(renew(45_000), renew(60_000));

        batcher.tick();

        assertThat(writes.commands)
                .extracting(command -> ((RenewLeases) command).size())
                .containsExactly(45_000, 60_000);
        writes.complete(0, ALL_RENEWED);
        writes.complete(1, ALL_RENEWED);
        assertThat(renewals).allSatisfy(renewal -> assertThat(renewal).isCompleted());
    }

    @Test
    void fillsACommandUpToItsLimit() {
        var unused = List.of(renew(40_000), renew(RenewLeases.MAX_LEASES - 40_000));

        batcher.tick();

        assertThat(writes.commands).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 1_000})
    void aFloodOfRequestsDoesNotDelayThoseOfASmallerOrderOfMagnitude(int size) {
        for (int leases = 0; leases < RenewalBatcher.MAX_LEASES_IN_FLIGHT; leases += size + 1) {
            var unused = renew(size + 1);
        }
        batcher.tick();
        var flooding = renew(size + 1);
        var smaller = renew(size);

        batcher.tick();
        writes.complete(1, ALL_RENEWED);

        assertThat(smaller).isCompleted();
        assertThat(flooding).isNotDone();
    }

    @Test
    void aQueuedRenewalIsRejectedTenTicksAfterItArrived() {
        var unused = renew(RenewalBatcher.MAX_LEASES_IN_FLIGHT);
        batcher.tick();
        var queued = renew(2_000);
        for (int i = 1; i < RenewalBatcher.MAX_WAITING_TICKS; i++) {
            batcher.tick();
        }
        assertThat(queued).isNotDone();

        batcher.tick();

        assertThat(queued).isCompletedExceptionally();
        assertThat(batcher.rejected()).isEqualTo(2_000);
    }

    @Test
    void largeRequestsWaitForThoseInFlightWhileSmallOnesPass() {
        AtomicInteger requestedTicks = new AtomicInteger();
        batcher.onFirstWaiting(requestedTicks::incrementAndGet);
        var large = Stream.generate(() -> renew(RenewalBatcher.MAX_LEASES_IN_FLIGHT))
                .limit(3)
                .toList();
        batcher.tick();
        assertThat(requestedTicks).hasValue(2);

        var small = renew(1);
        batcher.tick();
        writes.complete(1, ALL_RENEWED);
        assertThat(small).isCompleted();
        assertThat(large).noneMatch(CompletableFuture::isDone);

        writes.complete(0, ALL_RENEWED);
        for (int i = 2; i < RenewalBatcher.MAX_WAITING_TICKS; i++) {
            batcher.tick();
        }
        writes.complete(2, ALL_RENEWED);
        assertThat(large.get(1)).isCompleted();
        assertThat(large.get(2)).as("waited too long").isCompletedExceptionally();
    }

    @Test
    void rejectsAnOversizedCallAndServesTheOthers() {
        assertThatThrownBy(() -> batcher.renew(
                        LongStream.rangeClosed(0, RenewLeases.MAX_LEASES).toArray()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected: <= 100000");
        batcher.renew(new long[] {1});

        batcher.tick();

        assertThat(writes.commands).hasSize(1);
    }

    @Test
    void rejectsRenewalsBeyondTheQueueLimit() {
        for (int i = 0; i < 10; i++) {
            batcher.renew(LongStream.range(0, 100_000).toArray());
        }

        CompletableFuture<CommandResult> shed = renew(10_000);
        assertThat(renew(1)).as("a small request").isNotDone();

        assertThat(batcher.rejected()).isEqualTo(10_000);
        assertThatThrownBy(shed::join)
                .cause()
                .isInstanceOfSatisfying(
                        NotProposedException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Reason.OVERLOADED));
        batcher.tick();
        assertThat(renew(10_000)).as("room again").isNotDone();
    }

    private CompletableFuture<CommandResult> renew(int leases) {
        return batcher.renew(LongStream.range(0, leases).toArray());
    }

    private static final class RecordingWrites implements CommandSubmitter {
        private static final CommandPosition POSITION = new CommandPosition(7, 8, 0, 9);

        private final List<Object> commands = new ArrayList<>();
        private final List<CompletableFuture<CommandResult>> outcomes = new ArrayList<>();

        @Override
        public CompletableFuture<CommandResult> submit(
                WritePriority priority, LoggedCommand command, Duration timeout) {
            assertThat(priority).isEqualTo(WritePriority.RENEWAL);
            assertThat(timeout).isEqualTo(Duration.ofSeconds(10));
            commands.add(command.command());
            CompletableFuture<CommandResult> outcome = new CompletableFuture<>();
            outcomes.add(outcome);
            return outcome;
        }

        private void complete(int command, CommandOutcome outcome) {
            outcomes.get(command).complete(new CommandResult(POSITION, outcome));
        }
    }
}

package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.WritePriority;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteQueuesTest {
    private final WriteQueues queues = new WriteQueues(new WriteQueueLimits(3, 1 << 20), () -> 0);

    @Test
    void drainsByPriorityThenInArrivalOrder() {
        PendingWrite registration = offered(WritePriority.REGISTRATION, 10);
        PendingWrite key = offered(WritePriority.KEY_VALUE, 10);
        PendingWrite read = offered(WritePriority.READ, 10);
        PendingWrite first = offered(WritePriority.RENEWAL, 10);
        PendingWrite leave = offered(WritePriority.LEAVE, 10);
        PendingWrite second = offered(WritePriority.RENEWAL, 10);

        assertThat(queues.take(100, 1_000, cost -> true))
                .containsExactly(first, second, leave, read, registration, key);
    }

    @Test
    void boundsEachQueueByCountIndependently() {
        for (int i = 0; i < 3; i++) {
            offered(WritePriority.REGISTRATION, 10);
        }

        assertThat(queues.offer(write(WritePriority.REGISTRATION, 10))).isFalse();
        assertThat(queues.offer(write(WritePriority.RENEWAL, 10))).isTrue();
        assertThat(queues.depth(WritePriority.REGISTRATION)).isEqualTo(3);
        assertThat(queues.shed(WritePriority.REGISTRATION)).isEqualTo(1);
        assertThat(queues.shed(WritePriority.RENEWAL)).isZero();
    }

    @Test
    void waitsForMoreWritesOnlyWhileRoundsAreLarge() {
        WriteQueues large = new WriteQueues(new WriteQueueLimits(100, 1 << 20), () -> 0);
        assertThat(large.linger()).isZero();

        for (int i = 0; i < 64; i++) {
            large.offer(write(WritePriority.REGISTRATION, 10));
        }
        large.take(100, 1_000, cost -> true);
        assertThat(large.linger()).hasMillis(1);

        for (int round = 0; round < 3; round++) {
            large.offer(write(WritePriority.REGISTRATION, 10));
            large.take(100, 1_000, cost -> true);
        }
        assertThat(large.linger()).isZero();
    }

    @Test
    void boundsAQueueByBytes() {
        offered(WritePriority.RENEWAL, 1 << 19);

        assertThat(queues.offer(write(WritePriority.RENEWAL, (1 << 19) + 1))).isFalse();
        assertThat(queues.offer(write(WritePriority.RENEWAL, 1 << 19))).isTrue();
    }

    @Test
    void drainingFreesCapacity() {
        for (int i = 0; i < 3; i++) {
            offered(WritePriority.READ, 300_000);
        }
        queues.take(100, 1 << 20, cost -> true);

        for (int i = 0; i < 3; i++) {
            offered(WritePriority.READ, 300_000);
        }
        assertThat(queues.depth(WritePriority.READ)).isEqualTo(3);
    }

    @Test
    void drainsUpToTheLimitsAndRetainsTheRest() {
        PendingWrite renewal = offered(WritePriority.RENEWAL, 600);
        PendingWrite big = offered(WritePriority.LEAVE, 500);
        PendingWrite small = offered(WritePriority.READ, 10);

        assertThat(queues.take(100, 1_000, cost -> true)).containsExactly(renewal);
        assertThat(queues.take(1, 1_000, cost -> true)).containsExactly(big);
        assertThat(queues.take(100, 1_000, cost -> true)).containsExactly(small);
        assertThat(queues.take(100, 1_000, cost -> true)).isEmpty();
    }

    @Test
    void fillsABatchUpToExactlyItsSize() {
        List<PendingWrite> writes = List.of(offered(WritePriority.RENEWAL, 600), offered(WritePriority.LEAVE, 400));
        assertThat(queues.isEmpty()).isFalse();

        assertThat(queues.take(100, 1_000, cost -> true)).isEqualTo(writes);
        assertThat(queues.isEmpty()).isTrue();
    }

    @Test
    void limitsTheWorkThatOneQueueAddsToABatch() {
        WriteQueues roomy = new WriteQueues(WriteQueueLimits.DEFAULT, () -> 0);
        for (int i = 0; i < 10; i++) {
            roomy.offer(write(
                    WritePriority.REGISTRATION,
                    10,
                    new WriteCost(WriteCost.Kind.VARIABLE, WriteQueues.MAX_BATCH_ROWS / 8)));
        }

        assertThat(roomy.take(100, 1_000, cost -> true)).hasSize(8);
        assertThat(roomy.take(100, 1_000, cost -> true)).hasSize(2);
    }

    @Test
    void rejectsAWriteOnlyWhileItsQueueIsThrottled() {
        PendingWrite throttled = offered(WritePriority.REGISTRATION, 10);
        queues.take(100, 1_000, cost -> false);
        queues.shedIfThrottled(throttled);
        assertThat(PendingWriteTest.failureOf(throttled)).isInstanceOf(NotProposedException.class);
        assertThat(queues.take(100, 1_000, cost -> true)).isEmpty();

        PendingWrite later = offered(WritePriority.REGISTRATION, 10);
        queues.shedIfThrottled(later);

        assertThat(later.done()).isNotDone();
        assertThat(queues.shed(WritePriority.REGISTRATION)).isOne();
    }

    @Test
    void drainsAnOversizedWriteAlone() {
        PendingWrite oversized = offered(WritePriority.RENEWAL, 5_000);
        PendingWrite next = offered(WritePriority.RENEWAL, 10);

        assertThat(queues.take(100, 1_000, cost -> true)).containsExactly(oversized);
        assertThat(queues.take(100, 1_000, cost -> true)).containsExactly(next);
    }

    @Test
    void dropsCompletedWrites() {
        PendingWrite ended = offered(WritePriority.RENEWAL, 1_000);
        PendingWrite alive = offered(WritePriority.RENEWAL, 10);
        ended.fail(Reason.DEADLINE_PASSED);

        assertThat(queues.take(1, 10, cost -> true)).containsExactly(alive);
        assertThat(queues.depth(WritePriority.RENEWAL)).isZero();
    }

    @Test
    void aDrainedWriteThatTimesOutIsIndeterminate() {
        PendingWrite write = offered(WritePriority.RENEWAL, 10);
        List<PendingWrite> taken = queues.take(1, 10, cost -> true);

        write.fail(Reason.DEADLINE_PASSED);

        assertThat(taken).containsExactly(write);
        assertThat(PendingWriteTest.failureOf(write)).isInstanceOf(IndeterminateOutcomeException.class);
    }

    private PendingWrite offered(WritePriority priority, int bytes) {
        PendingWrite write = write(priority, bytes);
        assertThat(queues.offer(write)).isTrue();
        return write;
    }

    private static PendingWrite write(WritePriority priority, int bytes) {
        return write(priority, bytes, WriteCost.FIXED);
    }

    private static PendingWrite write(WritePriority priority, int bytes, WriteCost cost) {
        return new PendingWrite(priority, LoggedCommand.internal(new Barrier()), bytes, cost, false, 0, null);
    }
}

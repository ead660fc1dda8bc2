package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.WriteFixtures;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class PendingWriteTest {
    private static final CommandResult RESULT = new CommandResult(new CommandPosition(1, 1, 0, 1), CommandOutcome.DONE);
    private static final CommandResult FULL = new CommandResult(
            new CommandPosition(1, 1, 0, 1),
            new CommandOutcome.Rejected(RejectionReason.TOO_MANY_REQUESTS_REMEMBERED, 1));

    @Test
    void isNotProposedIfNoAttemptStarted() {
        PendingWrite write = write(WriteFixtures.withoutRequestId("i-1"), false);

        write.fail(Reason.DEADLINE_PASSED);

        assertThat(failureOf(write)).isInstanceOf(NotProposedException.class);
    }

    @Test
    void startsNoAttemptAfterFailing() {
        PendingWrite write = write(WriteFixtures.withoutRequestId("i-1"), false);
        write.fail(Reason.DEADLINE_PASSED);

        assertThat(write.tryStartAttempt()).isFalse();
    }

    @Test
    void isIndeterminateWhileAnAttemptIsInFlight() {
        PendingWrite write = write(WriteFixtures.withoutRequestId("i-1"), false);
        assertThat(write.tryStartAttempt()).isTrue();

        write.fail(Reason.DEADLINE_PASSED);

        assertThat(failureOf(write)).isInstanceOf(IndeterminateOutcomeException.class);
    }

    @Test
    void isNotProposedAfterAnAttemptThatDidNotReachTheLog() {
        PendingWrite write = write(WriteFixtures.withoutRequestId("i-1"), false);
        write.tryStartAttempt();
        assertThat(write.onNotProposed(Reason.NOT_LEADER)).isTrue();

        write.fail(Reason.NO_LEADER);

        assertThat(failureOf(write)).isInstanceOf(NotProposedException.class);
    }

    @Test
    void staysIndeterminateAfterALaterAttemptThatDidNotReachTheLog() {
        PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), false);
        write.tryStartAttempt();
        assertThat(write.onIndeterminate()).isTrue();
        write.tryStartAttempt();
        assertThat(write.onNotProposed(Reason.NOT_LEADER)).isTrue();

        write.fail(Reason.DEADLINE_PASSED);

        assertThat(failureOf(write)).isInstanceOf(IndeterminateOutcomeException.class);
    }

    @Test
    void staysIndeterminateIfARetryFindsTheDeduplicationTableFull() {
        PendingWrite first = write(WriteFixtures.withRequestId("i-1", 1), false);
        first.tryStartAttempt();
        first.complete(FULL);
        assertThat(first.done()).as("one attempt: its answer is the truth").isCompletedWithValue(FULL);

        PendingWrite second = write(WriteFixtures.withRequestId("i-1", 1), false);
        second.tryStartAttempt();
        second.onIndeterminate();
        second.tryStartAttempt();
        second.complete(FULL);
        assertThat(failureOf(second)).isInstanceOf(IndeterminateOutcomeException.class);
    }

    @Test
    void aRetryReturnsAFinalRejectionOfTheFirstAttempt() {
        CommandResult denied =
                new CommandResult(RESULT.position(), CommandOutcome.rejected(RejectionReason.PERMISSION_DENIED));
        PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), false);
        write.tryStartAttempt();
        write.onIndeterminate();
        write.tryStartAttempt();

        write.complete(denied);

        assertThat(write.done()).isCompletedWithValue(denied);
    }

    @Test
    void cannotBeCancelledOnceAnAttemptMayReachTheLog() {
        PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), false);
        write.tryStartAttempt();
        assertThat(write.tryCancel()).isFalse();

        write.onIndeterminate();

        assertThat(write.tryCancel()).isFalse();
        assertThat(write.tryStartAttempt()).isTrue();
    }

    @Test
    void startsNoAttemptAfterItWasCancelled() {
        PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), false);

        assertThat(write.tryCancel()).isTrue();

        assertThat(write.tryStartAttempt()).isFalse();
    }

    @Test
    void theFirstCompletionWins() {
        PendingWrite write = write(WriteFixtures.withoutRequestId("i-1"), false);
        write.tryStartAttempt();
        write.complete(RESULT);

        write.fail(Reason.DEADLINE_PASSED);

        assertThat(write.done().join()).isEqualTo(RESULT);
        assertThat(write.onNotProposed(Reason.NOT_LEADER)).isFalse();
        assertThat(write.onIndeterminate()).isFalse();
    }

    @Nested
    class Retries {
        @Test
        void retriesOnlyIdempotentWrites() {
            assertThat(isRetried(WriteFixtures.withRequestId("i-1", 1), false)).isTrue();
            assertThat(isRetried(LoggedCommand.internal(new RenewLeases(new long[] {1})), false))
                    .isTrue();
            assertThat(isRetried(WriteFixtures.withoutRequestId("i-1"), false)).isFalse();
        }

        @Test
        void doesNotRetryForwardedWrites() {
            assertThat(isRetried(WriteFixtures.withRequestId("i-1", 1), true)).isFalse();
            PendingWrite rejected = write(WriteFixtures.withRequestId("i-1", 1), true);
            rejected.tryStartAttempt();
            assertThat(rejected.onNotProposed(Reason.NOT_LEADER)).isFalse();
            assertThat(failureOf(rejected)).isInstanceOf(NotProposedException.class);
        }

        @Test
        void doesNotRetryIfTheQueueIsFull() {
            PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), false);
            write.tryStartAttempt();

            assertThat(write.onNotProposed(Reason.OVERLOADED)).isFalse();
            assertThat(failureOf(write))
                    .isInstanceOfSatisfying(
                            NotProposedException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(Reason.OVERLOADED));
        }

        @Test
        void doesNotRetryAfterTheDeadline() {
            PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), false);
            write.tryStartAttempt();

            write.fail(Reason.DEADLINE_PASSED);

            assertThat(write.onIndeterminate()).isFalse();
        }

        private static boolean isRetried(LoggedCommand command, boolean forwarded) {
            PendingWrite write = write(command, forwarded);
            write.tryStartAttempt();
            boolean again = write.onIndeterminate();
            assertThat(write.done().isDone()).isEqualTo(!again);
            return again;
        }
    }

    @Test
    void neverReportsNotProposedOnceAnAttemptMayHaveReachedTheLog() {
        SplittableRandom random = new SplittableRandom(11);
        for (int run = 0; run < 2_000; run++) {
            PendingWrite write = write(WriteFixtures.withRequestId("i-1", 1), random.nextBoolean());
            boolean mayBeInLog = false;
            while (!write.done().isDone() && write.tryStartAttempt()) {
                boolean lateDuringAttempt = random.nextInt(4) == 0;
                if (lateDuringAttempt) {
                    write.fail(Reason.DEADLINE_PASSED);
                }
                boolean lost = random.nextInt(3) == 0;
                mayBeInLog |= lost || lateDuringAttempt;
                boolean again = lost ? write.onIndeterminate() : write.onNotProposed(Reason.NOT_LEADER);
                if (again && random.nextInt(4) == 0) {
                    write.fail(Reason.DEADLINE_PASSED);
                }
            }
            if (mayBeInLog && write.done().isDone()) {
                assertThat(failureOf(write)).isInstanceOf(IndeterminateOutcomeException.class);
            }
        }
    }

    private static PendingWrite write(LoggedCommand command, boolean forwarded) {
        return new PendingWrite(WritePriority.REGISTRATION, command, 10, WriteCost.FIXED, forwarded, 0, null);
    }

    /** Returns the exception with which a write failed, or null if it has not failed. */
    static @Nullable Throwable failureOf(PendingWrite write) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        var unused = write.done().whenComplete((result, end) -> failure.set(end));
        return failure.get();
    }
}

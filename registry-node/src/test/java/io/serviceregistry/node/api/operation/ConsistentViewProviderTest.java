package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.view.CatalogView;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConsistentViewProviderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RecordingWrites log = new RecordingWrites();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
    private OptionalLong ageMillis = OptionalLong.empty();
    private final ConsistentViewProvider consistency =
            new ConsistentViewProvider(budget -> barrier, log.views(), () -> ageMillis, timer);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void linearizableReadUsesTheViewOfTheBarrier() {
        CatalogView early = log.views().current();
        CompletableFuture<AuthorizedReadView> read = consistency.view(ReadConsistencyParameters.LINEARIZABLE, TIMEOUT);
        assertThat(read).isNotDone();
        assertThat(consistency.waiting()).isEqualTo(1);
        assertThat(consistency.reads(Level.LINEARIZABLE)).isEqualTo(1);
        assertThat(consistency.reads(Level.LOCAL)).isZero();
        log.change(registry -> registry.register("payments/i-1"));
        barrier.complete(early);
        assertThat(consistency.waiting()).isZero();

        assertThat(read.join().view()).isSameAs(early);
        assertThat(read.join().ageMillis()).isEmpty();
    }

    @Test
    void readAtLeastARevisionWaitsForIt() {
        log.change(registry -> registry.register("payments/i-1"));
        long revision = log.views().current().image().revision();
        assertThat(read(Level.AT_LEAST, revision, 0)).isDone();

        CompletableFuture<AuthorizedReadView> next = read(Level.AT_LEAST, revision + 1, 0);
        assertThat(next).isNotDone();
        log.change(registry -> registry.register("payments/i-2"));
        assertThat(next.join().state().revision()).isEqualTo(revision + 1);
    }

    @Test
    void atLeastReadTimesOutIfTheRevisionIsNotReached() {
        CompletableFuture<AuthorizedReadView> read =
                consistency.view(new ReadConsistencyParameters(Level.AT_LEAST, 1_000, 0), Duration.ofMillis(20));
        assertThatThrownBy(read::join)
                .hasCauseInstanceOf(NotFreshEnoughException.class)
                .hasMessageContaining("timed out waiting for revision 1000");
    }

    @Test
    void localReadNeedsNoQuorumAndReportsItsAge() {
        assertThat(read(Level.LOCAL, 0, 0).join().ageMillis()).isEmpty();
        ageMillis = OptionalLong.of(1_200);
        assertThat(read(Level.LOCAL, 0, 0).join().ageMillis()).hasValue(1_200);
        assertThat(read(Level.LOCAL, 0, 1_200).join().ageMillis()).hasValue(1_200);
    }

    @Test
    void rejectsALocalReadIfTheAgeIsTooHighOrUnknown() {
        assertThatThrownBy(() -> read(Level.LOCAL, 0, 500).join())
                .hasCauseInstanceOf(NotFreshEnoughException.class)
                .hasMessageContaining("unknown");
        ageMillis = OptionalLong.of(501);
        assertThatThrownBy(() -> read(Level.LOCAL, 0, 500).join())
                .hasCauseInstanceOf(NotFreshEnoughException.class)
                .hasMessageContaining("501 ms");
    }

    @Test
    void readsTheAgeBeforeTheView() {
        CatalogView old = log.views().current();
        ConsistentViewProvider racing = new ConsistentViewProvider(
                budget -> barrier,
                log.views(),
                () -> {
                    // Publishes a newer view after the age is read and before the view is read.
                    log.change(registry -> registry.register("payments/i-1"));
                    return OptionalLong.of(3);
                },
                timer);
        AuthorizedReadView read = racing.view(new ReadConsistencyParameters(Level.LOCAL, 0, 0), TIMEOUT)
                .join();
        assertThat(read.state().revision()).isGreaterThan(old.image().revision());
    }

    @Test
    void limitsTheNumberOfWaitingReads() {
        for (int i = 0; i < ConsistentViewProvider.MAX_WAITING; i++) {
            var unused = consistency.view(ReadConsistencyParameters.LINEARIZABLE, TIMEOUT);
        }
        ReadConsistencyParameters ahead = new ReadConsistencyParameters(Level.AT_LEAST, 1_000, 0);
        assertThatThrownBy(() -> consistency.view(ahead, TIMEOUT).join())
                .hasCauseInstanceOf(TooManyWaitingReadsException.class);
        assertThat(read(Level.LOCAL, 0, 0)).isDone();

        barrier.complete(log.views().current());
        assertThat(consistency.view(ahead, TIMEOUT)).isNotDone();
    }

    private CompletableFuture<AuthorizedReadView> read(Level level, long minRevision, long maxAgeMillis) {
        return consistency.view(new ReadConsistencyParameters(level, minRevision, maxAgeMillis), TIMEOUT);
    }
}

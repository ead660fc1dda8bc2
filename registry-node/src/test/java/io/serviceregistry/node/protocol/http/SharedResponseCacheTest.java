package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedResponseCacheTest {
    private static final int BYTES = 200_000;

    private final ManualClock clock = new ManualClock();
    private final ResponseMemoryPool budget = ResponseMemoryFixtures.of(1 << 20, clock);
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final SharedResponseCache responses = new SharedResponseCache(thread::add);
    private final List<MemoryReservation> calls = new ArrayList<>();
    private final List<Long> built = new ArrayList<>();

    @Test
    void requestsThatWaitTogetherShareTheNewestVersion() {
        MemoryReservation others = ResponseMemoryFixtures.fillLarge(budget);
        var all = List.of(get(1, BYTES), get(3, BYTES), get(2, BYTES));
        thread.remove().run();
        assertThat(built).isEmpty();

        others.close();
        thread.remove().run();

        assertThat(all)
                .allSatisfy(each ->
                        assertThat(each).isCompletedWithValue(get(3, BYTES).getNow(null)));
        assertThat(built).containsExactly(3L);
        assertThat(budget.usedBytes()).isBetween((long) BYTES, 2L * BYTES - 1);
        assertThat(get(4, BYTES)).isNotDone();
    }

    @Test
    void buildsNothingForCancelledRequests() {
        get(1, BYTES).cancel(false);
        thread.remove().run();
        assertThat(built).isEmpty();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aResponseThatIsTooLargeIsTriedOnce() {
        var first = get(1, 1 << 20);
        thread.remove().run();
        assertThat(first).isCompletedExceptionally();
        assertThat(get(1, 1 << 20)).isCompletedExceptionally();
        assertThat(built).hasSize(1);
    }

    @Test
    void anUnusedResponseExpiresAndFreesItsMemory() {
        for (int round = 1; round <= 5; round++) {
            fetch();
            fetch();
            assertThat(built).hasSize(round);
            advanceSeconds(60);
        }
    }

    @Test
    void aResponseThatIsPolledDoesNotExpire() {
        for (int poll = 0; poll < 5; poll++) {
            fetch();
            advanceSeconds(44);
        }
        assertThat(built).hasSize(1);
    }

    @Test
    void aResponseDoesNotExpireWhileACallRetainsIt() {
        var first = get(1, BYTES);
        thread.remove().run();
        advanceSeconds(90);
        assertThat(get(1, BYTES)).isCompletedWithValue(first.getNow(null));
    }

    private void fetch() {
        var response = get(1, BYTES);
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
        assertThat(response).isCompleted();
        calls.forEach(MemoryReservation::close);
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            budget.tick();
        }
    }

    private CompletableFuture<SharedResponseCache.Response> get(long version, int bytes) {
        MemoryReservation call = budget.open("caller", () -> {});
        calls.add(call);
        return responses.get(
                call,
                "key",
                version,
                BYTES,
                () -> {
                    built.add(version);
                    return new SharedResponseCache.Content(
                            version, ResponseHeaders.of(HttpStatus.OK), out -> out.write(new byte[bytes]));
                },
                null);
    }
}

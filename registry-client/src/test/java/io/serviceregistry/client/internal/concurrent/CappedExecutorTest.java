package io.serviceregistry.client.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CappedExecutorTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Runnable> workers = new ArrayList<>();
    private final AtomicInteger completed = new AtomicInteger();

    @Test
    void aBurstUsesNoMoreThreadsThanTheLimit() {
        CappedExecutor executor = new CappedExecutor(workers::add, 3, scheduler);

        for (int i = 0; i < 1_000; i++) {
            executor.execute(completed::incrementAndGet);
        }
        scheduler.advance(Duration.ofSeconds(1));
        workers.forEach(Runnable::run);

        assertThat(workers).hasSize(3);
        assertThat(completed).hasValue(1_000);
    }

    @Test
    void aTaskThatRunsLongIsNoLongerCounted() {
        CappedExecutor executor = new CappedExecutor(workers::add, 1, scheduler);
        executor.execute(() -> scheduler.advance(Duration.ofSeconds(1)));
        executor.execute(completed::incrementAndGet);

        workers.get(0).run();

        assertThat(workers).hasSize(2);
    }

    @Test
    void withoutTheLimitNoTaskDependsOnTheScheduler() {
        CappedExecutor executor = new CappedExecutor(workers::add, 1, scheduler);
        executor.execute(() -> {}); // its worker never finishes
        executor.execute(completed::incrementAndGet);

        executor.removeLimit();
        assertThat(workers).hasSize(2);
        executor.execute(completed::incrementAndGet);
        workers.stream().skip(1).forEach(Runnable::run);

        assertThat(completed).hasValue(2);
    }

    @Test
    void aFailedTaskDoesNotAffectTheNext() {
        CappedExecutor executor = new CappedExecutor(workers::add, 1, scheduler);
        executor.execute(() -> {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a bug of the application");
        });
        var interrupted = CompletableFuture.supplyAsync(Thread::interrupted, executor);

        workers.get(0).run();

        assertThat(interrupted).isCompletedWithValue(false);
    }

    @Test
    void tasksThatWaitForAQueuedTaskDoNotDeadlock() {
        try (DaemonScheduler timer = new DaemonScheduler("timer")) {
            CappedExecutor executor = new CappedExecutor(task -> new Thread(task).start(), 2, timer);
            CompletableFuture<Integer> response = new CompletableFuture<>();

            for (int i = 0; i < 10; i++) {
                executor.execute(() -> completed.addAndGet(response.join()));
            }
            executor.execute(() -> response.complete(1));

            await().untilAsserted(() -> assertThat(completed).hasValue(10));
        }
    }
}

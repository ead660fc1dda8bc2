package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Repeats blocking steps at fixed rates, each on its own thread. A late step is not made up for, so a fault is not followed by a burst.
 * Driven by one thread.
 */
final class PacedWorkloads implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    interface Step {
        /** Runs the step with this number. An exception counts as a failed step, which is expected during a fault. */
        void run(int number) throws IOException, InterruptedException;
    }

    private final Map<String, WorkloadProgress> workloads = new LinkedHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Consumer<String> errorLog;

    PacedWorkloads(Consumer<String> errorLog) {
        this.errorLog = errorLog;
    }

    /** Fails the current step unless the condition holds. */
    static void expect(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** Starts a workload, whose name must be unique. */
    void start(String name, int intervalSeconds, Step step) {
        WorkloadProgress progress = new WorkloadProgress(System.nanoTime());
        workloads.put(name, progress);
        long intervalNanos = TimeUnit.SECONDS.toNanos(intervalSeconds);
        Thread thread = DaemonThreadFactories.named(name)
                .newThread(() -> Unchecked.run(() -> {
                    long dueNanos = System.nanoTime() + intervalNanos;
                    for (int number = 0; !stopped.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS); number++) {
                        dueNanos = System.nanoTime() + intervalNanos;
                        try {
                            step.run(number);
                            progress.onSuccess(System.nanoTime());
                        } catch (IOException | RuntimeException e) {
                            if (stopped.getCount() == 0) {
                                return; // The step may have waited for a change from a workload that has stopped.
                            }
                            // The message of a gRPC status can include a stack trace.
                            String error = e.toString().lines().findFirst().orElseThrow();
                            progress.onFailure(error);
                            errorLog.accept(name + ": " + error);
                        }
                    }
                }));
        threads.add(thread);
        thread.start();
    }

    /** Tracks a background activity, which makes progress as long as its counter changes. */
    void track(String name, LongSupplier counter) {
        AtomicLong previous = new AtomicLong();
        start(name, 10, number -> {
            long current = counter.getAsLong();
            expect(previous.getAndSet(current) != current, "the counter is still " + current);
        });
    }

    /** Builds a client that is closed together with this object. */
    RegistryClient connect(RegistryClient.Builder builder) {
        RegistryClient client = builder.build();
        onClose(client::close);
        return client;
    }

    void onClose(Runnable cleanup) {
        cleanups.push(cleanup);
    }

    /** Stops the steps, reports each workload without progress as a failure, and returns the counts. The clients stay open. */
    ResultTable stop(SoakVerdict verdict) {
        long nowNanos = System.nanoTime();
        stopped.countDown();
        // A step that hangs must not prevent the report.
        Polling.until(STOP_TIMEOUT, () -> threads.stream().noneMatch(Thread::isAlive));
        ResultTable table = new ResultTable("workload", "succeeded", "failed", "longest stall, s");
        workloads.forEach((name, progress) -> {
            table.row(
                    name,
                    progress.succeeded(),
                    progress.failed(),
                    progress.longestStall(nowNanos).toSeconds());
            progress.findProblem(nowNanos)
                    .ifPresent(problem -> verdict.fail("no progress of " + name + ": " + problem));
        });
        return table;
    }

    @Override
    public void close() {
        stopped.countDown();
        Unchecked.cleanUpAll(cleanups, Runnable::run);
    }
}

package io.serviceregistry.node.boot;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Runs the packaged node with one injected fatal error. Arguments: {@code FAULT CONFIG}. */
final class FatalErrorInjector {
    private FatalErrorInjector() {}

    /** The fatal errors that can be injected. */
    enum Fault {
        /** The thread that applies the Raft log is interrupted, so Ratis closes the member. */
        RATIS_CLOSES(
                () -> whenThreadRuns(thread -> thread.getName().contains("StateMachineUpdater"), Thread::interrupt)),
        /** A thread dies of an uncaught exception. */
        A_THREAD_DIES(() -> whenThreadRuns(FatalErrorInjector::isProposer, ignored -> {
            throw new IllegalStateException("boom");
        })),
        /** A thread runs out of memory. */
        OUT_OF_MEMORY(() -> whenThreadRuns(FatalErrorInjector::isProposer, ignored -> {
            byte[][] hoard = new byte[1 << 20][];
            Arrays.setAll(hoard, each -> new byte[1 << 20]);
        })),
        /** A thread dies while standard output is blocked on a full pipe. */
        THE_LOG_IS_STUCK(() -> whenThreadRuns(FatalErrorInjector::isProposer, ignored -> {
            byte[] largeOutput = "x".repeat(1 << 20).getBytes(StandardCharsets.US_ASCII);
            System.out.writeBytes(largeOutput);
            throw new IllegalStateException("boom");
        })),
        /** The thread that writes the Raft log hangs at its start and ignores interrupts. */
        THE_LOG_WRITER_HANGS(() ->
                CodeInjectionForTesting.put("SegmentedRaftLogWorker.runWorker", (local, remote, arguments) -> hang()));

        private final Runnable inject;

        Fault(Runnable inject) {
            this.inject = inject;
        }
    }

    public static void main(String[] args) throws InterruptedException {
        Fault.valueOf(args[0]).inject.run();
        Main.main(new String[] {"--config", Path.of(args[1]).toString()});
    }

    private static boolean hang() {
        CountDownLatch never = new CountDownLatch(1);
        while (true) {
            try {
                never.await();
            } catch (InterruptedException e) {
                continue; // keeps hanging after an interrupt
            }
        }
    }

    private static boolean isProposer(Thread thread) {
        return thread.getName().startsWith("n1-propose");
    }

    /** Starts a thread that waits until a matching thread exists and passes it to {@code then}. An exception there is left uncaught. */
    private static void whenThreadRuns(Predicate<Thread> which, Consumer<Thread> then) {
        daemon("planted", () -> {
            while (true) {
                for (Thread thread : Thread.getAllStackTraces().keySet()) {
                    if (which.test(thread)) {
                        then.accept(thread);
                        return;
                    }
                }
                LockSupport.parkNanos(10_000_000);
            }
        });
    }

    private static void daemon(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
    }
}

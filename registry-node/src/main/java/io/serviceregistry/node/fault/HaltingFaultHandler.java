package io.serviceregistry.node.fault;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a fatal error to standard error and to the log, then halts the JVM. Runs no cleanup, which could cause more damage.
 *
 * <p>The process must exit even if reporting blocks or fails, for example because logging or memory is the cause. A fallback thread,
 * started in advance, therefore halts the JVM after a timeout. Standard error is written first, because it depends on less than the log.
 */
public final class HaltingFaultHandler implements FaultHandler {
    /** Time allowed for reporting a fatal error before the JVM halts. Enough to write a line on a busy machine. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(HaltingFaultHandler.class);

    private final OutputStream standardError;
    private final Runnable flush;
    private final Duration reportTimeout;
    private final IntConsumer halt;
    private final AtomicReference<@Nullable Integer> pendingExitCode = new AtomicReference<>();
    private final CountDownLatch faulted = new CountDownLatch(1);

    /** Creates a handler for a process whose output is synchronous. */
    public HaltingFaultHandler() {
        this(System.err, () -> {});
    }

    /** @param flush waits until asynchronous output is written */
    public HaltingFaultHandler(OutputStream standardError, Runnable flush) {
        this(standardError, flush, REPORT_TIMEOUT, Runtime.getRuntime()::halt);
    }

    HaltingFaultHandler(OutputStream standardError, Runnable flush, Duration reportTimeout, IntConsumer halt) {
        this.standardError = standardError;
        this.flush = flush;
        this.reportTimeout = reportTimeout;
        this.halt = halt;
        // Started now, because no thread can be created once memory has run out.
        Thread fallback = new Thread(this::haltAfterTimeout, "fault");
        fallback.setDaemon(true);
        fallback.start();
    }

    @Override
    public void onFault(FaultKind kind, String message, @Nullable Throwable cause) {
        int code = ExitCode.of(kind).number();
        if (!pendingExitCode.compareAndSet(null, code)) {
            return; // only the first fatal error is reported
        }
        faulted.countDown();
        try {
            String line = FaultMessage.format(message, cause) + "; terminating with exit code " + code;
            printToStandardError(line);
            // Only a bug needs a stack trace. For the other kinds, the line has all the details.
            LOG.error("Fatal error: {}", line, kind == FaultKind.BROKEN_INVARIANT ? cause : null);
        } finally {
            flush.run();
            halt.accept(code);
        }
    }

    private void printToStandardError(String line) {
        try {
            standardError.write(("registry-node: " + line + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
            standardError.flush();
        } catch (IOException e) {
            // Standard error is closed, but the error is still logged.
            LOG.debug("Failed to write to standard error", e);
        }
    }

    private void haltAfterTimeout() {
        try {
            faulted.await();
            TimeUnit.NANOSECONDS.sleep(reportTimeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // not expected; halts without further delay
        }
        Integer code = pendingExitCode.get();
        if (code != null) {
            halt.accept(code);
        }
    }
}

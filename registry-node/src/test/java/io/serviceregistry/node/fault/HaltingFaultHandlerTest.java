package io.serviceregistry.node.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the report of a fatal error, and that the process halts even if reporting blocks or fails. */
class HaltingFaultHandlerTest {
    private final LinkedBlockingQueue<Integer> halts = new LinkedBlockingQueue<>();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @Test
    void printsMessageCausesAndExitCodeInOneLine() {
        handler(errors)
                .onFault(
                        FaultKind.DISK_FAILED,
                        "the Raft log cannot be written",
                        new IllegalStateException("flush\nfailed", new RuntimeException("No space left on device")));
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .isEqualTo("registry-node: the Raft log cannot be written:"
                        + " java.lang.IllegalStateException: flush failed:"
                        + " java.lang.RuntimeException: No space left on device; terminating with exit code 72"
                        + System.lineSeparator());
        assertThat(halts).containsExactly(72);
    }

    @Test
    void reportsOnlyTheFirstError() {
        HaltingFaultHandler handler = handler(errors);
        handler.onFault(FaultKind.DISK_FAILED, "the disk is full", null);
        handler.onFault(FaultKind.BROKEN_INVARIANT, "what followed", null);
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .contains("the disk is full")
                .doesNotContain("followed");
        assertThat(halts).containsExactly(72);
    }

    @Test
    void haltsEvenIfStandardErrorBlocks() throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        HaltingFaultHandler handler = handler(Duration.ofMillis(50), new OutputStream() {
            @Override
            public void write(int octet) {
                try {
                    never.await(); // like a paused terminal or a full pipe
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        });
        Thread stuck = new Thread(() -> handler.onFault(FaultKind.DISK_FAILED, "the disk is full", null), "stuck");
        stuck.setDaemon(true);
        stuck.start();
        assertThat(halts.poll(1, TimeUnit.MINUTES)).isEqualTo(72);
        never.countDown();
    }

    @Test
    void haltsEvenIfReportingThrows() {
        HaltingFaultHandler handler = handler(new OutputStream() {
            @Override
            public void write(int octet) {
                throw new OutOfMemoryError("Java heap space");
            }
        });
        assertThat(catchThrowable(() -> handler.onFault(FaultKind.DISK_FAILED, "the disk is full", null)))
                .isInstanceOf(OutOfMemoryError.class);
        assertThat(halts).containsExactly(72);
    }

    @Test
    void omitsACauseThatItsWrapperRepeats() {
        Throwable cause = new IllegalStateException("full");
        assertThat(FaultMessage.format("cannot write", new RuntimeException(cause)))
                .isEqualTo("cannot write: java.lang.RuntimeException: java.lang.IllegalStateException: full");
    }

    /** Returns a handler whose fallback thread never fires. The fake halt returns, so the fallback would be recorded as a second halt. */
    private HaltingFaultHandler handler(OutputStream standardError) {
        return handler(Duration.ofDays(1), standardError);
    }

    private HaltingFaultHandler handler(Duration reportTimeout, OutputStream standardError) {
        return new HaltingFaultHandler(standardError, () -> {}, reportTimeout, halts::add);
    }
}

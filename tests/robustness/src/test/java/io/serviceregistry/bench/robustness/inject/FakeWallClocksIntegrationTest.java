package io.serviceregistry.bench.robustness.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.testkit.NodeEnvironment;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FakeWallClocksIntegrationTest {
    /**
     * The time allowed for a clock shift to take effect. It is below libfaketime's default cache time of 10 s, which is too slow for clock
     * faults.
     */
    private static final Duration SHIFT_TIMEOUT = FakeWallClocks.MAX_SHIFT_DELAY.multipliedBy(4);

    @TempDir
    private Path directory;

    @Test
    void shiftsAndResetsTheClockOfOneProcessOnly() throws Exception {
        assumeThat(FakeWallClocks.unavailableReason()).isEmpty();
        FakeWallClocks clocks = FakeWallClocks.of(NodeEnvironment.LOOPBACK, directory);
        try (TimePrinterProcess one = new TimePrinterProcess(clocks, "n1");
                TimePrinterProcess other = new TimePrinterProcess(clocks, "n2")) {
            assertThat(one.offSeconds()).isZero();

            clocks.shift("n1", Duration.ofDays(-10));
            await().atMost(SHIFT_TIMEOUT).until(() -> one.offSeconds() == -864_000);
            assertThat(other.offSeconds()).isZero();

            clocks.shift("n1", Duration.ZERO);
            await().atMost(SHIFT_TIMEOUT).until(() -> one.offSeconds() == 0);
        }
    }

    @Test
    void detectsAnUnshiftedClockAndBrokenWaits() {
        long moved = System.currentTimeMillis() + FakeClockVerifier.OFFSET.toMillis();

        assertThat(FakeClockVerifier.verify(moved + " 200 1")).isEmpty();
        assertThat(FakeClockVerifier.verify("Picked up JAVA_TOOL_OPTIONS: -Xss1m\n" + moved + " 200 1"))
                .isEmpty();
        assertThat(FakeClockVerifier.verify("cannot be preloaded").orElseThrow())
                .contains("cannot be preloaded");
        assertThat(FakeClockVerifier.verify(System.currentTimeMillis() + " 200 1")
                        .orElseThrow())
                .startsWith("a clock that was shifted by 864000000 ms is off by ");
        assertThat(FakeClockVerifier.verify(moved + " 200 93000").orElseThrow())
                .contains("waits end at the wrong time");
    }

    /** A program that prints the wall clock time for every line of input. */
    static final class TimePrinter {
        public static void main(String... arguments) throws IOException {
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            while (lines.readLine() != null) {
                System.out.println(System.currentTimeMillis());
            }
        }
    }

    /** A JVM that runs the time printer, launched in the same way as a node. */
    private static final class TimePrinterProcess implements AutoCloseable {
        private final Process process;
        private final BufferedReader output;

        TimePrinterProcess(NodeEnvironment site, String node) throws IOException {
            process = new ProcessBuilder(site.command(
                            node,
                            List.of(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    TimePrinter.class.getName())))
                    .start();
            output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        }

        /** Returns the offset of the process's wall clock, rounded to the nearest ten seconds. */
        long offSeconds() throws IOException {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            long shown = Long.parseLong(output.readLine());
            return Math.round((shown - System.currentTimeMillis()) / 10_000.0) * 10;
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}

package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TerminalTest {

    @Test
    void usesColorsOnlyOnATty() {
        assertThat(Terminal.ofProcess(true, false, Map.of()).style()).isEqualTo(ColorMode.COLOURED);
        assertThat(Terminal.ofProcess(false, false, Map.of()).style()).isEqualTo(ColorMode.PLAIN);
    }

    @Test
    void aStackTraceHasNoControlCharactersOfItsMessages() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        PrintStream err = new PrintStream(written, true, StandardCharsets.UTF_8);

        new Terminal(err, err, ColorMode.PLAIN, false).printStackTrace(new IllegalStateException("a\033[2Jb"));

        assertThat(written.toString(StandardCharsets.UTF_8))
                .contains("[2Jb", "\tat io.")
                .doesNotContain("\033");
    }

    @Test
    void dropsAndCountsLinesInsteadOfWaitingForAStalledReader() {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        PrintStream pipe = new PrintStream(written, true, StandardCharsets.UTF_8) {
            @Override
            public void flush() {
                resumed.join();
            }
        };
        Terminal terminal = new Terminal(pipe, pipe, ColorMode.PLAIN, false);
        terminal.neverBlock();

        terminal.print("a result");
        IntStream.range(0, 5_000).forEach(each -> terminal.notice("x".repeat(1_000)));
        resumed.complete(true);

        await().until(() ->
                written.toString(StandardCharsets.UTF_8).contains(" lines because standard error was not read"));
    }

    @Test
    void shutdownWaitsForQueuedLines() throws InterruptedException {
        List<Thread> hooks = new ArrayList<>();
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        PrintStream pipe = new PrintStream(written, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(pipe, pipe, ColorMode.PLAIN, false);
        terminal.neverBlock(hooks::add);
        assertThat(hooks).hasSize(1);
        Thread hook = hooks.get(0);

        synchronized (written) { // stalls the reader
            terminal.notice("the last line");
            hook.start();
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> hook.getState() == Thread.State.TIMED_WAITING);
        }
        hook.join();

        assertThat(written.toString(StandardCharsets.UTF_8)).contains("the last line");
    }

    @Test
    void honorsNoColorAndDumbTerminals() {
        assertThat(Terminal.ofProcess(true, false, Map.of("NO_COLOR", "1")).style())
                .isEqualTo(ColorMode.PLAIN);
        assertThat(Terminal.ofProcess(true, false, Map.of("TERM", "dumb")).style())
                .isEqualTo(ColorMode.PLAIN);
        assertThat(Terminal.ofProcess(true, false, Map.of("NO_COLOR", "")).style())
                .as("no-color.org: an empty value is ignored")
                .isEqualTo(ColorMode.COLOURED);
    }
}

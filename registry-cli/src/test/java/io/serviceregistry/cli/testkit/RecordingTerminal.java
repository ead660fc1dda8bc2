package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Captures standard output and standard error for assertions. */
public final class RecordingTerminal {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    /** Returns a non-interactive terminal whose output is captured. */
    public Terminal terminal() {
        return terminal(false);
    }

    /** Returns an interactive terminal, on which progress lines are overwritten. */
    public Terminal interactiveTerminal() {
        return terminal(true);
    }

    private Terminal terminal(boolean interactive) {
        return new Terminal(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                ColorMode.PLAIN,
                interactive);
    }

    /** Returns the captured standard output. */
    public String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    public byte[] outBytes() {
        return out.toByteArray();
    }

    /** Returns the captured standard error. */
    public String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}

package io.serviceregistry.cli.output;

import io.serviceregistry.internal.output.LogQueue;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints results to standard output, and progress and errors to standard error, so that a pipe receives only results. This is the only
 * class that uses {@code System.out}.
 */
public final class Terminal {
    /** ANSI sequence that moves the cursor to the start of the line and erases the line. */
    private static final String CLEAR_LINE = "\r\u001b[K";

    /** The longest wait for the reader of each stream in {@link #flush}. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

    private final List<LogQueue> queues = new CopyOnWriteArrayList<>();
    private volatile PrintStream out;
    private volatile PrintStream err;
    private final ColorMode style;
    private final boolean interactive;
    private boolean ofProcess;
    private boolean progressShown;
    private @Nullable InputStream answers;

    /**
     * Creates a terminal that prints to the given streams.
     *
     * @param interactive whether {@code err} is an interactive terminal on which a line can be overwritten
     */
    public Terminal(PrintStream out, PrintStream err, ColorMode style, boolean interactive) {
        this.out = out;
        this.err = err;
        this.style = style;
        this.interactive = interactive;
    }

    /**
     * Returns a terminal for the standard streams of this process.
     *
     * @param isTty whether standard output is a terminal; passed in because the JVM's detection differs between Java versions
     * @param isErrorTty whether standard error is a terminal
     * @param environment the environment variables, of which {@code NO_COLOR} and {@code TERM} are read
     */
    public static Terminal ofProcess(boolean isTty, boolean isErrorTty, Map<String, String> environment) {
        boolean capable = !"dumb".equals(environment.get("TERM"));
        boolean colour =
                isTty && capable && environment.getOrDefault("NO_COLOR", "").isEmpty();
        Terminal terminal = new Terminal(
                new PrintStream(System.out, true, StandardCharsets.UTF_8),
                new PrintStream(System.err, true, StandardCharsets.UTF_8),
                colour ? ColorMode.COLOURED : ColorMode.PLAIN,
                isErrorTty && capable);
        terminal.ofProcess = true;
        return terminal;
    }

    /** Tells a command that prints until it is interrupted whether its output is still read. */
    public interface Reader {
        /** How often such a command checks for its reader. */
        Duration CHECK_INTERVAL = Duration.ofMillis(100);

        /** Returns false once the pipe on standard output has no reader. Throws if any other output has failed. */
        boolean isPresent() throws IOException;
    }

    /** Returns the reader of standard output. Must be called before another thread prints. */
    public Reader reader() {
        Optional<OutputPipe> pipe = ofProcess ? OutputPipe.find() : Optional.empty();
        return () -> {
            boolean failed = out.checkError(); // first, because the reader may exit between the two checks
            if (pipe.isPresent() && pipe.get().isBroken()) {
                return false;
            }
            if (failed) {
                throw new IOException("cannot write to standard output");
            }
            return true;
        };
    }

    /**
     * Makes all further output asynchronous, and drops lines if their reader stalls. For a command whose output is only a log of its work,
     * such as renewing leases, which must not wait for that reader. Must be called at most once.
     */
    public void neverBlock() {
        neverBlock(Runtime.getRuntime()::addShutdownHook);
    }

    void neverBlock(Consumer<Thread> shutdownHooks) {
        shutdownHooks.accept(new Thread(this::flush, "flush-output")); // SIGTERM does not let the command return
        out = asynchronous(out, "standard output");
        err = asynchronous(err, "standard error");
    }

    /** Waits a limited time until asynchronous output is written. */
    public void flush() {
        queues.forEach(queue -> queue.flush(FLUSH_TIMEOUT));
    }

    private PrintStream asynchronous(PrintStream target, String name) {
        LogQueue queue = new LogQueue(
                "output",
                Duration.ofSeconds(1),
                count -> err.println(
                        "registryctl: dropped " + count + " lines because " + name + " was not read fast enough"));
        queues.add(queue);
        return new PrintStream(queue.streamTo(target), false, StandardCharsets.UTF_8);
    }

    /** Returns whether standard output uses colors. */
    public ColorMode style() {
        return style;
    }

    /** Lets commands ask questions, because a person is present. */
    public void acceptAnswersFrom(InputStream input) {
        answers = input;
    }

    public boolean canAsk() {
        return answers != null;
    }

    /** Asks on standard error, and returns true if the answer is yes. Requires {@link #canAsk}. */
    public boolean confirm(String question) {
        clearProgress();
        err.print(question + " [y/N] ");
        err.flush();
        Scanner lines = new Scanner(Objects.requireNonNull(answers), StandardCharsets.UTF_8);
        return lines.hasNextLine() && lines.nextLine().strip().matches("(?i)y|yes");
    }

    /** Prints a line of a result to standard output. */
    public void print(String line) {
        clearProgress();
        out.println(line);
    }

    /** Prints the lines of a result to standard output. */
    public void print(List<String> lines) {
        clearProgress();
        lines.forEach(out::println);
    }

    /** Writes bytes unchanged to standard output. Throws if that fails, so that a full disk does not leave a truncated file unnoticed. */
    public void write(byte[] bytes) {
        clearProgress();
        out.writeBytes(bytes);
        if (out.checkError()) {
            throw new UncheckedIOException(new IOException("cannot write to standard output"));
        }
    }

    public void print(TextTable table) {
        print(table.lines(style));
    }

    /** Prints a progress or error message to standard error. */
    public void notice(String line) {
        clearProgress();
        err.println(line);
    }

    /** Returns whether standard error is an interactive terminal that supports {@link #overwrite}. */
    boolean isInteractive() {
        return interactive;
    }

    /** Prints a progress line that replaces the previous one. */
    void overwrite(String line) {
        err.print(CLEAR_LINE + line);
        err.flush();
        progressShown = true;
    }

    void clearProgress() {
        if (progressShown) {
            err.print(CLEAR_LINE);
            err.flush();
            progressShown = false;
        }
    }

    /** Prints the stack trace of an exception to standard error, for {@code --verbose}. */
    public void printStackTrace(Throwable thrown) {
        clearProgress();
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        // A message may quote a remote program. The tabs are kept, because they indent the frames.
        trace.toString()
                .lines()
                .forEach(line -> err.println(Stream.of(line.split("\t", -1))
                        .map(TerminalEscaper::escape)
                        .collect(Collectors.joining("\t"))));
    }
}

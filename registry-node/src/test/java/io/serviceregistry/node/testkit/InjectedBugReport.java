package io.serviceregistry.node.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that injected bugs are detected, and reports which guarantee each one violated and how quickly. All tests of a module write to
 * {@code target/planted-bugs.md}, each replacing the earlier rows of its own layer. Not thread-safe.
 */
public final class InjectedBugReport {
    private static final Path TABLE = Path.of("target", "planted-bugs.md");
    private static final List<String> HEAD =
            List.of("| planted | found broken | layer | caught |", "| --- | --- | --- | --- |");
    /** Extracts the guarantee's name from the start of a failure message, where AssertJ encloses it in brackets. */
    private static final Pattern GUARANTEE = Pattern.compile("^\\[?([A-Z][A-Za-z]+)\\b.*", Pattern.DOTALL);

    private final String layer;
    private final List<String> rows = new ArrayList<>();

    /**
     * Creates an empty report.
     *
     * @param layer the component into which the bugs are injected; must be unique within the module
     */
    public InjectedBugReport(String layer) {
        this.layer = layer;
    }

    /**
     * Runs seeds from 1 until one violates a guarantee. Asserts that the guarantee is an expected one, and that the same seed passes
     * without the bug.
     */
    public void assertDetected(
            String bug, Set<String> violates, int seeds, LongConsumer withBug, LongConsumer withoutBug) {
        long startNanos = System.nanoTime();
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                withBug.accept(seed);
            } catch (AssertionError violation) {
                String caught = "seed " + seed + ", " + secondsSince(startNanos);
                withoutBug.accept(seed);
                // Another checker may see the bug first. That proves nothing about the expected one, so the search
                // continues.
                if (violates.contains(guaranteeOf(violation))) {
                    addRow(bug, guaranteeOf(violation), caught);
                    return;
                }
            }
        }
        throw new AssertionError(
                "a hole in the checkers: no seed up to " + seeds + " breaks one of " + violates + " with: " + bug);
    }

    /** Runs seeds from 1 to {@code seeds}, and fails if any of them violates a guarantee. */
    public void assertClean(String control, int seeds, LongConsumer run) {
        long startNanos = System.nanoTime();
        for (long seed = 1; seed <= seeds; seed++) {
            run.accept(seed);
        }
        addRow(control, "nothing", "seeds 1 to " + seeds + ", " + secondsSince(startNanos));
    }

    /** Adds a row for a detected bug or a clean control run. {@code caught} describes how quickly the bug was detected. */
    public void addRow(String bug, String guarantee, String caught) {
        rows.add("| " + String.join(" | ", bug, guarantee, layer, caught) + " |");
    }

    /** Formats the seconds elapsed since the given time, for a row of the report. */
    public static String secondsSince(long startNanos) {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - startNanos) / 1e9);
    }

    /** Prints the rows, and merges them into the report file. */
    public void write() {
        rows.forEach(System.out::println);
        try {
            List<String> table = new ArrayList<>(HEAD);
            if (Files.exists(TABLE)) {
                Files.readAllLines(TABLE).stream()
                        .filter(line -> !HEAD.contains(line) && !line.contains(" | " + layer + " | "))
                        .forEach(table::add);
            }
            table.addAll(rows);
            Files.createDirectories(TABLE.getParent());
            Files.write(TABLE, table);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String guaranteeOf(AssertionError violation) {
        Matcher guarantee = GUARANTEE.matcher(String.valueOf(violation.getMessage()));
        return guarantee.matches() ? guarantee.group(1) : "";
    }
}

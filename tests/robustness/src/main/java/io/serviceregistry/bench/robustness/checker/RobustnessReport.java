package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Collects the statistics and findings of a robustness test or of a history check, and formats them. Not
 * thread-safe.
 */
public final class RobustnessReport {
    private static final int MAX_PRINTED = 20;

    /** A line of statistics. Names may repeat, below different headings. */
    private record Count(String name, String value) {}

    private final List<Count> counts = new ArrayList<>();
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<String> undecided = new ArrayList<>();

    /** Appends a line of statistics. An indented name belongs to the line above it. */
    public void count(String name, Object value) {
        counts.add(new Count(name, value.toString()));
    }

    /** Appends a line of statistics for each entry, with a prefix before its name. */
    public void countEach(String prefix, Map<?, ?> values) {
        values.forEach((name, value) -> count(prefix + name, value));
    }

    public void violated(String guarantee, String description) {
        violations.add(new GuaranteeViolation(guarantee, description));
    }

    public void addAll(Collection<GuaranteeViolation> found) {
        violations.addAll(found);
    }

    /** Records a requested fault or check that was not carried out, with the reason. */
    public void skip(String what) {
        skipped.add(what);
    }

    void addUndecided(String what) {
        undecided.add(what);
    }

    /** Appends another report, with a prefix before the names of its statistics. */
    public void append(String prefix, RobustnessReport other) {
        other.counts.forEach(line -> count(prefix + line.name(), line.value()));
        addAll(other.violations);
        skipped.addAll(other.skipped);
        undecided.addAll(other.undecided);
    }

    public List<GuaranteeViolation> violations() {
        return List.copyOf(violations);
    }

    List<String> undecided() {
        return List.copyOf(undecided);
    }

    /** Returns true if there is no violation and no check was inconclusive. */
    public boolean isClean() {
        return violations.isEmpty() && undecided.isEmpty();
    }

    /** Formats the report for the terminal, ending with the verdict. */
    public String text() {
        StringBuilder text = new StringBuilder();
        int width = counts.stream().mapToInt(line -> line.name().length()).max().orElse(1);
        counts.forEach(line -> text.append(("  %-" + width + "s  %s\n").formatted(line.name(), line.value())));
        skipped.forEach(what -> text.append("SKIPPED: " + what + '\n'));
        violations.stream().limit(MAX_PRINTED).forEach(violation -> text.append("VIOLATION " + violation + '\n'));
        if (violations.size() > MAX_PRINTED) {
            text.append("... and " + (violations.size() - MAX_PRINTED) + " more\n");
        }
        undecided.forEach(what -> text.append("UNDECIDED " + what + '\n'));
        return text + (isClean() ? "CLEAN: " : "NOT CLEAN: ") + violations.size() + " violations"
                + (undecided.isEmpty() ? "" : ", " + undecided.size() + " undecided")
                + (skipped.isEmpty() ? "" : ", " + skipped.size() + " SKIPPED") + '\n';
    }
}

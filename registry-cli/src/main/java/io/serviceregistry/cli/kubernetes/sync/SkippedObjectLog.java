package io.serviceregistry.cli.kubernetes.sync;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** Logs each problem once for as long as it persists. Problems are grouped by a topic, such as a Service. Not thread-safe. */
public final class SkippedObjectLog {
    /** One cause, such as a missing permission, can affect thousands of objects at once. */
    private static final int MAX_LINES_PER_REPORT = 20;

    private final Consumer<String> log;
    private final Map<Object, Set<String>> problems = new HashMap<>();
    private int count;

    public SkippedObjectLog(Consumer<String> log) {
        this.log = log;
    }

    /** Replaces the problems of a topic, and logs the new ones. Each has the form "object: reason". */
    public void report(Object topic, Collection<String> current) {
        Set<String> distinct = new LinkedHashSet<>(current);
        Set<String> known = Objects.requireNonNullElse(
                distinct.isEmpty() ? problems.remove(topic) : problems.put(topic, distinct), Set.of());
        count += distinct.size() - known.size();
        List<String> added =
                distinct.stream().filter(problem -> !known.contains(problem)).toList();
        added.stream().limit(MAX_LINES_PER_REPORT).forEach(problem -> log.accept("Skipped " + problem));
        if (added.size() > MAX_LINES_PER_REPORT) {
            log.accept("Skipped " + (added.size() - MAX_LINES_PER_REPORT) + " more");
        }
    }

    /** Returns the number of problems that persist. */
    public int count() {
        return count;
    }
}

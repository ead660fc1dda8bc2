package io.serviceregistry.bench.benchmark.profile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingFile;

/**
 * Aggregates the CPU and allocation samples of a Flight Recorder (JFR) recording by thread, method and class.
 *
 * <p>CPU samples cover only threads that run Java code, not time in the kernel, the garbage collector or the JIT compiler.
 */
final class RecordingSummary {
    private static final String PROJECT_PREFIX = "io.serviceregistry.";

    private final Map<String, Map<String, Long>> sums = new TreeMap<>();

    private RecordingSummary() {}

    static RecordingSummary of(Path recording) {
        RecordingSummary profile = new RecordingSummary();
        try (RecordingFile file = new RecordingFile(recording)) {
            while (file.hasMoreEvents()) {
                profile.add(file.readEvent());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return profile;
    }

    private void add(RecordedEvent event) {
        List<RecordedFrame> frames = event.getStackTrace() == null
                ? List.of()
                : event.getStackTrace().getFrames();
        if (frames.isEmpty()) {
            return;
        }
        switch (event.getEventType().getName()) {
            case "jdk.ExecutionSample" -> {
                RecordedThread thread = event.getThread("sampledThread");
                add("CPU by thread", thread == null ? "?" : threadGroup(String.valueOf(thread.getJavaName())), 1);
                add("CPU by innermost own method, or library", attributedFrame(frames), 1);
                add("CPU by innermost method", name(frames.get(0)), 1);
            }
            case "jdk.ObjectAllocationSample" -> {
                long weight = event.getLong("weight");
                add("allocation by innermost own method, or library", attributedFrame(frames), weight);
                add("allocation by class", event.getClass("objectClass").getName(), weight);
            }
            default -> {}
        }
    }

    private void add(String table, String key, long weight) {
        sums.computeIfAbsent(table, unused -> new LinkedHashMap<>()).merge(key, weight, Long::sum);
    }

    /** Returns the innermost method of this project in a stack trace, or else the package of the innermost non-JDK library. */
    private static String attributedFrame(List<RecordedFrame> frames) {
        for (RecordedFrame frame : frames) {
            if (name(frame).startsWith(PROJECT_PREFIX) && !name(frame).startsWith(PROJECT_PREFIX + "proto.")) {
                return name(frame);
            }
        }
        for (RecordedFrame frame : frames) {
            String name = name(frame);
            if (!name.startsWith("java.") && !name.startsWith("jdk.") && !name.startsWith("sun.")) {
                return "(" + name.split("\\.", -1)[0] + '.' + library(name) + ')';
            }
        }
        return "(jdk)";
    }

    private static String library(String name) {
        String[] parts = name.split("\\.", -1);
        return parts.length < 5 ? parts[1] : String.join(".", List.of(parts).subList(1, Math.min(parts.length - 2, 5)));
    }

    private static String name(RecordedFrame frame) {
        return frame.getMethod().getType().getName() + '.' + frame.getMethod().getName();
    }

    /** Returns a thread name with its numbers masked, so that the threads of one pool are grouped together. */
    private static String threadGroup(String thread) {
        return thread.replaceAll("[0-9a-f]{8,}", "#").replaceAll("\\d+", "#");
    }

    /** Returns the top {@code rows} entries of each aggregation, with their percentages. */
    String text(int rows) {
        return sums.entrySet().stream()
                .map(table -> table(table.getKey(), table.getValue(), rows))
                .collect(Collectors.joining("\n"));
    }

    private static String table(String title, Map<String, Long> sums, int rows) {
        long all = sums.values().stream().mapToLong(Long::longValue).sum();
        Function<Map.Entry<String, Long>, String> line = entry -> String.format(
                Locale.ROOT, "  %5.1f %%  %s", 100.0 * entry.getValue() / Math.max(1, all), entry.getKey());
        return title + " (" + all + ")\n"
                + sums.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(rows)
                        .map(line)
                        .collect(Collectors.joining("\n", "", "\n"));
    }
}

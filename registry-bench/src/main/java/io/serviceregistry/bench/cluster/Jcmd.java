package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.SystemCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs diagnostic commands on a local JVM with the JDK's {@code jcmd} tool. */
public record Jcmd(Path javaHome, long pid) {
    private static final Pattern HEAP_COMMITTED = Pattern.compile("(?:total|committed) (\\d+)K");
    private static final Pattern HEAP_USED = Pattern.compile("heap\\s+total .*?used (\\d+)K");

    /** Creates a runner for one process. Fails if {@code javaHome} has no {@code jcmd}, as with a JRE. */
    public Jcmd {
        Path program = javaHome.resolve("bin/jcmd");
        if (!Files.isExecutable(program)) {
            throw new IllegalArgumentException("no " + program + " (expected: a JDK, not a JRE)");
        }
    }

    /** Runs a full garbage collection, and returns the used heap in bytes. */
    public long heapBytesInUse() {
        run("GC.run");
        return heapBytesInUse(run("GC.heap_info"));
    }

    /** Runs a full garbage collection, and returns the live objects by class, largest first. The last line has the totals. */
    public String classHistogram() {
        return run("GC.class_histogram");
    }

    /** Returns the current size of the heap in bytes, without a garbage collection. */
    public long committedHeapBytes() {
        return bytes(HEAP_COMMITTED, run("GC.heap_info"));
    }

    /** Parses the used heap from the first line of G1's {@code GC.heap_info} output, whose wording differs between JDK releases. */
    static long heapBytesInUse(String info) {
        return bytes(HEAP_USED, info);
    }

    private static long bytes(Pattern field, String info) {
        Matcher kibibytes = field.matcher(info);
        if (!kibibytes.find()) {
            throw new IllegalStateException("GC.heap_info: " + info + " (expected: the output of G1)");
        }
        return Long.parseLong(kibibytes.group(1)) << 10;
    }

    /** Starts a Java Flight Recorder recording with the JDK's profile settings. */
    public void startRecording() {
        run("JFR.start", "name=bench", "settings=profile");
    }

    /** Stops the Java Flight Recorder recording and writes it to a file. */
    public void stopRecording(Path file) {
        run("JFR.stop", "name=bench", "filename=" + file);
    }

    private String run(String... arguments) {
        List<String> command = new ArrayList<>(List.of(javaHome + "/bin/jcmd", Long.toString(pid)));
        command.addAll(List.of(arguments));
        return SystemCommand.run(command);
    }
}

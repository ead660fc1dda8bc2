package io.serviceregistry.cli.local;

import io.serviceregistry.cli.io.StagedFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Properties;

/**
 * The content of a pid file, written by registryctl or by a node's supervisor. Includes the start time, because pids are reused.
 *
 * @param started the start time of the process, as reported by the OS
 * @param ticks the start time in clock ticks since boot, which a step of the wall clock does not change, or empty if it is unknown
 */
record PidFile(long pid, Instant started, String ticks) {
    /** Returns the {@link #ticks} of a running process. They are known only on Linux. */
    static String ticksOf(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            return stat.substring(stat.lastIndexOf(')'))
                    .split(" ", -1)[20]; // field 22; the name in field 2 may have spaces
        } catch (IOException e) {
            return "";
        }
    }

    /** Reads a pid file. Returns empty if it is missing or malformed. */
    static Optional<PidFile> read(Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
            return Optional.of(new PidFile(
                    Long.parseLong(properties.getProperty("pid", "")),
                    Instant.ofEpochMilli(Long.parseLong(properties.getProperty("started", ""))),
                    properties.getProperty("ticks", "")));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty(); // no process is signalled
        }
    }

    /** Writes the pid file atomically. */
    void write(Path file) throws IOException {
        try (StagedFiles files = new StagedFiles()) {
            String text = "pid=" + pid + "\nstarted=" + started.toEpochMilli() + "\nticks=" + ticks + "\n";
            files.addPublic(file, text.getBytes(StandardCharsets.UTF_8));
            files.commit();
        }
    }
}

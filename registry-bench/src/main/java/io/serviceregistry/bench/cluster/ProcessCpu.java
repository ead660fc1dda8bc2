package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Unchecked;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Reads the CPU time of a process from Linux's {@code /proc} file system. */
public final class ProcessCpu {
    /**
     * The unit of CPU time in {@code /proc} (USER_HZ), which is the same on all current Linux systems regardless of the kernel's tick rate.
     */
    private static final int MICROS_PER_TICK = 10_000;

    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;

    /** The distance from a process's own times to those of its children. */
    private static final int CHILDREN = 2;

    private ProcessCpu() {}

    /** Returns the CPU time of the children of this process that have ended, in microseconds. */
    public static long childrenMicros() {
        return micros(Unchecked.get(() -> Files.readString(Path.of("/proc/self/stat"))), CHILDREN);
    }

    /** Returns the exact CPU time of the live threads of a process, except for a JVM's compilers. */
    public static long nanosWithoutCompilers(long pid) {
        long nanos = 0;
        for (File thread :
                Objects.requireNonNull(new File("/proc/" + pid + "/task").listFiles(), "the process has ended")) {
            try {
                if (!Files.readString(thread.toPath().resolve("comm")).contains("Compiler")) {
                    nanos += Long.parseLong(Files.readString(thread.toPath().resolve("schedstat"))
                            .split(" ", 2)[0]);
                }
            } catch (IOException ignored) {
                // The thread has just ended.
            }
        }
        return nanos;
    }

    /** Returns the user and system CPU time that a process has used so far, in microseconds. */
    public static long micros(long pid) {
        return Unchecked.get(() -> micros(Files.readString(Path.of("/proc/" + pid + "/stat"))));
    }

    public static long[] micros(List<ServerProcess> processes) {
        return processes.stream().mapToLong(each -> micros(each.pid())).toArray();
    }

    /**
     * Parses the CPU time from a {@code /proc/PID/stat} line. Its second field is a name in parentheses, which may contain any character.
     */
    static long micros(String stat) {
        return micros(stat, 0);
    }

    private static long micros(String stat, int offset) {
        String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(afterName[USER_TIME + offset]) + Long.parseLong(afterName[SYSTEM_TIME + offset]))
                * MICROS_PER_TICK;
    }
}

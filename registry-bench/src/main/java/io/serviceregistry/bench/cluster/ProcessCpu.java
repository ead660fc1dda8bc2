package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the CPU time of a process from Linux's {@code /proc} file system. */
public final class ProcessCpu {
    /**
     * The unit of CPU time in {@code /proc} (USER_HZ), which is the same on all current Linux systems regardless of the kernel's tick rate.
     */
    private static final int MICROS_PER_TICK = 10_000;

    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;

    private ProcessCpu() {}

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
        String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(afterName[USER_TIME]) + Long.parseLong(afterName[SYSTEM_TIME])) * MICROS_PER_TICK;
    }
}

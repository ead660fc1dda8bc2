package io.serviceregistry.node.jvm;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.regex.Pattern;

/** Describes this JVM for diagnosis. Thread-safe. */
public final class JvmReports {
    /** Limits the size of a thread dump if a thread is in a deep recursion. */
    private static final int MAX_FRAMES = 128;

    /** Matches switches and numeric options. Any other option, such as a system property, may contain a password. */
    private static final Pattern SAFE_OPTION = Pattern.compile("-X(X:[+-]?)?\\w+(=[0-9.]+[a-zA-Z]?)?");

    private JvmReports() {}

    /** Returns the versions of Java and the operating system, the resources of the JVM, and its tuning options. */
    public static String runtime() {
        RuntimeMXBean jvm = ManagementFactory.getRuntimeMXBean();
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        List<String> options = jvm.getInputArguments().stream()
                .filter(SAFE_OPTION.asMatchPredicate())
                .toList();
        return String.join(
                "\n",
                "java: " + jvm.getVmName() + " " + jvm.getVmVersion(),
                "system: " + system.getName() + " " + system.getVersion() + " " + system.getArch(),
                "processors: " + system.getAvailableProcessors(),
                "maximum heap bytes: " + Runtime.getRuntime().maxMemory(),
                "options: " + String.join(" ", options) + "\n");
    }

    /** Returns the stack of each thread, and the lock that it waits for. Omits the locks that it holds, which would need a heap scan. */
    public static String threads() {
        StringBuilder dump = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES)) {
            dump.append("\"" + thread.getThreadName() + "\" " + thread.getThreadState());
            if (thread.getLockName() != null) {
                dump.append(" on " + thread.getLockName());
            }
            if (thread.getLockOwnerName() != null) {
                dump.append(" owned by \"" + thread.getLockOwnerName() + "\"");
            }
            for (StackTraceElement frame : thread.getStackTrace()) {
                dump.append("\n\tat ").append(frame);
            }
            dump.append("\n\n");
        }
        return dump.toString();
    }
}

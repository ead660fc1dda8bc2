package io.serviceregistry.node.time;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/** A clock that reads the operating system's monotonic and wall-clock time. */
public final class SystemClock implements Clock {
    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long threadCpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled()
                ? threads.getCurrentThreadCpuTime()
                : monotonicNanos();
    }
}

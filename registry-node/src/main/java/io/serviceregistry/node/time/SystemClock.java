package io.serviceregistry.node.time;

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
}

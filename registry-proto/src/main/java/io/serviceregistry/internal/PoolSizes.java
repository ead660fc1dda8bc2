package io.serviceregistry.internal;

/**
 * Sizes the thread pools of the node and the client. A container without a CPU limit sees all processors of its host, so pools that grew
 * with them would exceed its memory and process limits.
 */
public final class PoolSizes {
    /** The system property that overrides the cap. The launcher applies it to the threads of the JVM too. */
    private static final String PROPERTY = "registry.max-pool-threads";

    /** Keeps a node below 200 threads: it has six pools of this size, and its JVM has three more. */
    private static final int DEFAULT_MAX_THREADS = 8;

    private PoolSizes() {}

    /** Returns the size of a pool with this many threads for each processor: at least two, and at most {@link #maxThreads}. */
    public static int perProcessor(int threads) {
        return Math.max(2, Math.min(maxThreads(), threads * Runtime.getRuntime().availableProcessors()));
    }

    /** Returns the cap of a pool. */
    public static int maxThreads() {
        String value = System.getProperty(PROPERTY);
        if (value == null) {
            return DEFAULT_MAX_THREADS;
        }
        if (!value.matches("[2-9]|[1-9][0-9]{1,2}")) {
            throw new IllegalArgumentException(PROPERTY + ": " + value + " (expected: 2 to 999)");
        }
        return Integer.parseInt(value);
    }
}

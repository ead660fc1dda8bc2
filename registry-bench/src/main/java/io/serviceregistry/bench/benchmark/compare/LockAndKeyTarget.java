package io.serviceregistry.bench.benchmark.compare;

import java.util.concurrent.CompletableFuture;

/**
 * The connections to one system for loads on its locks and keys. Consecutive indexes use different nodes. A contender or writer has at
 * most one call in flight, and its futures may complete on any thread.
 */
interface LockAndKeyTarget extends AutoCloseable {
    /** The name of the lock that all contenders request. */
    String LOCK = "bench/lock";

    /** The value of every write: 256 bytes. */
    String VALUE = "0123456789abcdef".repeat(16);

    /** A client with its own session. */
    interface Contender {
        /** Returns a future that completes when the session holds the lock. May be repeated after a failure. */
        CompletableFuture<?> acquire();

        /** Releases the lock, which the session must hold. */
        CompletableFuture<?> release();
    }

    /** A client that writes keys unconditionally. */
    interface KeyWriter {
        CompletableFuture<?> put(String key);
    }

    /** Opens a session that outlasts the benchmark, and blocks until it exists. */
    Contender contender(int index);

    KeyWriter writer(int index);

    @Override
    void close();
}

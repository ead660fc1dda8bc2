package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Stops Ratis' log cache eviction thread, to avoid a deadlock when the log is closed.
 *
 * <p>Ratis 3.3.1 joins that thread while holding a lock that the thread may be about to acquire, so closing never finishes (RATIS-2719).
 * The thread wakes up when a log segment is closed, which the first entry of a new leader causes.
 */
public final class CacheEvictionStopper {
    private CacheEvictionStopper() {}

    /** Stops and joins the thread. Must be called before the log is closed, and without its lock. */
    public static void stop(RaftLog log) {
        RatisInternals.resolve().cacheEviction(log).close();
    }
}

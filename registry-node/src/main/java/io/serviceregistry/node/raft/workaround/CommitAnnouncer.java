package io.serviceregistry.node.raft.workaround;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** Tells the running {@link EagerCommitAppender}s of a leader that a read waits for a commit index. Thread-safe. */
public final class CommitAnnouncer {
    private final Set<EagerCommitAppender> appenders = new CopyOnWriteArraySet<>();

    /** Sends a commit index without delay to each follower that lacks it. All get it, because any of them may feed a read replica. */
    public void announce(long index) {
        appenders.forEach(appender -> appender.announce(index));
    }

    void add(EagerCommitAppender appender) {
        appenders.add(appender);
    }

    void remove(EagerCommitAppender appender) {
        appenders.remove(appender);
    }
}

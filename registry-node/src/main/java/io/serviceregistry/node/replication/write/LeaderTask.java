package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.function.Supplier;

/**
 * A periodic task that proposes commands on the leader only. The proposer thread calls it at the start of a term, then on every tick (or
 * immediately while it has a backlog), and when leadership is lost. Its commands follow the client writes in the same log entry.
 */
public interface LeaderTask {
    /**
     * Called when this node becomes the leader.
     *
     * @param current supplies the most recently applied state
     */
    void beginTerm(long term, Supplier<CatalogView> current);

    /**
     * Returns the commands to propose now.
     *
     * @param view the most recently applied state; never older than a view that {@link #beginTerm} obtained
     * @param timeMillis the registry time of the log entry that will contain the commands
     */
    List<Command> dueCommands(CatalogView view, long timeMillis);

    /**
     * Returns true if more commands were due at the last call than fit in one log entry. The task is then called again for the next entry,
     * after the writes that have arrived by then.
     */
    default boolean hasMore() {
        return false;
    }

    /**
     * Returns true while the task polls for responses from other nodes. Otherwise an idle leader without leases calls the task only once a
     * second.
     */
    default boolean awaitsPeers() {
        return false;
    }

    /** Returns true if the task also runs while this node's state has diverged, because its commands do not depend on that state. */
    default boolean runsWhenDiverged() {
        return false;
    }

    /** Returns true while client writes must wait for a command of this task. The delay must not exceed a few seconds. */
    default boolean delaysWrites(CatalogView view) {
        return false;
    }

    /** Returns true while client writes and all other tasks must wait for a command of this task. The same limit on the delay applies. */
    default boolean runsAlone(CatalogView view) {
        return false;
    }

    /** Called when this node loses leadership, so that the task can discard its per-term state. */
    default void endTerm() {}
}

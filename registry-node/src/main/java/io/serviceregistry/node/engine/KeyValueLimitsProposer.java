package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leader task that replicates this node's limits of the key-value store, if they differ from those in the state. They are not part of
 * the cluster settings, because a leader proposes those before it has raised the feature level.
 */
final class KeyValueLimitsProposer implements LeaderTask {
    /** Ticks until the command is proposed again; registry time may be stopped. A duplicate has no effect. */
    private static final int RETRY_TICKS = 20;

    private final @Nullable KeyValueLimits limits;
    private long ticks;

    /** Creates the task. {@code limits} is null if the store is disabled on this node, which then leaves the limits alone. */
    KeyValueLimitsProposer(@Nullable KeyValueLimits limits) {
        this.limits = limits;
    }

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {
        ticks = 0;
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        if (limits == null || !delaysWrites(view) || ticks++ % RETRY_TICKS != 0) {
            return List.of();
        }

        return List.of(new SetKeyValueLimits(limits));
    }

    /** Delays writes by one round, so that the first write of a new or upgraded cluster is not rejected by the former limits. */
    @Override
    public boolean delaysWrites(CatalogView view) {
        return limits != null && !limits.equals(view.keys().scalars().limits());
    }
}

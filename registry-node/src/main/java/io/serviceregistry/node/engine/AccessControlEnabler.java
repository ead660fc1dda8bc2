package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import java.util.List;
import java.util.function.Supplier;

/**
 * Leader task that turns on the enforcement of access control if this node's configuration requires it. Only an operator can turn it off.
 */
final class AccessControlEnabler implements LeaderTask {
    /** Time allowed for the command to be applied before it is proposed again. A duplicate has no effect. */
    private static final long RETRY_MILLIS = 1_000;

    private final boolean enforceAccess;
    private long notBeforeMillis;

    AccessControlEnabler(boolean enforceAccess) {
        this.enforceAccess = enforceAccess;
    }

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {
        notBeforeMillis = 0;
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        if (!enforceAccess || view.image().access().enforced() || timeMillis < notBeforeMillis) {
            return List.of();
        }
        notBeforeMillis = timeMillis + RETRY_MILLIS;
        return List.of(new SetClosed(true));
    }
}

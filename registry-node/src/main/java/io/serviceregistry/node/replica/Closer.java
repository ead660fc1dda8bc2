package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.LeaderDuty;
import java.util.List;
import java.util.function.Supplier;

/**
 * Leader task that turns on the enforcement of access control if this node's configuration requires it. Only an operator can turn it off.
 */
final class Closer implements LeaderDuty {
    /** Time allowed for the command to be applied before it is proposed again. A duplicate has no effect. */
    private static final long AGAIN_AFTER_MILLIS = 1_000;

    private final boolean closes;
    private long notBeforeMillis;

    Closer(boolean closes) {
        this.closes = closes;
    }

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {
        notBeforeMillis = 0;
    }

    @Override
    public List<Command> due(CatalogView view, long timeMillis) {
        if (!closes
                || view.image().access().closed()
                || view.image().featureLevel() < FeatureLevel.RIGHTS
                || timeMillis < notBeforeMillis) {
            return List.of();
        }
        notBeforeMillis = timeMillis + AGAIN_AFTER_MILLIS;
        return List.of(new SetClosed(true));
    }
}

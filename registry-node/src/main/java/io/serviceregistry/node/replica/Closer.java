package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.LeaderDuty;
import java.util.List;
import java.util.function.Supplier;

/** Closes the registry while this node leads, if its configuration says so. No leader opens it: only an operator does. */
final class Closer implements LeaderDuty {
    /** The time for a proposal to be applied; one too many does nothing. */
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

package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import java.util.List;
import java.util.function.Supplier;

/**
 * Leader task that expires overrides, self-preservation periods and permission grants. Checks once a second, which is enough because
 * they last minutes.
 */
public final class OverrideAndGrantExpirer implements LeaderTask {
    static final long POLL_MILLIS = 1_000;

    private long term;
    private long polledAtMillis;

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        polledAtMillis = current.get().image().timeMillis();
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        if (timeMillis - polledAtMillis < POLL_MILLIS) {
            return List.of();
        }
        polledAtMillis = timeMillis;
        // Registry time advances only with entries, so the wait for earlier lock holders needs one at every poll.
        boolean due = view.locks().fence().untilMillis() != 0
                || view.image().preserved().values().stream().anyMatch(hold -> hold.untilMillis() <= timeMillis)
                || view.image().overrides().values().stream().anyMatch(override -> isDue(override, view, timeMillis))
                || view.image().weightOverrides().values().stream()
                        .anyMatch(override -> override.isExpiredAt(timeMillis))
                || view.image().access().grants().values().stream().anyMatch(grant -> grant.isDueAt(timeMillis));
        return due ? List.of(new EndDue(term)) : List.of();
    }

    private static boolean isDue(StatusOverride override, CatalogView view, long timeMillis) {
        return override.isExpiredAt(timeMillis)
                || override.expiresAtMillis()
                        != override.expiryAt(
                                timeMillis,
                                scope -> view.instancesIn(scope).findAny().isPresent());
    }
}

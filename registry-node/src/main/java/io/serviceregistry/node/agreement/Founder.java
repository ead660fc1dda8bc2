package io.serviceregistry.node.agreement;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.FoundCluster;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.LeaderDuty;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/**
 * Proposes the founding id, on the leader of a cluster that has none: a new or restored cluster, or one that was just upgraded.
 *
 * <p>The id is the wall time in microseconds. A later cluster therefore grants higher lease ids than an earlier one has reached, and a
 * client that cannot compare founding ids still finds its old lease unknown.
 */
public final class Founder implements LeaderDuty {
    /** The year 2112. A wrong clock must not push lease ids past 2^53, where JSON parsers round numbers. */
    private static final long MAX_FOUNDING_ID = 1L << 52;

    private static final int MICROS_PER_MILLI = 1_000;

    private final Clock clock;

    public Founder(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {}

    @Override
    public List<Command> due(CatalogView view, long timeMillis) {
        if (!isDue(view)) {
            return List.of();
        }
        // The last three digits are arbitrary, so that two clusters founded in the same millisecond differ.
        long micros = clock.wallMillis() * MICROS_PER_MILLI + Math.floorMod(clock.monotonicNanos(), MICROS_PER_MILLI);
        return List.of(new FoundCluster(Math.floorMod(micros, MAX_FOUNDING_ID)));
    }

    @Override
    public boolean delaysWrites(CatalogView view) {
        return isDue(view);
    }

    private static boolean isDue(CatalogView view) {
        return view.image().featureLevel() >= FeatureLevel.FOUNDING_ID && view.foundingId() == 0;
    }
}

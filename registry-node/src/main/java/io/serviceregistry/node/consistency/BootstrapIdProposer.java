package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/**
 * Leader task that proposes the bootstrap id of a cluster that has none because it is new, restored or just upgraded.
 *
 * <p>The id is the wall-clock time in microseconds. A later cluster therefore grants higher lease ids than an earlier one has reached, so
 * even a client that cannot compare bootstrap ids finds that its old lease is unknown. The id is ahead of the clock only
 * if the counters of a backup already are.
 */
public record BootstrapIdProposer(Clock clock) implements LeaderTask {
    /**
     * Upper bound of the id, reached in the year 2112. A wrong clock must not push lease ids past 2^53, where JSON parsers round numbers.
     */
    private static final long MAX_BOOTSTRAP_ID = 1L << 52;

    private static final int MICROS_PER_MILLI = 1_000;

    /** How far the counters may be ahead of the clock while the id still depends on the clock. */
    private static final long MAX_LEAD_MICROS = 10_000_000_000L;

    /** While the id is ahead of the clock, it rises this many times more slowly, so that the clock catches up with it. */
    private static final int SLOWDOWN = 10;

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {}

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        if (!isDue(view)) {
            return List.of();
        }
        // The last three digits are arbitrary, so that two clusters bootstrapped in the same millisecond differ.
        long micros = clock.wallMillis() * MICROS_PER_MILLI + Math.floorMod(clock.monotonicNanos(), MICROS_PER_MILLI);
        return List.of(new FoundCluster(idAt(Math.floorMod(micros, MAX_BOOTSTRAP_ID), view.image())));
    }

    /**
     * Returns an id that is above all counters, and rises with the clock. If the clock is behind the counters, the id leaves
     * a gap for the values that the old cluster used after the backup, and still differs between two restores.
     */
    private static long idAt(long micros, StateImage image) {
        long counter = Math.max(
                image.scalars().nextLeaseId(),
                Math.max(image.locks().revision(), image.keys().revision()));
        if (micros > counter) {
            return micros;
        }
        return counter + BackupRestorer.COUNTER_BUMP + Math.max(0, micros + MAX_LEAD_MICROS - counter) / SLOWDOWN;
    }

    @Override
    public boolean delaysWrites(CatalogView view) {
        return isDue(view);
    }

    private static boolean isDue(CatalogView view) {
        return view.bootstrapId() == 0;
    }
}

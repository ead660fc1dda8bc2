package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.RecordedWorkload;
import io.serviceregistry.bench.robustness.inject.PowerCuts;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;

/** The {@code power} scenario: cuts the power of all nodes at once, while they write log entries that span several sectors. */
final class PowerLossScenario extends StorageFaultScenario {
    /** The minimum number of acknowledged writes, of any size, between a recovery and the next power cut. */
    private static final int MIN_WRITES = 8;

    private static final int MAX_WRITES = 24;

    PowerLossScenario(FaultTestSettings plan, int cuts) {
        super(plan, FaultSchedule.power(cuts));
    }

    @Override
    void inject(int number, int cuts) {
        RecordedWorkload load = load();
        load.writeLargeEntries(true);
        load.awaitWrites(random.nextInt(MIN_WRITES, MAX_WRITES));
        progress(number + " of " + cuts + ": power cut of all nodes");
        PowerCuts.cut(cluster, cluster.nodes(), random);
        load.writeLargeEntries(false);
        load.suspend(true); // connection attempts would take CPU time from the starting nodes
        cluster.nodes().forEach(cluster::restart);
        Polling.until(Duration.ofSeconds(30), () -> cluster.leader().isPresent());
        load.suspend(false);
    }
}

package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.harness.ClusterUnderLoad;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.RecordedWorkload;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.inject.PowerCuts;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The {@code power} scenario: cuts the power of all nodes at once, while they write log entries that span several sectors. */
final class PowerLossScenario implements StorageFaultRunner.Faults {
    /** The minimum number of acknowledged writes, of any size, between a recovery and the next power cut. */
    private static final int MIN_WRITES = 8;

    private static final int MAX_WRITES = 24;

    private final ClusterUnderLoad cluster;
    private final int cuts;
    private final SplittableRandom random;
    private final Consumer<String> progress;

    private PowerLossScenario(ClusterUnderLoad cluster, int cuts, long seed, Consumer<String> progress) {
        this.cluster = cluster;
        this.cuts = cuts;
        this.random = new SplittableRandom(seed);
        this.progress = progress;
    }

    static RobustnessReport run(RobustnessPlan plan, int cuts, Consumer<String> progress) {
        return StorageFaultRunner.run(
                plan,
                FaultSchedule.power(cuts),
                progress,
                (scenario, cluster) -> new PowerLossScenario(cluster, cuts, plan.seed(), progress));
    }

    @Override
    public void inject(int number) {
        RecordedWorkload load = cluster.workload().recorded();
        load.writeLargeEntries(true);
        load.awaitWrites(random.nextInt(MIN_WRITES, MAX_WRITES));
        progress.accept(number + " of " + cuts + ": power cut of all nodes");
        PowerCuts.cut(cluster, cluster.nodes(), random);
        load.writeLargeEntries(false);
        load.suspend(true); // connection attempts would take CPU time from the starting nodes
        cluster.nodes().forEach(cluster::restart);
        Polling.until(Duration.ofSeconds(30), () -> cluster.leader().isPresent());
        load.suspend(false);
    }

    @Override
    public Map<String, String> counts() {
        return Map.of();
    }
}

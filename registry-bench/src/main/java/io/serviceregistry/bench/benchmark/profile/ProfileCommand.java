package io.serviceregistry.bench.benchmark.profile;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.LoadDurationOptions;
import io.serviceregistry.bench.benchmark.WorkloadOptions;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code registry-bench profile}: profiles the three nodes of a cluster under load with Flight Recorder. */
@Command(
        name = "profile",
        description = "Starts three nodes, profiles them under load, and summarizes CPU usage and allocations.")
public final class ProfileCommand extends BenchmarkCommand {
    @Option(names = "--workload", description = "One of: ${COMPLETION-CANDIDATES}.")
    private Workload workload = Workload.REGISTER;

    @Mixin
    private WorkloadOptions load = new WorkloadOptions(256);

    @Mixin
    private LoadDurationOptions phaseOptions = new LoadDurationOptions(15, 20);

    @Option(names = "--rows", description = "Rows per table.")
    private int rows = 12;

    @Override
    public Integer call() {
        Workload.Size size = load.size(256, 100);
        LoadPhases phases = phaseOptions.get();
        RegistryCluster cluster = newCluster(3, node(), "");
        return runOn(cluster, () -> {
            List<RaftRoleSnapshot.Node> nodes =
                    RaftRoleSnapshot.await(cluster.addresses()).nodes();
            try (LoadTarget target = new RegistryLoadTarget(cluster.addresses(), 2, Duration.ofHours(1), size.seed())) {
                List<SimulatedLoadClient> callers =
                        workload.prepare(target, size, new InstanceNameGenerator("profile"));
                if (!phases.warmUp().isZero()) {
                    LoadDriver.run(callers, LoadDriver.CLOSED_LOOP, new LoadPhases(Duration.ZERO, phases.warmUp()));
                }
                cluster.ids().forEach(id -> cluster.jcmd(id).startRecording());
                LoadResult result = LoadDriver.run(
                        callers, LoadDriver.CLOSED_LOOP, new LoadPhases(Duration.ofSeconds(1), phases.measure()));
                cluster.ids().forEach(id -> cluster.jcmd(id).stopRecording(recording(id)));
                println(result.summary() + ", errors " + result.errors());
            }
            for (RaftRoleSnapshot.Node each : nodes) {
                println("== " + each.id() + ", " + each.role() + ": " + recording(each.id()));
                println(RecordingSummary.of(recording(each.id())).text(rows));
            }
            return true;
        });
    }

    private Path recording(String id) {
        return runDirectory().resolve(id + ".jfr");
    }
}

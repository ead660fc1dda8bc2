package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.checker.DigestChecker;
import io.serviceregistry.bench.robustness.checker.FencedCounterChecker;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.AbandonedLeaseWorkload;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.RecordedWorkload;
import io.serviceregistry.bench.robustness.storage.CommittedLogArchive;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.testkit.Polling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The recorded workload of one generation of the cluster, which lasts until the next recovery. A recovery starts a new log, so each
 * generation has its own history and its own run of the checkers.
 */
final class GenerationRecording implements AutoCloseable {
    private final OperatedCluster cluster;
    private final SupervisedMachines machines;
    private final DigestChecker digests;
    private final RecordedWorkload load;
    private final AbandonedLeaseWorkload abandoned;
    private final ExecutorService callbacks = Executors.newFixedThreadPool(2, DaemonThreadFactories.named("responses"));
    private final List<SingleNodeClient> connections = new ArrayList<>();
    private final int number;

    /** Holds the start of the log, which a node lacks if it joined with a snapshot. Null after a recovery, when nodes take no snapshots. */
    private final @Nullable CommittedLogArchive archive;

    /** Starts the workload on a healthy cluster. Generations are numbered from 1. */
    GenerationRecording(int number, FaultTestSettings plan, OperatedCluster cluster, SplittableRandom seeds) {
        this.number = number;
        this.cluster = cluster;
        this.machines = cluster.machines();
        this.digests = machines.resetDigests();
        // The checkers expect the counter to start at 0, and the services to start empty.
        RepeatedCall.onLeader(
                machines,
                KeyValueServiceGrpc.getPutKeyMethod(),
                PutKeyRequest.newBuilder().setKey(FencedCounterChecker.KEY).build());
        load = new RecordedWorkload(
                plan.inSubdirectory("generation-" + number),
                machines.processes(),
                this::connect,
                Set.of(),
                "g" + number + '-',
                seeds);
        archive = number == 1
                ? new CommittedLogArchive(load.directory().resolve(CheckHistoryCommand.ARCHIVE_FILE))
                : null;
        // Unlike the recorded workload, this one does not pause while the run waits. It causes almost no load.
        abandoned = new AbandonedLeaseWorkload(
                cluster::members,
                List.of(),
                node -> machines.get(node).client().onlyWhile(machines.get(node)::takesWorkload),
                Set.of(),
                plan.seed() + number);
        load.start();
        abandoned.start();
    }

    private SingleNodeClient connect(String machine) {
        RegistryCluster processes = machines.processes();
        SingleNodeClient client =
                new SingleNodeClient(machine, processes.address(machine), processes.credentials(), callbacks);
        connections.add(client);
        return client.onlyWhile(() -> machines.takesWorkload(machine));
    }

    /** Waits until every member of the healthy cluster has served the workload, and archives their logs. */
    void awaitProgress() {
        Map<String, Long> before =
                cluster.members().stream().collect(Collectors.toMap(node -> node, load.history()::writesThrough));
        before.forEach((node, writes) -> {
            machines.await("a write through " + node, () -> load.history().writesThrough(node) > writes);
            if (archive != null) {
                archive.copyFrom(
                        machines.processes().dataDirectory(node),
                        machines.get(node).status().getHeader().getLogIndex());
            }
        });
    }

    /** Ends the workload on a healthy cluster, and verifies that every member has the final state. */
    void finish() {
        abandoned.stop();
        load.awaitRequiredOperations();
        load.finish();
        cluster.markers().write();
        cluster.members().forEach(node -> cluster.markers().verify(machines.get(node)));
        abandoned.awaitEnd(ended -> machines.until(Polling.TIMEOUT, ended));
        load.readEverything();
        long logIndex = load.history().lastLogIndex();
        machines.await(
                "matching state digests",
                () -> digests.allMatchSince(logIndex, cluster.members().size()));
    }

    /** Kills all nodes, and runs the checkers. After a violation, the data directories may be the wrong ones, so their logs are not used. */
    void stopAndCheck(RobustnessReport report) {
        machines.kill(machines.processes().ids());
        if (archive != null) {
            archive.close();
        }
        report.count("generation", number);
        if (report.isClean()) {
            load.stopAndCheck(machines.processes(), cluster.members(), report);
        } else {
            report.addAll(load.realTimeViolations());
        }
        abandoned.addTo(report);
        report.count("digests compared", digests.compared());
        report.addAll(digests.violations());
        close();
    }

    @Override
    public void close() {
        abandoned.close();
        load.close();
        connections.forEach(SingleNodeClient::close);
        callbacks.shutdown();
    }
}

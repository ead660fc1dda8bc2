package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The faults of a soak run, in the order in which they repeat. Neither the order nor the durations are random, so that all windows of a
 * {@link ResourceSeries} contain the same faults. The node that is never restarted is the leader during two of them.
 */
enum SoakFault {
    KILL_LEADER("n2", "n2"),
    RESTART_FOLLOWER(SoakFault.NEVER_RESTARTED, "n3"),
    PAUSE_LEADER(SoakFault.NEVER_RESTARTED, SoakFault.NEVER_RESTARTED),
    KILL_REMOTE("n3", "n1");

    static final String NEVER_RESTARTED = "n1";

    /** Several election timeouts. */
    private static final Duration DURATION = Duration.ofSeconds(5);

    private final String leader;
    private final String victim;

    SoakFault(String leader, String victim) {
        this.leader = leader;
        this.victim = victim;
    }

    /** Returns true if a node of the local cluster keeps its process for the whole run, as n1 and the read replicas do. */
    static boolean neverRestarts(String node) {
        return Stream.of(KILL_LEADER, RESTART_FOLLOWER).noneMatch(fault -> fault.victim.equals(node));
    }

    /** Injects the fault, heals it, and waits until the cluster has recovered. */
    void run(SoakClusters clusters, RegistryClient operator) {
        Polling.retry(
                "transfer leadership to " + leader,
                Polling.TIMEOUT,
                Duration.ofSeconds(1),
                RegistryException.class,
                () -> AdminCalls.of(operator)
                        .call(
                                AdminServiceGrpc.getTransferLeadershipMethod(),
                                TransferLeadershipRequest.newBuilder()
                                        .setNodeId(leader)
                                        .build()));
        MonitoredCluster target = this == KILL_REMOTE ? clusters.remote() : clusters.local();
        ServerProcess process = target.process(victim);
        switch (this) {
            case KILL_LEADER, KILL_REMOTE -> process.kill();
            case RESTART_FOLLOWER -> process.stop();
            case PAUSE_LEADER -> process.pause();
        }
        Polling.sleep(DURATION);
        if (this == PAUSE_LEADER) {
            process.resume();
        } else {
            target.restart(victim);
        }
        target.awaitHealthy("after the fault: " + description());
    }

    String description() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ') + ' ' + victim;
    }
}

package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.ReconfigurableCluster;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.testkit.NodeEnvironment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Restores each node of a new cluster from a backup, and checks that every node has the source cluster's instances at the backup's
 * revision, that locks and keys were restored correctly, and that the state digests match.
 */
final class BackupRestoreCheck implements AutoCloseable {
    private static final String CLUSTER_ID = "restored";

    private final BackupWithExpectedState backup;
    private final ReconfigurableCluster cluster;
    private final RobustnessReport report;

    /** Configures a cluster of the given size in its own directory, without starting it. */
    BackupRestoreCheck(FaultTestSettings plan, BackupWithExpectedState backup, int nodes, RobustnessReport report) {
        this.report = report;
        this.backup = backup;
        Path directory = plan.directory().resolve("restored-" + nodes);
        RegistryCluster planned = new RegistryCluster(
                        CLUSTER_ID, nodes, directory, plan.java(), plan.settings(), NodeEnvironment.LOOPBACK)
                .withKeyValueStore();
        this.cluster = new ReconfigurableCluster(planned);
    }

    /** Restores and starts the nodes, compares them with the source cluster, and reports the violations. */
    void run() {
        RegistryCluster planned = cluster.cluster();
        for (String node : planned.ids()) {
            int exitCode = planned.restore(node, backup.file());
            if (exitCode != 0) {
                throw new IllegalStateException(
                        node + " cannot be restored: exit code " + exitCode + ", see " + planned.logFile(node));
            }
        }
        cluster.start();
        cluster.nodes().forEach(this::compare);
        cluster.checkMatchingDigests(report);
        report.addAll(cluster.digests().violations());
    }

    private void compare(String node) {
        backup.locksAndKeys().verify(cluster.calls(node), what -> addViolation(node + " was restored and " + what));
        Map<InstanceKey, Instance> expected = durableFields(backup.content().values());
        Set<String> services =
                backup.content().keySet().stream().map(InstanceKey::getService).collect(Collectors.toSet());
        Map<InstanceKey, Instance> found =
                durableFields(cluster.calls(node).localInstances(services).values());
        expected.forEach((key, instance) -> {
            if (!instance.equals(found.get(key))) {
                addViolation(node + " was restored and has, for " + key.getInstanceId() + " of " + key.getService()
                        + ": " + found.get(key) + "; the source had " + instance);
            }
        });
        found.keySet().stream()
                .filter(key -> !expected.containsKey(key))
                .forEach(key -> addViolation(node + " was restored and has " + key.getInstanceId() + " of "
                        + key.getService() + ", which the source did not"));
    }

    private void addViolation(String what) {
        report.violated("BackupIsTheState", what.replace('\n', ' '));
    }

    /**
     * Reduces instances to the fields that a restore preserves. Timestamps are shifted and lease deadlines restart, so both are omitted.
     */
    private static Map<InstanceKey, Instance> durableFields(Iterable<Instance> instances) {
        Map<InstanceKey, Instance> durableFields = new HashMap<>();
        for (Instance instance : instances) {
            var durable = Instance.newBuilder().setSpec(instance.getSpec()).setLeaseId(instance.getLeaseId());
            durable.setRegisteredRevision(instance.getRegisteredRevision());
            durableFields.put(instance.getSpec().getKey(), durable.build());
        }
        return durableFields;
    }

    @Override
    public void close() {
        cluster.close();
    }
}

package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Restores each node of a new cluster from a backup, and checks that every node has the source cluster's instances at the backup's
 * revision, and that the state digests match.
 */
final class RestoredCluster implements AutoCloseable {
    private static final String CLUSTER_ID = "restored";

    private final SourceBackup backup;
    private final RegistryCluster planned;
    private final ChangingCluster cluster;
    private final List<Violation> violations = new ArrayList<>();

    /** Configures a cluster of the given size in its own directory, without starting it. */
    RestoredCluster(FaultPlan plan, SourceBackup backup, int nodes) {
        this.backup = backup;
        Path directory = plan.directory().resolve("restored-" + nodes);
        this.planned = new RegistryCluster(CLUSTER_ID, nodes, directory, plan.java(), plan.settings());
        this.cluster = new ChangingCluster(planned);
    }

    /** Restores and starts the nodes, compares them with the source cluster, and returns the violations. */
    List<Violation> examine() {
        for (String node : planned.ids()) {
            int exitCode = planned.restore(node, backup.file());
            if (exitCode != 0) {
                throw new IllegalStateException(
                        node + " cannot be restored: exit code " + exitCode + ", see " + planned.logFile(node));
            }
        }
        cluster.start();
        cluster.nodes().forEach(this::compare);
        cluster.disagreement().ifPresent(violations::add);
        violations.addAll(cluster.digests().violations());
        return violations;
    }

    private void compare(String node) {
        Map<InstanceKey, Instance> expected = kept(backup.content().values());
        Set<String> services =
                backup.content().keySet().stream().map(InstanceKey::getService).collect(Collectors.toSet());
        Map<InstanceKey, Instance> found =
                kept(cluster.calls(node).held(services).values());
        if (expected.equals(found)) {
            return;
        }
        expected.forEach((key, instance) -> {
            if (!instance.equals(found.get(key))) {
                differs(node + " was restored and has, for " + key.getInstanceId() + " of " + key.getService() + ": "
                        + found.get(key) + "; the source had " + instance);
            }
        });
        found.keySet().stream()
                .filter(key -> !expected.containsKey(key))
                .forEach(key -> differs(node + " was restored and has " + key.getInstanceId() + " of "
                        + key.getService() + ", which the source did not"));
    }

    private void differs(String what) {
        violations.add(new Violation("BackupIsTheState", what.replace('\n', ' ')));
    }

    /**
     * Reduces instances to the fields that a restore preserves. Timestamps are shifted and lease deadlines restart, so both are omitted.
     */
    private static Map<InstanceKey, Instance> kept(Iterable<Instance> instances) {
        Map<InstanceKey, Instance> kept = new HashMap<>();
        for (Instance instance : instances) {
            kept.put(
                    instance.getSpec().getKey(),
                    Instance.newBuilder()
                            .setSpec(instance.getSpec())
                            .setLeaseId(instance.getLeaseId())
                            .setRegisteredRevision(instance.getRegisteredRevision())
                            .build());
        }
        return kept;
    }

    @Override
    public void close() {
        cluster.close();
    }
}

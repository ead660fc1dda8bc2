package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.AutoRenewedInstances;
import io.serviceregistry.bench.cluster.ClusterCertificates;
import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.robustness.workload.LateRenewingClients;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.testkit.Polling;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a cluster after the last fault: it recovers, every node has all acknowledged writes, no renewed lease has expired, and the state
 * digests match.
 */
public final class FinalStateCheck {
    private final ClusterUnderLoad cluster;
    private final List<Violation> violations = new ArrayList<>();

    private FinalStateCheck(ClusterUnderLoad cluster) {
        this.cluster = cluster;
    }

    /** Waits for recovery, stops the workload, runs the final checks, and returns the violations of the whole run. */
    public static List<Violation> of(ClusterUnderLoad cluster) {
        FinalStateCheck check = new FinalStateCheck(cluster);
        check.run();
        check.violations.addAll(cluster.violations());
        return check.violations;
    }

    private void run() {
        // Even a short run must complete one root CA rotation, so that connections are made without the old root.
        cluster.cluster().certificates().ifPresent(files -> {
            if (!Polling.until(() -> files.renewals() > ClusterCertificates.ROTATION_STEPS + 1)) {
                throw new IllegalStateException("the certificates are not renewed");
            }
        });
        if (!awaitHealthy("after the last fault")) {
            return;
        }
        if (!cluster.workload().recorded().awaitProgress()) {
            violations.add(new Violation("Availability", "a node does not serve although the cluster is healthy"));
        }
        if (cluster.workload().renewsLeases()) {
            // A lease whose renewal was lost in the last fault expires within one TTL.
            cluster.sleep(FaultWorkload.LONGEST_TTL.plusSeconds(1));
        }
        cluster.workload().recorded().finish();
        // After this wait, every node has applied all acknowledged writes, so its local state must contain them.
        if (!awaitHealthy("at the end")) {
            return;
        }
        cluster.workload().recorded().readEverything();
        for (SingleNodeClient node : cluster.calls()) {
            AutoRenewedInstances kept = cluster.workload().autoRenewed();
            violations.addAll(kept.verify(node.node(), node.localInstances(kept.services())));
            cluster.workload()
                    .lateRenewed()
                    .checkExpiryCounts(node.localInstances(List.of(LateRenewingClients.SERVICE))
                            .values());
        }
        cluster.awaitMatchingDigests().ifPresent(violations::add);
    }

    private boolean awaitHealthy(String when) {
        var problem = cluster.awaitHealth();
        problem.ifPresent(text ->
                violations.add(new Violation("Availability", "the cluster did not recover " + when + ": " + text)));
        return problem.isEmpty();
    }
}

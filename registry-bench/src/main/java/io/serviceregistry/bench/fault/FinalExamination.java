package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.Certificates;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a cluster after the last fault: it recovers, every node has all acknowledged writes, no renewed lease has expired, and the state
 * digests match.
 */
final class FinalExamination {
    private final LoadedCluster cluster;
    private final List<Violation> violations = new ArrayList<>();

    private FinalExamination(LoadedCluster cluster) {
        this.cluster = cluster;
    }

    /** Waits for recovery, stops the workload, runs the final checks, and returns the violations of the whole run. */
    static List<Violation> of(LoadedCluster cluster) {
        FinalExamination examination = new FinalExamination(cluster);
        examination.run();
        examination.violations.addAll(cluster.violations());
        return examination.violations;
    }

    private void run() {
        // Even a short run must complete one root CA rotation, so that connections are made without the old root.
        cluster.cluster().certificates().ifPresent(files -> {
            if (!Waiting.until(() -> files.renewals() > Certificates.STEPS + 1)) {
                throw new IllegalStateException("the certificates are not renewed");
            }
        });
        if (!isWhole("after the last fault")) {
            return;
        }
        if (!cluster.load().recorded().awaitProgress()) {
            violations.add(new Violation("Availability", "a node does not serve although the cluster is healthy"));
        }
        if (cluster.load().hasLeaseHolders()) {
            // A lease whose renewal was lost in the last fault expires within one TTL.
            cluster.elapse(Load.LONGEST_TTL.plusSeconds(1));
        }
        cluster.load().recorded().finish();
        // After this wait, every node has applied all acknowledged writes, so its local state must contain them.
        if (!isWhole("at the end")) {
            return;
        }
        cluster.load().recorded().readEverything();
        for (NodeCalls node : cluster.calls()) {
            KeptInstances kept = cluster.load().kept();
            violations.addAll(kept.missing(node.node(), node.held(kept.services())));
            cluster.load()
                    .late()
                    .examine(node.held(List.of(LateHolders.SERVICE)).values());
        }
        cluster.disagreement().ifPresent(violations::add);
    }

    private boolean isWhole(String when) {
        var ailment = cluster.awaitHealth();
        ailment.ifPresent(text ->
                violations.add(new Violation("Availability", "the cluster did not recover " + when + ": " + text)));
        return ailment.isEmpty();
    }
}

package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.Certificates;
import java.util.ArrayList;
import java.util.List;

/**
 * What is asked of a cluster after the last fault: that it heals, that every node holds what was acknowledged, that no
 * lease has lapsed, and that the digests are equal.
 */
final class FinalExamination {
    private final LoadedCluster cluster;
    private final List<Violation> violations = new ArrayList<>();

    private FinalExamination(LoadedCluster cluster) {
        this.cluster = cluster;
    }

    /** Heals, ends the load and examines; everything that is wrong, of the whole run. */
    static List<Violation> of(LoadedCluster cluster) {
        FinalExamination examination = new FinalExamination(cluster);
        examination.run();
        examination.violations.addAll(cluster.violations());
        return examination.violations;
    }

    private void run() {
        // However short the run: the old root goes, and connections are made without it.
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
            // A lease that was not renewed because of the last fault lapses within a TTL from now.
            cluster.elapse(Load.LONGEST_TTL.plusSeconds(1));
        }
        cluster.load().recorded().finish();
        // From here on every node has applied everything that was answered: its own state must show it.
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
                violations.add(new Violation("Availability", "the cluster does not heal " + when + ": " + text)));
        return ailment.isEmpty();
    }
}

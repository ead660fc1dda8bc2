package io.serviceregistry.node.boot;

import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorReport;
import java.util.List;

/** Computes how close a node's mirrors are to their limits, for the metric on which operators alert. */
final class MirrorLimitUsage {
    private MirrorLimitUsage() {}

    /**
     * Returns the highest used fraction of an instance limit, which is that of the node or of a remote. Returns 1 while any limit stops a
     * mirror, because such a mirror keeps its earlier, smaller content.
     */
    static double of(List<MirrorReport> mirrors, List<RemoteCluster> remotes, int nodeLimit) {
        if (mirrors.stream()
                .map(MirrorReport::failure)
                .anyMatch(failure -> failure != null && failure.kind() == LinkFailure.Kind.TOO_LARGE)) {
            return 1;
        }
        double usage = fraction(mirrors, nodeLimit);
        for (RemoteCluster remote : remotes) {
            List<MirrorReport> own = mirrors.stream()
                    .filter(mirror -> mirror.remoteName().equals(remote.name()))
                    .toList();
            usage = Math.max(usage, fraction(own, remote.maxInstances()));
        }
        return usage;
    }

    private static double fraction(List<MirrorReport> mirrors, int limit) {
        return limit == 0
                ? 0
                : mirrors.stream().mapToDouble(MirrorReport::instances).sum() / limit;
    }
}

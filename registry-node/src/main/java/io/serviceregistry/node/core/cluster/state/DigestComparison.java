package io.serviceregistry.node.core.cluster.state;

import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The result of the latest consistency check, which compares the state digests of all voters.
 *
 * <p>A digest reported by more than half of the voters is correct, and any other digest has diverged. If the digests differ and none has a
 * majority, all count as diverged, because an incorrect response is worse than none. A node that reported no digest is undetermined.
 *
 * @param comparedIndex the log index of the latest comparison, or 0 before the first
 * @param nodes one per voter of the latest comparison, sorted by node id
 */
public record DigestComparison(long comparedIndex, List<NodeDigestStatus> nodes) implements Fingerprint.Part {
    /** The value before the first consistency check. */
    public static final DigestComparison NONE = new DigestComparison(0, List.of());

    /** The result of a consistency check for one node. */
    public enum Verdict {
        /** The node's state digest matches the majority's. */
        RIGHT,
        /** The node's state digest differs from the majority's, or the digests differ and none has a majority. */
        WRONG,
        /** Too few digests were reported to determine whether the node has diverged. */
        OPEN
    }

    public DigestComparison {
        nodes = List.copyOf(nodes);
    }

    /** Returns the result after applying the next comparison of digests. */
    DigestComparison after(CompareStates comparison) {
        List<NodeDigestStatus> next = new ArrayList<>();
        for (DigestReport report : comparison.reports()) {
            NodeDigestStatus previous = find(report.nodeId());
            next.add(new NodeDigestStatus(
                    report.nodeId(),
                    report.digest(),
                    previous == null ? 0 : previous.matchedIndex(),
                    previous == null ? 0 : previous.divergedIndex()));
        }
        DigestComparison compared = new DigestComparison(comparison.logIndex(), next);
        return new DigestComparison(
                comparison.logIndex(), next.stream().map(compared::withVerdict).toList());
    }

    private NodeDigestStatus withVerdict(NodeDigestStatus node) {
        return switch (verdict(node.nodeId(), null)) {
            case RIGHT -> new NodeDigestStatus(node.nodeId(), node.digest(), comparedIndex, node.divergedIndex());
            case WRONG -> new NodeDigestStatus(node.nodeId(), node.digest(), node.matchedIndex(), comparedIndex);
            case OPEN -> node;
        };
    }

    /**
     * Returns the result of the latest consistency check for a node.
     *
     * @param own the node's own record of its digest at {@link #comparedIndex}, or null if it has none. It takes precedence over the
     *     reported digest, which may date from before the node restarted.
     */
    public Verdict verdict(String nodeId, @Nullable Long own) {
        NodeDigestStatus node = find(nodeId);
        Long reported = node == null ? null : node.digest();
        Long majority = majorityDigest();
        if (majority == null) {
            return reported != null && hasMismatch() ? Verdict.WRONG : Verdict.OPEN;
        }
        Long known = own == null ? reported : own;
        if (known == null) {
            return Verdict.OPEN;
        }
        return known.equals(majority) ? Verdict.RIGHT : Verdict.WRONG;
    }

    /** Returns the digest that more than half of the voters reported in the latest comparison, or null if there is none. */
    public @Nullable Long majorityDigest() {
        for (NodeDigestStatus candidate : nodes) {
            Long digest = candidate.digest();
            if (digest != null && 2 * count(digest) > nodes.size()) {
                return digest;
            }
        }
        return null;
    }

    private long count(Long digest) {
        return nodes.stream().filter(node -> digest.equals(node.digest())).count();
    }

    /** Returns true if two nodes reported different digests. */
    public boolean hasMismatch() {
        SortedSet<Long> digests = new TreeSet<>();
        for (NodeDigestStatus node : nodes) {
            if (node.digest() != null) {
                digests.add(node.digest());
            }
        }
        return digests.size() > 1;
    }

    /** Returns a node's digest status, or null if the node was not a voter in the latest comparison. */
    public @Nullable NodeDigestStatus find(String nodeId) {
        for (NodeDigestStatus node : nodes) {
            if (node.nodeId().equals(nodeId)) {
                return node;
            }
        }
        return null;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(comparedIndex).addAll(nodes, nodes.size());
    }
}

package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.command.CompareStates;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.StateReport;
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
 * @param standings one per voter of the latest comparison, sorted by node id
 */
public record Agreement(long comparedIndex, List<Standing> standings) implements Fingerprint.Part {
    /** The value before the first consistency check. */
    public static final Agreement NONE = new Agreement(0, List.of());

    /** The result of a consistency check for one node. */
    public enum Verdict {
        /** The node's state digest matches the majority's. */
        RIGHT,
        /** The node's state digest differs from the majority's, or the digests differ and none has a majority. */
        WRONG,
        /** Too few digests were reported to determine whether the node has diverged. */
        OPEN
    }

    public Agreement {
        standings = List.copyOf(standings);
    }

    /** Returns the result after applying the next comparison of digests. */
    Agreement after(CompareStates comparison) {
        List<Standing> next = new ArrayList<>();
        for (StateReport report : comparison.reports()) {
            Standing former = find(report.nodeId());
            next.add(new Standing(
                    report.nodeId(),
                    report.digest(),
                    former == null ? 0 : former.agreedIndex(),
                    former == null ? 0 : former.differedIndex()));
        }
        Agreement compared = new Agreement(comparison.logIndex(), next);
        return new Agreement(
                comparison.logIndex(), next.stream().map(compared::judged).toList());
    }

    private Standing judged(Standing standing) {
        return switch (verdict(standing.nodeId(), null)) {
            case RIGHT -> new Standing(standing.nodeId(), standing.digest(), comparedIndex, standing.differedIndex());
            case WRONG -> new Standing(standing.nodeId(), standing.digest(), standing.agreedIndex(), comparedIndex);
            case OPEN -> standing;
        };
    }

    /**
     * Returns the result of the latest consistency check for a node.
     *
     * @param own the node's own record of its digest at {@link #comparedIndex}, or null if it has none. It takes precedence over the
     *     reported digest, which may date from before the node restarted.
     */
    public Verdict verdict(String nodeId, @Nullable Long own) {
        Standing standing = find(nodeId);
        Long reported = standing == null ? null : standing.digest();
        Long majority = majorityDigest();
        if (majority == null) {
            return reported != null && isContested() ? Verdict.WRONG : Verdict.OPEN;
        }
        Long known = own == null ? reported : own;
        if (known == null) {
            return Verdict.OPEN;
        }
        return known.equals(majority) ? Verdict.RIGHT : Verdict.WRONG;
    }

    /** Returns the digest that more than half of the voters reported in the latest comparison, or null if there is none. */
    public @Nullable Long majorityDigest() {
        for (Standing candidate : standings) {
            Long digest = candidate.digest();
            if (digest != null && 2 * count(digest) > standings.size()) {
                return digest;
            }
        }
        return null;
    }

    private long count(Long digest) {
        return standings.stream()
                .filter(standing -> digest.equals(standing.digest()))
                .count();
    }

    /** Returns true if two nodes reported different digests. */
    public boolean isContested() {
        SortedSet<Long> digests = new TreeSet<>();
        for (Standing standing : standings) {
            if (standing.digest() != null) {
                digests.add(standing.digest());
            }
        }
        return digests.size() > 1;
    }

    /** Returns a node's digest status, or null if the node was not a voter in the latest comparison. */
    public @Nullable Standing find(String nodeId) {
        for (Standing standing : standings) {
            if (standing.nodeId().equals(nodeId)) {
                return standing;
            }
        }
        return null;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(comparedIndex).addAll(standings, standings.size());
    }
}

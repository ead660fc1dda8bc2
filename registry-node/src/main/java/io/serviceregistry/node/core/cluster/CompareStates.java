package io.serviceregistry.node.core.cluster;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/**
 * Records the state digests of all voters at one log index, so that every node can determine which nodes have diverged, including itself.
 *
 * @param proposerTerm the term of the leader that collected the digests; the command is ignored in a log entry of another term
 * @param logIndex the index after which the digests were computed; the command is ignored unless it is above the last compared index and
 *     below the index of the command's own entry
 * @param reports one per voter, sorted by node id
 */
public record CompareStates(long proposerTerm, long logIndex, List<DigestReport> reports) implements Command {
    /** Maximum number of digest reports per command; far more than a cluster has voters. */
    public static final int MAX_REPORTS = 32;

    public CompareStates {
        reports = List.copyOf(reports);
        if (reports.size() > MAX_REPORTS) {
            throw new IllegalArgumentException(
                    "reports.size(): " + reports.size() + " (expected: <= " + MAX_REPORTS + ')');
        }
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(13).add(proposerTerm).add(logIndex).addAll(reports, reports.size());
    }
}

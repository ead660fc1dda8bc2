package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/** The outcome of applying a command, identical on every node. A rejection is returned as a value, not thrown. */
public sealed interface CommandOutcome extends Fingerprint.Part {
    /** The outcome of a successful command that returns no data. */
    CommandOutcome DONE = new Done();

    /** The subject of the command no longer has the entity tag that the command expects. */
    CommandOutcome STALE_ETAG = new Rejected(RejectionReason.CONDITION_FAILED, RejectionReason.STALE_ETAG);

    /** Returns a rejection without a detail value. */
    static CommandOutcome rejected(RejectionReason reason) {
        return new Rejected(reason, 0);
    }

    /** Returns true if a command succeeded, and reports that it changed nothing. */
    static boolean isUnchanged(CommandOutcome outcome) {
        return outcome instanceof Updated updated && updated.unchanged();
    }

    /** The instance was registered and granted a lease. */
    record Registered(long leaseId) implements CommandOutcome {
        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(1).add(leaseId);
        }
    }

    /**
     * The update succeeded, and its object now has the given revision.
     *
     * @param unchanged true if a key transaction, the rotation of a token or the removal of a quota found nothing to change
     */
    record Updated(long modifiedRevision, boolean unchanged) implements CommandOutcome {
        public Updated(long modifiedRevision) {
            this(modifiedRevision, false);
        }

        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(unchanged ? 6 : 2).add(modifiedRevision);
        }
    }

    /** The command succeeded and returns no data. */
    record Done() implements CommandOutcome {
        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(3);
        }
    }

    /** The command was rejected. Each {@link RejectionReason} documents the meaning of {@code detail}. */
    record Rejected(RejectionReason reason, long detail, ExceededLimit limit) implements CommandOutcome {
        public Rejected(RejectionReason reason, long detail) {
            this(reason, detail, ExceededLimit.IMPLIED);
        }

        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(4).add(reason.number()).add(detail);
            if (limit != ExceededLimit.IMPLIED) {
                fingerprint.add(limit.number());
            }
        }
    }

    /**
     * The outcome of a batch of renewals. All leases were renewed except those in {@code replaced} and {@code unknown}. Each list is
     * sorted.
     *
     * @param recovered leases that had expired and are live again
     * @param replaced leases that a newer registration of the instance has replaced; they can never be renewed again
     * @param unknown leases that were removed or never granted
     */
    record Renewed(List<Long> recovered, List<Long> replaced, List<Long> unknown) implements CommandOutcome {
        public Renewed {
            recovered = List.copyOf(recovered);
            replaced = List.copyOf(replaced);
            unknown = List.copyOf(unknown);
        }

        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(5);
            for (List<Long> leases : List.of(recovered, replaced, unknown)) {
                fingerprint.add(leases.size());
                leases.forEach(fingerprint::add);
            }
        }
    }
}

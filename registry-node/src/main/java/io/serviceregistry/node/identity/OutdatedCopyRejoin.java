package io.serviceregistry.node.identity;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the operator start an outdated copy if so many members run on copies that no quorum is left to replace them, as after a restore of
 * all volumes from snapshots of different ages. The copy takes the newest version of its directory, and then catches up like a recent copy.
 *
 * <p>This is never automatic, because the current directories may still exist, with later writes. It is offered only if every member
 * responds, and the operator confirms it by clearing the refusal while the node waits. Confined to the thread that starts the node.
 */
public final class OutdatedCopyRejoin {
    private static final String ADVICE =
            ". Too few members can run to replace this one. If the newer directories are lost, as after restoring"
                    + " all members from volume snapshots, keep all nodes running and delete that file (rm) on each node that waits."
                    + " They then catch up, and the writes after the newest snapshot are lost";

    /** Keeps a copy from reusing a term in which its lost successor has voted or led. */
    public interface TermStore {
        /** Durably raises the Raft term far above both the stored and the given one. */
        void skipPast(long term) throws IOException;
    }

    /** The version to take, and the members that ran Raft, whose committed entries must survive. */
    private record Offer(DirectoryVersion version, Set<String> running) {}

    private final IdentityMonitor monitor;
    private final MemberIdentity identity;
    private final RefusalStore refusals;
    private final TermStore terms;

    /** Outlasts the lack of a quorum, because the first copy that rejoins may restore it. */
    private @Nullable Offer offer;

    public OutdatedCopyRejoin(IdentityMonitor monitor, RefusalStore refusals, TermStore terms) {
        this.monitor = monitor;
        this.identity = monitor.identity();
        this.refusals = refusals;
        this.terms = terms;
    }

    /** Rejoins if the operator has confirmed it, and then returns the refusal as {@link IdentityMonitor#findRefusal} does. */
    public Optional<Refusal> findRefusal(Set<String> voters) throws IOException {
        List<IdentityProbeClient.Response> responses = monitor.responses().stream()
                .filter(response -> response.lineage() == IdentityProbeClient.Lineage.SAME
                        && !identity.isForeign(response.bootstrap()))
                .toList();
        DirectoryVersion newest = newestVersion(responses);
        Map<String, Long> committedTerms = committedTerms(responses);
        if (offer != null
                && offer.version().equals(newest)
                && committedTerms.keySet().containsAll(offer.running())
                && refusals.find().isEmpty()) {
            terms.skipPast(Collections.max(committedTerms.values()));
            identity.adopt(offer.version());
            monitor.reevaluate();
            offer = null;
        }
        Optional<Refusal> refusal = monitor.findRefusal(voters);
        if (offer != null && refusal.isEmpty()) {
            // Confirmed while a member does not respond. Starting now would reuse terms, and lose that member's writes.
            refusals.write(Refusal.of(IdentityConflict.OUTDATED_COPY, identity.nodeId(), offer.running()));
            refusal = refusals.find();
        } else if (refusal.isEmpty() || refusal.get().conflict() != IdentityConflict.OUTDATED_COPY) {
            offer = null;
        } else if (newest != null && allRespondWithoutQuorum(voters, responses, committedTerms.keySet())) {
            offer = new Offer(newest, committedTerms.keySet());
        }
        return offer == null ? refusal : refusal.map(found -> found.append(ADVICE));
    }

    private @Nullable DirectoryVersion newestVersion(List<IdentityProbeClient.Response> responses) {
        return responses.stream()
                .flatMap(response -> Stream.ofNullable(response.header()))
                .filter(header -> identity.checkSelf(header).equals(Optional.of(IdentityConflict.OUTDATED_COPY)))
                .flatMap(header -> Stream.ofNullable(header.recipient()))
                .max(Comparator.comparingLong(DirectoryVersion::generation))
                .orElse(null);
    }

    /** Returns the term of the last committed entry of each other member that has opened its log. */
    private Map<String, Long> committedTerms(List<IdentityProbeClient.Response> responses) {
        Map<String, Long> found = new HashMap<>();
        for (IdentityProbeClient.Response response : responses) {
            IdentityHeader header = response.header();
            if (header != null
                    && header.committed() != null
                    && !response.nodeId().equals(identity.nodeId())) {
                found.put(response.nodeId(), header.committed().term());
            }
        }
        return found;
    }

    private boolean allRespondWithoutQuorum(
            Set<String> voters, List<IdentityProbeClient.Response> responses, Set<String> running) {
        Set<String> present = new HashSet<>(running);
        present.add(identity.nodeId());
        responses.stream()
                .filter(IdentityProbeClient.Response::waiting)
                .forEach(response -> present.add(response.nodeId()));
        return present.containsAll(voters) && !running.isEmpty() && 2 * running.size() <= voters.size();
    }
}

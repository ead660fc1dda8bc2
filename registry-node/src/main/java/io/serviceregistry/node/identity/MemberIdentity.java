package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The identity of this member, and the latest directory version that it knows of each other member. Accepts a message only if both nodes
 * come from one bootstrap, neither knows a later directory of the other, and their committed entries fit into one log.
 *
 * <p>Thread-safe. Only {@link #save} and {@link #saveReporters} block, and only they write to the data directory.
 */
public final class MemberIdentity implements IdentityCheck {
    /** Maximum number of current and former members that are remembered; many times the size of a cluster. */
    private static final int MAX_KNOWN = 1024;

    /** Maximum number of conflicting callers that are queried at a time. */
    private static final int MAX_CALLERS = 16;

    private final String nodeId;
    private final String bootstrap;
    private final long process;
    private final String address;
    private final KnownVoters.Store store;
    private final Map<String, DirectoryVersion> others;
    private final Set<HostPort> conflictingCallers = ConcurrentHashMap.newKeySet();
    private final PauseDetector pauses;

    /** What each other process has committed beyond this node. A copy, here or elsewhere, may have lost its acknowledgement of that. */
    private final Map<Long, CommittedRange> reportedCommits = new ConcurrentHashMap<>();

    private volatile @Nullable CommittedRange committed;
    private volatile boolean forked;
    private volatile boolean stopping;
    private volatile DirectoryVersion own;
    private volatile KnownVoters stored;
    private volatile boolean ready;
    private volatile boolean hasBeenReady;
    private volatile @Nullable DirectoryVersion cloned;

    /** @param process a random number that identifies this start of the node */
    public MemberIdentity(
            VoterId voter,
            String bootstrap,
            long process,
            HostPort address,
            KnownVoters stored,
            KnownVoters.Store store,
            Clock clock) {
        this.pauses = new PauseDetector(clock);
        this.nodeId = voter.nodeId();
        this.bootstrap = bootstrap;
        this.process = process;
        this.address = address.toString();
        this.store = store;
        this.stored = stored;
        this.others = new ConcurrentHashMap<>(stored.directories());
        this.own = Objects.requireNonNullElse(others.remove(nodeId), DirectoryVersion.initial(voter));
        conflictingCallers.addAll(stored.reporters());
    }

    @Override
    public String headerFor(String recipient) {
        return new IdentityHeader(
                        bootstrap,
                        process,
                        address,
                        own,
                        known(recipient),
                        firstReadyMillis(),
                        hasQuorum(),
                        committed,
                        forked,
                        isSuspended())
                .toString();
    }

    @Override
    public Optional<String> findRejection(String sender, String text) {
        if (ReplicaId.matches(sender)) {
            return isForeign(text)
                    ? Optional.of(sender + " does not have the state of this cluster")
                    : Optional.empty();
        }
        return check(sender, IdentityHeader.parse(text).orElse(null));
    }

    @Override
    public Optional<String> findRaftRejection(String sender, String text) {
        IdentityHeader header = IdentityHeader.parse(text).orElse(null);
        if (isSuspended() || (header != null && header.suspended())) {
            return Optional.of((isSuspended() ? nodeId : sender)
                    + " is checking whether a copy of its data directory has replaced it");
        }
        return check(sender, header);
    }

    @Override
    public Optional<String> findMissingCommit(long lastTerm, long lastIndex) {
        if (ready) {
            return Optional.empty();
        }
        return reportedCommits.values().stream()
                .filter(range -> range.isAfter(lastTerm, lastIndex))
                .findAny()
                .map(range -> "the sender's log lacks entry " + range.last() + " of term " + range.term()
                        + ", which a member reported to " + nodeId
                        + " as committed. Start that member. If it is lost or was a copy, restart " + nodeId);
    }

    @Override
    public void onCommitted(CommittedRange range) {
        committed = range;
        reportedCommits.values().removeIf(report -> report.last() <= range.last() || report.contradicts(range));
    }

    private Optional<String> check(String sender, @Nullable IdentityHeader header) {
        if (header == null) {
            return own.generation() == 0
                    ? Optional.empty() // a rolling upgrade may be in progress
                    : Optional.of(sender + " does not identify its data directory: it needs a newer version");
        }
        // A request to an unknown node names no recipient, and so hides that its sender is from a copy of the cluster.
        boolean isFirstContact = known(sender) == null && (own.generation() > 0 || firstReadyMillis() == 0);
        Optional<String> rejection = checkSender(sender, header, header.recipient() != null || isFirstContact)
                .map(conflict -> conflict.describe(sender))
                .or(() -> checkSelf(header).map(conflict -> conflict.describe(nodeId)));
        // A sole voter expects no calls. It may be a copy from before its cluster grew.
        boolean isSuspect = rejection.isPresent() || (stored.members().size() <= 1 && !sender.equals(nodeId));
        if (isSuspect && conflictingCallers.size() < MAX_CALLERS) {
            header.findAddress().ifPresent(conflictingCallers::add);
        }
        return rejection;
    }

    /** Returns why the sender may not act as a member. If it may, remembers its version. */
    Optional<IdentityConflict> checkSender(String sender, IdentityHeader header) {
        return checkSender(sender, header, true);
    }

    private Optional<IdentityConflict> checkSender(String sender, IdentityHeader header, boolean remember) {
        if (isForeign(header.bootstrap())) {
            return Optional.of(IdentityConflict.FOREIGN);
        }
        if (sender.equals(nodeId)
                && header.process() != process
                && header.sender().equals(own)) {
            cloned = header.sender();
            return Optional.of(IdentityConflict.CLONE);
        }
        if (header.forked() || contradicts(header)) {
            reportedCommits.remove(header.process());
            return Optional.of(IdentityConflict.FORKED);
        }
        boolean isUnexpected = hasQuorum() && !header.sender().equals(known(sender));
        if (checkSelf(header).isPresent()) {
            // A node that appears with an unknown version cannot stop a member that has a quorum.
            return isUnexpected
                    ? Optional.of(IdentityConflict.FORKED)
                    : header.sender().findConflict(known(sender), header.process());
        }
        // An earlier process may have written this version in a quorum of copies.
        boolean isUnproven = isUnexpected && header.sender().writer() != header.process();
        if (remember && !isUnproven && header.sender().generation() > 0) { // at 0 it may never become a voter
            learn(sender, header.sender());
        }
        Optional<IdentityConflict> conflict = header.sender().findConflict(known(sender), header.process());
        boolean isCredible = !hasBeenReady || header.sender().equals(known(sender));
        if (conflict.isEmpty() && isCredible && header.committed() != null && reportedCommits.size() < MAX_KNOWN) {
            reportedCommits.merge(
                    header.process(),
                    header.committed(),
                    (before, next) -> next.last() > before.last() ? next : before);
        }
        return conflict;
    }

    /** Returns true if the sender and this node have committed different entries at one index. */
    private boolean contradicts(IdentityHeader header) {
        CommittedRange range = committed;
        return range != null && header.committed() != null && range.contradicts(header.committed());
    }

    /** Returns why this node may not act as a member, according to a sender that {@link #checkSender} has accepted. */
    Optional<IdentityConflict> checkSelf(IdentityHeader header) {
        return own.findConflict(header.recipient(), process);
    }

    /** Remembers the directories that a Raft configuration names. The removal of their predecessors is already committed. */
    public void onConfiguration(Collection<VoterId> voters) {
        voters.stream()
                .filter(voter -> voter.joinIndex() > 0)
                .forEach(voter -> learn(voter.nodeId(), DirectoryVersion.initial(voter)));
    }

    private void learn(String node, DirectoryVersion version) {
        DirectoryVersion known = others.get(node);
        if (!node.equals(nodeId) && (known == null ? others.size() < MAX_KNOWN : version.isNewerThan(known))) {
            others.merge(node, version, (before, next) -> next.isNewerThan(before) ? next : before);
        }
    }

    /**
     * Stores what has changed. If this node is a ready voter, also increments its generation after a start, a membership change or a call
     * from a clone, so that the other members reject all earlier copies. An outdated copy cannot overtake: it gets no quorum,
     * and a sole voter, which needs none, does not count its starts.
     *
     * @param members the committed voters if this node is one of them and is ready; otherwise empty
     * @param countsGenerations false only in tests, for a member like those below feature level 10
     */
    public synchronized void save(Set<String> members, boolean countsGenerations, long wallMillis) throws IOException {
        ready = !members.isEmpty();
        hasBeenReady |= ready;
        boolean mayHaveCopies = members.size() > 1 && (own.writer() != process || own.equals(cloned));
        if (ready) {
            boolean isDue = own.generation() == 0 || mayHaveCopies || !members.equals(stored.members());
            DirectoryVersion version = countsGenerations && isDue ? own.next(process) : own;
            write(
                    version,
                    members,
                    isDue ? Set.of() : stored.reporters(),
                    firstReadyMillis() == 0 ? wallMillis : firstReadyMillis());
        } else if (!others.isEmpty()) {
            write(own, stored.members(), stored.reporters(), firstReadyMillis());
        }
    }

    /** Stores addresses that the next start must query. */
    synchronized void saveReporters(Set<HostPort> reporters) throws IOException {
        write(own, stored.members(), reporters, firstReadyMillis());
    }

    private void write(DirectoryVersion version, Set<String> members, Set<HostPort> reporters, long firstReadyMillis)
            throws IOException {
        Map<String, DirectoryVersion> all = new HashMap<>(others);
        all.put(nodeId, version);
        KnownVoters next = new KnownVoters(all, members, reporters, firstReadyMillis);
        if (!next.equals(stored)) {
            store.write(next);
            stored = next;
            own = version; // only now, so that no other node knows a generation that a crash could lose
        }
    }

    /** Returns the node ids of the voters when this node was last ready, or an empty set if they are unknown. */
    public Set<String> lastMembers() {
        return stored.members();
    }

    private boolean hasQuorum() {
        return ready && stored.members().size() > 1 && !isSuspended();
    }

    @Override
    public boolean isSuspended() {
        return stopping || pauses.hasUncheckedPause();
    }

    PauseDetector pauses() {
        return pauses;
    }

    /** Excludes this node from Raft for the time that its process needs to stop. */
    void onStopping() {
        stopping = true;
    }

    void setForked(boolean forked) {
        this.forked = forked;
    }

    long firstReadyMillis() {
        return stored.firstReadyMillis();
    }

    /** Returns true if this process has been a ready voter. */
    boolean hasBeenReady() {
        return hasBeenReady;
    }

    String nodeId() {
        return nodeId;
    }

    boolean isForeign(String otherBootstrap) {
        return !bootstrap.equals(otherBootstrap);
    }

    @Nullable
    DirectoryVersion known(String node) {
        return node.equals(nodeId) ? own : others.get(node);
    }

    /** Returns the live set of the peer addresses from which rejected or unexpected messages came. */
    Set<HostPort> conflictingCallers() {
        return conflictingCallers;
    }
}

package io.serviceregistry.node.membership;

import io.serviceregistry.node.identity.VoterId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** The membership state of this node. Each transition is persisted before it becomes visible. Thread-safe. */
public final class LocalMembership {
    private final String nodeId;
    private final List<String> configured;
    private final MembershipStore store;
    private volatile BootstrapConsent consent = BootstrapConsent.ON_REQUEST;

    /**
     * @param configured the ids of the configured members, including this node
     */
    public LocalMembership(String nodeId, Collection<String> configured, MembershipStore store) {
        this.nodeId = nodeId;
        this.configured = List.copyOf(configured);
        this.store = store;
    }

    /** Returns the identity and membership state that this node reports to other nodes. */
    public MembershipInfo info() {
        return new MembershipInfo(nodeId, new TreeSet<>(configured), store.current(), consent);
    }

    public VoterId voterId() {
        MembershipRecord record = store.current();
        return new VoterId(nodeId, record.joinIndex(), record.incarnation());
    }

    /** Sets the condition under which this node, and the nodes that query it, bootstrap an empty cluster. Not persisted. */
    public void setConsent(BootstrapConsent newConsent) {
        consent = newConsent;
    }

    /**
     * Returns true if the configured members are the nodes that bootstrapped the cluster, so that Raft may use them while its log has no
     * configuration. A list that was edited since then could give this node a majority of its own.
     */
    public boolean hasInitialVoters() {
        Set<String> founders = store.current().bootstrapNodes().keySet();
        return phase() == NodeMembershipPhase.FOUNDER
                && (founders.isEmpty() || founders.equals(Set.copyOf(configured)));
    }

    public NodeMembershipPhase phase() {
        return store.current().phase();
    }

    /** Records that this node bootstraps the cluster with the given nodes. Does nothing unless the node is new. Blocks on disk I/O. */
    public synchronized void bootstrap(SortedMap<String, String> bootstrapNodes) throws IOException {
        if (phase() == NodeMembershipPhase.NEW) {
            store.write(store.current().asBootstrapNode(bootstrapNodes));
            notifyAll();
        }
    }

    /**
     * Accepts an invitation to join the cluster. Idempotent. Blocks on disk I/O.
     *
     * @param replacement true if the invitation is part of replacing this node's lost disk
     * @return the join index of this node's {@link VoterId}, which is that of the first invitation
     * @throws InviteRejectedException if the invitation is for another data directory, or the node is neither new nor already invited to
     *     this cluster
     */
    public synchronized long accept(
            String incarnation, Map<String, String> bootstrapNodes, boolean replacement, long joinIndex)
            throws InviteRejectedException, IOException {
        MembershipRecord record = store.current();
        if (!record.incarnation().equals(incarnation)) {
            throw new InviteRejectedException(
                    "the data directory of " + nodeId + " is no longer the one that was invited");
        }
        switch (record.phase()) {
            case NEW -> {
                if (record.isRestored()) {
                    throw new InviteRejectedException(nodeId
                            + " was restored from a backup; to be added to a cluster it needs an empty data directory");
                }
                store.write(
                        record.asJoined(bootstrapNodes, joinIndex).withReplacing(replacement || record.replacing()));
                notifyAll();
            }
            case JOINED -> {
                if (!record.bootstrapNodes().equals(bootstrapNodes)) {
                    throw new InviteRejectedException(nodeId + " has joined another cluster of the same name");
                }
            }
            case FOUNDER -> throw new InviteRejectedException(nodeId + " already belongs to a cluster");
            case REMOVED ->
                throw new InviteRejectedException(
                        nodeId + " was removed; to be added again it needs an empty data directory");
        }
        return store.current().joinIndex();
    }

    /** Returns true while this node's data directory is replacing a lost one. */
    public boolean isReplacing() {
        return store.current().replacing();
    }

    /** Records that this node's data directory replaces a lost one, if the node is still new. Blocks on disk I/O. */
    synchronized void startReplacement() throws IOException {
        if (phase() == NodeMembershipPhase.NEW && !isReplacing()) {
            store.write(store.current().withReplacing(true));
        }
    }

    /** Records that the replacement of this node's lost disk is complete, and that it is a voter again. Blocks on disk I/O. */
    public synchronized void finishReplacement() throws IOException {
        if (phase() != NodeMembershipPhase.NEW && isReplacing()) {
            store.write(store.current().withReplacing(false));
        }
    }

    /** Records that this node was removed from the cluster. Blocks on disk I/O. */
    public synchronized void markRemoved() throws IOException {
        store.write(store.current().asRemoved());
    }

    /** Waits until this node has left the given phase, or until the timeout elapses. */
    public synchronized void awaitChange(NodeMembershipPhase from, long millis) throws InterruptedException {
        if (phase() == from) {
            wait(millis);
        }
    }
}

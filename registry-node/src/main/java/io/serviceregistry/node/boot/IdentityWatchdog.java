package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.identity.IdentityMonitor;
import io.serviceregistry.node.identity.Refusal;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Stops a running node whose data directory the cluster rejects, and otherwise stores the directory versions. Blocks on disk I/O. */
record IdentityWatchdog(VoterComponents voter, NodeComponents node) implements Runnable {
    /** Short enough that a member with an empty directory gets several calls before it would bootstrap on its own. */
    static final Duration PERIOD = Duration.ofMillis(250);

    @Override
    public void run() {
        IdentityMonitor monitor = voter.identities;
        monitor.identity().onConfiguration(voter.raft.voters());
        List<ClusterMember> members = node.roster.members();
        Set<HostPort> addresses = peerAddresses(members);
        // The log still has the addresses from before a move.
        Set<HostPort> former = peerAddresses(voter.raft.members());
        former.removeAll(addresses);
        addresses.addAll(voter.formerAddresses.poll(former));
        try {
            Optional<Refusal> refusal =
                    monitor.findRefusal(members.stream().map(ClusterMember::id).collect(Collectors.toSet()));
            if (refusal.isPresent()) {
                monitor.rememberReporters(addresses);
                node.faults.onFault(FaultKind.WRONG_DIRECTORY, refusal.get().message(), null);
            } else {
                monitor.identity()
                        .save(
                                votersIfReady(node.self.status()),
                                node.hooks.identifiesDirectories(),
                                node.clock.wallMillis());
                var unused = monitor.poll(addresses);
            }
        } catch (IOException e) {
            node.faults.onDiskFailure("the directory versions of the members cannot be written", e);
        }
    }

    private Set<HostPort> peerAddresses(List<ClusterMember> members) {
        return members.stream()
                .filter(member -> !member.id().equals(node.config.node().id()))
                .map(ClusterMember::peer)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private Set<String> votersIfReady(StatusResponse status) {
        return status.getReady() && voter.raft.isInConfiguration()
                ? voter.raft.consensus().committedVoters().orElse(Collections.emptySortedSet())
                : Set.of();
    }
}

package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Nodes that query each other's identities in memory. A bootstrap whose name contains "recovery" has replaced the nodes that run at its
 * start, and has a cluster id of its own if the name starts with that word.
 */
final class SimIdentityNetwork {
    static final Set<String> THREE = Set.of("n1", "n2", "n3");
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final Map<HostPort, SimNode> nodes = new HashMap<>();
    private int processes;

    Set<HostPort> addresses() {
        return nodes.keySet();
    }

    void stopAll() {
        nodes.clear();
    }

    SimNode start(VoterId voter, String bootstrap) {
        return new SimNode(voter, bootstrap, KnownVoters.NONE);
    }

    SimNode founder(String id, String bootstrap) {
        return start(new VoterId(id, 0, bootstrap + id), bootstrap);
    }

    /** One process, at an address of its own. */
    final class SimNode implements IdentityProbeClient, RefusalStore {
        final HostPort address = new HostPort("host", ++processes);
        final ManualClock clock = new ManualClock();
        private final VoterId voter;
        private final String bootstrap;
        final MemberIdentity identity;
        final IdentityMonitor monitor;
        KnownVoters disk;
        boolean hung;

        /** False for a node that runs an earlier release, or has not joined yet. */
        boolean sendsIdentity = true;

        final List<HostPort> queried = new ArrayList<>();
        final Set<HostPort> connections = new HashSet<>();
        private boolean waiting = true;
        Optional<Refusal> refused = Optional.empty();

        SimNode(VoterId voter, String bootstrap, KnownVoters stored) {
            this.voter = voter;
            this.bootstrap = bootstrap;
            this.disk = stored;
            this.identity =
                    new MemberIdentity(voter, bootstrap, processes, address, stored, next -> disk = next, clock);
            this.monitor = new IdentityMonitor(
                    identity,
                    this,
                    bootstrap.contains("recovery") ? Set.copyOf(nodes.keySet()) : Set.of(),
                    this,
                    ELECTION_TIMEOUT,
                    clock);
            nodes.put(address, this);
        }

        SimNode ready(Set<String> members) throws IOException {
            return ready(members, true);
        }

        SimNode ready(Set<String> members, boolean finalized) throws IOException {
            waiting = false;
            monitor.onRunning();
            identity.save(members, finalized, processes);
            return this;
        }

        SimNode stop() {
            nodes.remove(address);
            return this;
        }

        /** Makes a stopped node respond again at its address, as after a partition. */
        void reconnect() {
            nodes.put(address, this);
        }

        SimNode startCopy() {
            SimNode copy = new SimNode(voter, bootstrap, disk);
            copy.refused = refused;
            return copy;
        }

        boolean accepts(SimNode sender) {
            return identity.findRejection(sender.voter.nodeId(), sender.identity.headerFor(voter.nodeId()))
                    .isEmpty();
        }

        @Override
        public Optional<Refusal> find() {
            return refused;
        }

        @Override
        public void write(Refusal reason) {
            refused = Optional.of(reason);
        }

        String refusal(Set<String> voters) throws IOException {
            monitor.poll(nodes.keySet());
            return monitor.findRefusal(voters).map(Refusal::message).orElse("");
        }

        @Override
        public CompletableFuture<IdentityProbeClient.Response> probe(HostPort target, Duration timeout) {
            queried.add(target);
            connections.add(target);
            SimNode other = nodes.get(target);
            if (other == null) {
                return CompletableFuture.failedFuture(new IOException("connection refused"));
            }
            if (other.hung) {
                CompletableFuture<IdentityProbeClient.Response> response = new CompletableFuture<>();
                var unused = new ManualScheduler(clock)
                        .schedule(
                                () -> response.completeExceptionally(new IOException("timed out")),
                                Math.max(0, timeout.toNanos()),
                                TimeUnit.NANOSECONDS);
                return response;
            }
            other.accepts(this);
            IdentityHeader header = IdentityHeader.parse(other.identity.headerFor(voter.nodeId()))
                    .orElseThrow();
            return CompletableFuture.completedFuture(new IdentityProbeClient.Response(
                    other.voter.nodeId(),
                    other.bootstrap,
                    other.sendsIdentity ? header : null,
                    other.waiting,
                    lineageOf(other)));
        }

        private Lineage lineageOf(SimNode other) {
            if (bootstrap.equals(other.bootstrap)) {
                return Lineage.SAME;
            }
            if (bootstrap.startsWith("recovery")) {
                return other.bootstrap.startsWith("recovery") ? Lineage.BOTH_RECOVERED : Lineage.ONLY_THIS_RECOVERED;
            }
            return other.bootstrap.startsWith("recovery") ? Lineage.ONLY_OTHER_RECOVERED : Lineage.SAME;
        }

        @Override
        public void retainConnections(Set<HostPort> addresses) {
            connections.retainAll(addresses);
        }

        @Override
        public void close() {
            connections.clear();
        }
    }
}

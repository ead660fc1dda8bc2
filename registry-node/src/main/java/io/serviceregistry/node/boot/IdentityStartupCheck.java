package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.IdentityMonitor;
import io.serviceregistry.node.identity.Refusal;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.net.listener.PortInUseException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the other nodes before Raft opens an existing data directory, and waits for as long as they show that it is the wrong one. If no
 * node responds, the node starts, and {@link IdentityWatchdog} continues the check.
 */
record IdentityStartupCheck(NodeConfig config, IdentityMonitor monitor, WaitingNode waiting) {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityStartupCheck.class);

    /** How long the check waits for the remaining nodes after a ready one has responded, so that an unresponsive node hardly delays a restart. */
    private static final long STRAGGLER_MILLIS = 300;

    /**
     * @param book the stored addresses, including the one at which this directory ran last, where the original of a clone responds
     * @param listenTime how long a sole voter listens for calls, in case it is a copy from before its cluster grew
     */
    void await(Collection<AddressBookEntry> book, Duration listenTime)
            throws IOException, PortInUseException, InterruptedException {
        Set<String> voters = new HashSet<>(monitor.identity().lastMembers());
        if (voters.isEmpty()) {
            config.cluster().members().forEach(member -> voters.add(member.id()));
        }
        List<ClusterMember> nodes = Stream.concat(
                        config.cluster().members().stream(),
                        book.stream()
                                .filter(entry -> voters.contains(entry.nodeId()))
                                .map(entry -> new ClusterMember(entry.nodeId(), entry.addresses())))
                .toList();
        Set<HostPort> addresses = nodes.stream().map(ClusterMember::peer).collect(Collectors.toSet());
        // A single node that has not moved would only query its own port.
        Map<HostPort, CompletableFuture<Boolean>> probes = monitor.poll(addresses.size() == 1 ? Set.of() : addresses);
        awaitResponses(probes.values());
        nodes.stream()
                .filter(node -> node.id().equals(config.node().id()))
                .flatMap(node -> Stream.ofNullable(probes.get(node.peer())))
                .forEach(CompletableFuture::join);
        Duration delay = voters.size() == 1 ? listenTime : Duration.ZERO;
        if (!mayStart(voters) || !delay.isZero()) {
            waiting.await(monitor.identity(), Optional.empty(), waited -> {
                awaitResponses(monitor.poll(probes.keySet()).values());
                return mayStart(voters) && waited.compareTo(delay) >= 0;
            });
        }
    }

    private void awaitResponses(Collection<CompletableFuture<Boolean>> probes) {
        CompletableFuture<Void> all = CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new));
        for (CompletableFuture<Boolean> probe : probes) {
            var unused = probe.thenApply(
                    accepted -> accepted ? all.completeOnTimeout(null, STRAGGLER_MILLIS, TimeUnit.MILLISECONDS) : all);
        }
        all.join();
        if (monitor.isNewRecovery() || !monitor.rejoinsQuorum()) {
            // The slowest response may be from the former cluster, or from the only node that has the latest writes.
            probes.forEach(CompletableFuture::join);
        }
    }

    private boolean mayStart(Set<String> voters) throws IOException {
        Optional<String> refusal = monitor.findRefusal(voters).map(Refusal::message);
        if (refusal.isPresent() && waiting.setReason(refusal.get())) {
            LOG.error(
                    "Node {} does not start on {}: {}",
                    config.node().id(),
                    config.node().dataDir(),
                    refusal.get());
        }
        return refusal.isEmpty();
    }
}

package io.serviceregistry.cli.agent.consul.upstream;

import static io.serviceregistry.cli.agent.consul.upstream.UpstreamAddresses.portOf;
import static io.serviceregistry.cli.agent.consul.upstream.UpstreamAddresses.withPort;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the Consul API at the host of a configured gRPC address that is not a member's own: a load balancer, a port mapping or a replica.
 * The nodes do not know that host's ports, so two are probed. The first has the same distance from the configured port as the node's Consul
 * port has from its gRPC port. The second is the node's Consul port itself. It is only the second choice, because it leads past a load
 * balancer that shares its host with the node.
 *
 * <p>The probes run in the background, and the route changes only in {@link #update} and {@link #applySearch}. Confined to one thread.
 */
final class BalancerRoute {
    /** Covers the first TLS handshake of a cold JVM. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private enum Certainty {
        /** No port has responded, or the node's gRPC port is not known yet. */
        NONE,
        SECOND_CHOICE,
        FIRST_CHOICE
    }

    private record Target(String address, Certainty certainty) {
        boolean isConfirmed() {
            return certainty != Certainty.NONE;
        }
    }

    private final String grpcAddress;
    private Target target = new Target("", Certainty.NONE);
    private CompletableFuture<Target> search = CompletableFuture.completedFuture(target);

    BalancerRoute(String grpcAddress) {
        this.grpcAddress = grpcAddress;
    }

    /** Returns the last known address of the Consul API, which is a guess unless it {@link #isConfirmed}. */
    Optional<String> findAddress() {
        return Optional.of(target.address()).filter(address -> !address.isEmpty());
    }

    boolean isConfirmed() {
        return target.isConfirmed();
    }

    /** Completes when the latest search ends, with true if an address is confirmed. */
    CompletableFuture<Boolean> searchResult() {
        return search.thenApply(Target::isConfirmed);
    }

    /** Returns true if a search has confirmed an address that the route does not use yet. */
    boolean hasNewAddress() {
        Target found = search.getNow(target);
        return found.isConfirmed() && !found.equals(target);
    }

    /** Uses the result of the latest search, if that has ended. */
    void applySearch() {
        target = search.getNow(target);
    }

    /** Starts a search from the advertised addresses of the node that has responded at the configured address, unless one is running. */
    void update(String nodeGrpc, String nodeConsul, ConsulApiProbe probe) {
        if (search.isDone() && UpstreamAddresses.isValid(nodeConsul)) {
            applySearch();
            search = startSearch(nodeGrpc, nodeConsul, probe);
        }
    }

    private CompletableFuture<Target> startSearch(String nodeGrpc, String nodeConsul, ConsulApiProbe probe) {
        String second = withPort(grpcAddress, portOf(nodeConsul));
        Target fallback = isConfirmed() ? target : new Target(second, Certainty.NONE);
        if (!UpstreamAddresses.isValid(nodeGrpc)) {
            return CompletableFuture.completedFuture(fallback);
        }
        String first = withPort(grpcAddress, portOf(grpcAddress) + portOf(nodeConsul) - portOf(nodeGrpc));
        if (isConfirmedAt(first)) {
            return CompletableFuture.completedFuture(new Target(first, Certainty.FIRST_CHOICE));
        }
        // Once a first choice has responded, a failure of the load balancer is no reason to go past it.
        boolean onlyFirst =
                target.certainty() == Certainty.FIRST_CHOICE || second.equals(first) || isConfirmedAt(second);
        return probe.findFirst(onlyFirst ? List.of(first) : List.of(first, second), PROBE_TIMEOUT)
                .thenApply(found -> found.map(address -> new Target(
                                address, address.equals(first) ? Certainty.FIRST_CHOICE : Certainty.SECOND_CHOICE))
                        .orElse(fallback));
    }

    private boolean isConfirmedAt(String address) {
        return isConfirmed() && address.equals(target.address());
    }
}

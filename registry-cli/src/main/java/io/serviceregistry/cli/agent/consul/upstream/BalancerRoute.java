package io.serviceregistry.cli.agent.consul.upstream;

import static io.serviceregistry.cli.agent.consul.upstream.UpstreamAddresses.portOf;
import static io.serviceregistry.cli.agent.consul.upstream.UpstreamAddresses.withPort;

import java.time.Duration;
import java.util.Optional;

/**
 * Finds the Consul API at the host of a configured gRPC address that is not a member's own: a load balancer, a port mapping or a replica.
 * The nodes do not know that host's ports, so two are probed. The first has the same distance from the configured port as the node's Consul
 * port has from its gRPC port. The second is the node's Consul port itself. It is only the second choice, because it leads past a load
 * balancer that shares its host with the node.
 *
 * <p>Blocks, and is confined to one thread.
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

    private final String grpcAddress;
    private String consulAddress = "";
    private Certainty certainty = Certainty.NONE;

    BalancerRoute(String grpcAddress) {
        this.grpcAddress = grpcAddress;
    }

    /** Returns the last known address of the Consul API, which is a guess unless it {@link #isConfirmed}. */
    Optional<String> findAddress() {
        return Optional.of(consulAddress).filter(address -> !address.isEmpty());
    }

    boolean isConfirmed() {
        return certainty != Certainty.NONE;
    }

    /** Updates the route from the advertised addresses of the node that has responded at the configured address. */
    void update(String nodeGrpc, String nodeConsul, ConsulApiProbe probe) {
        if (!UpstreamAddresses.isValid(nodeConsul)) {
            return;
        }
        String second = withPort(grpcAddress, portOf(nodeConsul));
        if (UpstreamAddresses.isValid(nodeGrpc)) {
            String first = withPort(grpcAddress, portOf(grpcAddress) + portOf(nodeConsul) - portOf(nodeGrpc));
            if (confirm(first, Certainty.FIRST_CHOICE, probe)
                    || certainty == Certainty.FIRST_CHOICE // a failure of the load balancer is no reason to go past it
                    || (!second.equals(first) && confirm(second, Certainty.SECOND_CHOICE, probe))) {
                return;
            }
        }
        if (!isConfirmed()) {
            consulAddress = second;
        }
    }

    private boolean confirm(String address, Certainty choice, ConsulApiProbe probe) {
        if ((isConfirmed() && address.equals(consulAddress))
                || probe.responds(address, PROBE_TIMEOUT).join()) {
            consulAddress = address;
            certainty = choice;
            return true;
        }
        return false;
    }
}

package io.serviceregistry.cli.agent.consul.upstream;

import static io.serviceregistry.cli.agent.consul.upstream.UpstreamAddresses.portOf;
import static io.serviceregistry.cli.agent.consul.upstream.UpstreamAddresses.withPort;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the Consul API at the host of a configured gRPC address that is not a member's own: a load balancer, a port mapping or a replica.
 * Only the port that the node behind that address reports is probed. The nodes cannot know any other, so the user must configure it.
 *
 * <p>The probe runs in the background, and the route changes only in {@link #update} and {@link #applyProbe}. Confined to one thread.
 */
final class BalancerRoute {
    /** Covers the first TLS handshake of a cold JVM. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final String grpcAddress;
    /** The address of the latest probe, or empty before the first one. */
    private String probed = "";
    /** The last address at which a probe has succeeded, or empty. */
    private String confirmed = "";

    private CompletableFuture<Boolean> probeResult = CompletableFuture.completedFuture(false);
    private boolean probeFailed;

    BalancerRoute(String grpcAddress) {
        this.grpcAddress = grpcAddress;
    }

    /** Returns the address of the Consul API, or empty if no probe has confirmed one. */
    Optional<String> findAddress() {
        return Optional.of(confirmed).filter(address -> !address.isEmpty());
    }

    /** Returns the address of the latest probe, if a probe has failed and none has succeeded. */
    Optional<String> findFailedAddress() {
        return probeFailed && confirmed.isEmpty() ? Optional.of(probed) : Optional.empty();
    }

    /** Completes when the latest probe ends, with true if it has succeeded. */
    CompletableFuture<Boolean> probeResult() {
        return probeResult;
    }

    /** Returns true if a probe has confirmed an address that the route does not use yet. */
    boolean hasNewAddress() {
        return probeResult.getNow(false) && !probed.equals(confirmed);
    }

    /** Uses the result of the latest probe, if that has ended. */
    void applyProbe() {
        if (probeResult.isDone() && !probed.isEmpty()) {
            probeFailed = !probeResult.join();
            confirmed = probeFailed ? confirmed : probed;
        }
    }

    /** Probes the port of the Consul address that the node has reported, unless that port is confirmed or a probe is running. */
    void update(String nodeConsul, ConsulApiProbe probe) {
        if (probeResult.isDone() && UpstreamAddresses.isValid(nodeConsul)) {
            applyProbe();
            probed = withPort(grpcAddress, portOf(nodeConsul));
            probeResult = probed.equals(confirmed)
                    ? CompletableFuture.completedFuture(true)
                    : probe.responds(probed, PROBE_TIMEOUT);
        }
    }
}

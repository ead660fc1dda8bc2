package io.serviceregistry.node.health;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HttpOutcome;
import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.internal.SystemErrors;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.net.limits.ReconnectPolicy.BalancerState;
import io.serviceregistry.node.time.Clock;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether a client that reconnects would still be served, by requesting {@code /readyz} through {@code node.balancer-address}. It
 * never connects to an address that a client has named. Thread-safe and non-blocking.
 *
 * <p>Only a rejection shows that no node is ready. On Kubernetes, the node's own host forwards the probe to the other pods, so a partition
 * makes it time out although clients are served. That host may also still list this node, which rejects the probe, so any other recent result
 * outweighs a rejection.
 *
 * <p>The certificate is not verified, because it need not name that address. The request has no credentials.
 */
public final class BalancerProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Outlasts some probes that the load balancer sends to unready nodes, but not the time before the first probe of the next outage. */
    private static final long VALIDITY_NANOS = Duration.ofSeconds(3).toNanos();

    /** With an explicit status, the probe follows no redirect. */
    private static final HttpProbeSpec REQUEST = new HttpProbeSpec("", "/readyz", Map.of(), List.of(200), "");

    private static final ProbeGroup GROUP = new ProbeGroup("", "balancer");

    private final Optional<HostPort> address;
    private final boolean tls;
    private final LazyCheckEngine probes;
    private final Clock clock;
    private volatile long servesUntilNanos;
    private volatile long mayServeUntilNanos;
    private volatile long rejectsUntilNanos;

    public BalancerProbe(NodeConfig config, Clock clock) {
        this.address = config.node().balancer();
        this.tls = config.tls().mode().dialsTls();
        this.probes = new LazyCheckEngine(config, AddressFilter.ALLOW_ALL, new HealthCheckEngine.ProbeCounters());
        this.clock = clock;
        this.mayServeUntilNanos = clock.monotonicNanos();
        this.servesUntilNanos = mayServeUntilNanos;
        this.rejectsUntilNanos = mayServeUntilNanos;
    }

    /** Returns the state that the recent probes show, and starts another probe. Without an address, the load balancer may always serve. */
    public BalancerState poll() {
        if (address.isEmpty()) {
            return BalancerState.MAY_SERVE;
        }
        BalancerState state = state();
        ProbeTarget target = new ProbeTarget(address.get().host(), address.get().port(), tls, true);
        var unused = probes.engine()
                .request(target, REQUEST, LazyCheckEngine.TLS, GROUP, TIMEOUT)
                .thenApply(BalancerProbe::stateOf)
                .exceptionally(skipped -> BalancerState.MAY_SERVE)
                .thenAccept(this::onResult);
        return state;
    }

    @Override
    public void close() {
        probes.close();
    }

    private BalancerState state() {
        long nowNanos = clock.monotonicNanos();
        if (servesUntilNanos - nowNanos > 0) {
            return BalancerState.SERVES;
        }
        if (mayServeUntilNanos - nowNanos > 0) {
            return BalancerState.MAY_SERVE;
        }
        return rejectsUntilNanos - nowNanos > 0 ? BalancerState.REJECTS : BalancerState.UNKNOWN;
    }

    private static BalancerState stateOf(HttpOutcome outcome) {
        if (isRejection(outcome)) {
            return BalancerState.REJECTS;
        }
        return outcome.status() == 200 ? BalancerState.SERVES : BalancerState.MAY_SERVE;
    }

    /**
     * A Kubernetes Service without endpoints refuses the connection, or with Cilium fails it inside this host. A TCP load balancer without
     * servers closes or resets it.
     */
    private static boolean isRejection(HttpOutcome outcome) {
        Throwable error = outcome.error();
        return (outcome.status() != 0 && outcome.status() != 200)
                || error instanceof ClosedChannelException
                || SystemErrors.isConnectionRefused(error)
                || SystemErrors.isConnectionRejectedLocally(error)
                || SystemErrors.isConnectionReset(error);
    }

    private void onResult(BalancerState result) {
        long untilNanos = clock.monotonicNanos() + VALIDITY_NANOS;
        if (result == BalancerState.SERVES) {
            servesUntilNanos = untilNanos;
        } else if (result == BalancerState.REJECTS) {
            rejectsUntilNanos = untilNanos;
        } else {
            mayServeUntilNanos = untilNanos;
        }
    }
}

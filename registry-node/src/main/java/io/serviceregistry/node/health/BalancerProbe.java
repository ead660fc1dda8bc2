package io.serviceregistry.node.health;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether a client that reconnects would still be served, by requesting {@code /readyz} through {@code node.balancer-address}. It
 * never connects to an address that a client has named. Thread-safe and non-blocking.
 *
 * <p>The certificate is not verified, because it need not name that address. The request has no credentials, and a forged response only
 * causes the behavior of a node without the setting.
 */
public final class BalancerProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Outlasts some probes that the load balancer sends to failed nodes, but not the time before the first probe of the next outage. */
    private static final long VALIDITY_NANOS = Duration.ofSeconds(3).toNanos();

    /** With an explicit status, the probe follows no redirect. */
    private static final HttpProbeSpec REQUEST = new HttpProbeSpec("", "/readyz", Map.of(), List.of(200), "");

    private static final ProbeGroup GROUP = new ProbeGroup("", "balancer");

    private final Optional<HostPort> address;
    private final boolean tls;
    private final LazyCheckEngine probes;
    private final Clock clock;
    private volatile long validUntilNanos;

    public BalancerProbe(NodeConfig config, Clock clock) {
        this.address = config.node().balancer();
        this.tls = config.tls().mode().dialsTls();
        this.probes = new LazyCheckEngine(config, AddressFilter.ALLOW_ALL, new HealthCheckEngine.ProbeCounters());
        this.clock = clock;
        this.validUntilNanos = clock.monotonicNanos();
    }

    /** Returns true if a recent probe has reached a ready node, or if no address is set. Each call starts another probe. */
    public boolean mayReachReadyNode() {
        if (address.isEmpty()) {
            return true;
        }
        ProbeTarget target = new ProbeTarget(address.get().host(), address.get().port(), tls, true);
        HealthCheckEngine engine = probes.engine();
        var unused = engine.once(engine.http(target, REQUEST), GROUP, TIMEOUT, ProbeStatus.PASSING)
                .thenAccept(result -> {
                    if (result.health() == ProbeStatus.PASSING) {
                        validUntilNanos = clock.monotonicNanos() + VALIDITY_NANOS;
                    }
                });
        return validUntilNanos - clock.monotonicNanos() > 0;
    }

    @Override
    public void close() {
        probes.close();
    }
}

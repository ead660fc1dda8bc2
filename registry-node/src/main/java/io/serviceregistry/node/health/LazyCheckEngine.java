package io.serviceregistry.node.health;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HealthCheckEngine.ProbeCounters;
import io.serviceregistry.checks.PeriodicHealthCheck;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.checks.ProbeTls;
import io.serviceregistry.internal.tls.ProbeTrustManager;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.net.limits.PortLimits;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The health check engine of a node, created when the first probe needs it. Thread-safe. */
final class LazyCheckEngine {
    /** Callers choose the targets of probes, so a node must never present its own certificate to them. */
    static final ProbeTls TLS = ProbeTls.verifyingWith(() -> new ProbeTrustManager(null));

    private static final Logger LOG = LoggerFactory.getLogger(LazyCheckEngine.class);

    private final NodeConfig config;
    private final AddressFilter rule;
    private final ProbeCounters counters;
    private @Nullable HealthCheckEngine engine;
    private boolean closed;

    LazyCheckEngine(NodeConfig config, AddressFilter rule, ProbeCounters counters) {
        this.config = config;
        this.rule = rule;
        this.counters = counters;
    }

    PeriodicHealthCheck start(HealthCheckDefinition check, ProbeStatus initial, Consumer<ProbeResult> listener) {
        return engine().start(check.prober(engine(), TLS), check.group(), check.schedule(), initial, listener);
    }

    CompletableFuture<ProbeResult> once(HealthCheckDefinition check, ProbeStatus logged) {
        return engine().once(
                        check.prober(engine(), TLS),
                        check.group(),
                        check.schedule().timeout(),
                        logged);
    }

    synchronized void close() {
        closed = true;
        if (engine != null) {
            engine.close();
        }
    }

    synchronized HealthCheckEngine engine() {
        if (engine == null) {
            engine = new HealthCheckEngine(
                    config.node().id() + "-probes", rule, PortLimits.filesForProbes(config), counters, LOG::warn);
            if (closed) {
                engine.close(); // a closed engine runs no probes
            }
        }
        return engine;
    }
}

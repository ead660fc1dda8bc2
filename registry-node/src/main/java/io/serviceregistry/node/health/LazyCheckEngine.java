package io.serviceregistry.node.health;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.PeriodicHealthCheck;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.net.limits.PortLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The health check engine of a node, created when the first probe needs it. Thread-safe. */
final class LazyCheckEngine {
    private final NodeConfig config;
    private final AddressFilter rule;
    private final LongAdder started;
    private @Nullable HealthCheckEngine engine;
    private boolean closed;

    LazyCheckEngine(NodeConfig config, AddressFilter rule, LongAdder started) {
        this.config = config;
        this.rule = rule;
        this.started = started;
    }

    PeriodicHealthCheck start(HealthCheckDefinition check, ProbeStatus initial, Consumer<ProbeResult> listener) {
        return engine().start(counted(check), check.schedule(), initial, listener);
    }

    CompletableFuture<ProbeResult> once(HealthCheckDefinition check, @Nullable ProbeResult logged) {
        return engine().once(counted(check), check.schedule().timeout(), logged);
    }

    synchronized void close() {
        closed = true;
        if (engine != null) {
            engine.close();
        }
    }

    private HealthProber counted(HealthCheckDefinition check) {
        HealthProber prober = check.prober(engine());
        return () -> {
            started.increment();
            return prober.probe();
        };
    }

    private synchronized HealthCheckEngine engine() {
        if (engine == null) {
            int sockets = (int) Math.min(HealthCheckEngine.MAX_CONCURRENT_PROBES, PortLimits.filesForProbes(config));
            engine = new HealthCheckEngine(config.node().id() + "-probes", rule, sockets);
            if (closed) {
                engine.close(); // a closed engine runs no probes
            }
        }
        return engine;
    }
}

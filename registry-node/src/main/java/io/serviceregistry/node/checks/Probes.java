package io.serviceregistry.node.checks;

import io.serviceregistry.checks.AddressRule;
import io.serviceregistry.checks.CheckEngine;
import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.Prober;
import io.serviceregistry.checks.RunningCheck;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.connection.PortLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The health check engine of a node, created when the first probe needs it. Thread-safe. */
final class Probes {
    private final NodeConfig config;
    private final AddressRule rule;
    private final LongAdder begun;
    private @Nullable CheckEngine engine;
    private boolean closed;

    Probes(NodeConfig config, AddressRule rule, LongAdder begun) {
        this.config = config;
        this.rule = rule;
        this.begun = begun;
    }

    RunningCheck start(ProbedCheck check, Health initial, Consumer<Finding> listener) {
        return engine().start(counted(check), check.schedule(), initial, listener);
    }

    CompletableFuture<Finding> once(ProbedCheck check, @Nullable Finding logged) {
        return engine().once(counted(check), check.schedule().timeout(), logged);
    }

    synchronized void close() {
        closed = true;
        if (engine != null) {
            engine.close();
        }
    }

    private Prober counted(ProbedCheck check) {
        Prober prober = check.prober(engine());
        return () -> {
            begun.increment();
            return prober.probe();
        };
    }

    private synchronized CheckEngine engine() {
        if (engine == null) {
            int sockets = (int) Math.min(CheckEngine.MAX_UNDER_WAY, PortLimits.filesForProbes(config));
            engine = new CheckEngine(config.node().id() + "-probes", rule, sockets);
            if (closed) {
                engine.close(); // a closed engine runs no probes
            }
        }
        return engine;
    }
}

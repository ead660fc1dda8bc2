package io.serviceregistry.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import java.util.Set;

/** Registers Micrometer's standard JVM and process metrics: memory, garbage collection, threads, CPU, uptime and open files. */
final class ProcessMetrics implements AutoCloseable {
    /** Meters whose names violate the Prometheus naming rules. {@code process.cpu.usage} covers their purpose. */
    private static final Set<String> EXCLUDED = Set.of("process.cpu.time", "system.cpu.count");

    /** Listens to the JVM's garbage collectors until closed. */
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();

    ProcessMetrics(MeterRegistry registry) {
        registry.config().meterFilter(MeterFilter.deny(meter -> EXCLUDED.contains(meter.getName())));
        new JvmMemoryMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
    }

    @Override
    public void close() {
        gcMetrics.close();
    }
}

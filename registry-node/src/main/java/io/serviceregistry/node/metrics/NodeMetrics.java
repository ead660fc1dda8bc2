package io.serviceregistry.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.serviceregistry.node.metrics.MetricDefinition.Kind;
import io.serviceregistry.node.metrics.ScrapeResponse.Format;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * The metric registry of a node, including JVM and process metrics. Thread-safe.
 *
 * <p>Gauges and counters cost nothing until a scrape, which reads them on its own thread. Tags must
 * have few values: never use an id or a name from the catalog. Pass such series to {@link #scrape} instead.
 */
public final class NodeMetrics implements AutoCloseable {
    /** Latency histogram buckets, from a local read up to the longest time that a request may wait. */
    static final List<Duration> BUCKETS = LongStream.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000)
            .mapToObj(Duration::ofMillis)
            .toList();

    /** Meters whose names violate the Prometheus naming rules. {@code process.cpu.usage} covers their purpose. */
    private static final Set<String> EXCLUDED = Set.of("process.cpu.time", "system.cpu.count");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /** Listens to the JVM's garbage collectors until closed. */
    private final JvmGcMetrics gcMetrics = new JvmGcMetrics();

    /** Strong references to the counters' suppliers, which Micrometer references only weakly. */
    private final Map<Meter.Id, LongSupplier> counterSources = new ConcurrentHashMap<>();

    private final List<Runnable> beforeScrapes = new CopyOnWriteArrayList<>();

    public NodeMetrics() {
        registry.config().meterFilter(MeterFilter.deny(meter -> EXCLUDED.contains(meter.getName())));
        new JvmMemoryMetrics().bindTo(registry);
        gcMetrics.bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
    }

    /** Registers a gauge. {@code value} returns NaN if there is no value. {@code tags} are alternating names and values. */
    public void gauge(MetricDefinition metric, DoubleSupplier value, String... tags) {
        require(metric, metric.kind() == Kind.GAUGE || metric.kind() == Kind.SECONDS);
        Gauge.builder(metric.meter(), value::getAsDouble)
                .description(metric.description())
                .baseUnit(metric.kind() == Kind.SECONDS ? "seconds" : null)
                .tags(tags)
                .strongReference(true)
                .register(registry);
    }

    public void counter(MetricDefinition metric, LongSupplier count, String... tags) {
        require(metric, metric.kind() == Kind.COUNTER);
        FunctionCounter counter = FunctionCounter.builder(metric.meter(), count, LongSupplier::getAsLong)
                .description(metric.description())
                .tags(tags)
                .register(registry);
        counterSources.putIfAbsent(counter.getId(), count);
    }

    /** Removes the series of a gauge or counter that has the given tags. */
    public void remove(MetricDefinition metric, String... tags) {
        for (Meter meter : registry.find(metric.meter()).tags(tags).meters()) {
            registry.remove(meter);
            counterSources.remove(meter.getId());
        }
    }

    /** Returns the timer with the given tags, and registers it if it is new. */
    Timer timer(MetricDefinition metric, String... tags) {
        require(metric, metric.kind() == Kind.TIMER);
        return Timer.builder(metric.meter())
                .description(metric.description())
                .serviceLevelObjectives(BUCKETS.toArray(Duration[]::new))
                .tags(tags)
                .register(registry);
    }

    /** Returns the value of the counter with the given tags, or 0 if it is not registered. */
    long count(MetricDefinition metric, String... tags) {
        FunctionCounter counter = registry.find(metric.meter()).tags(tags).functionCounter();
        return counter == null ? 0 : (long) counter.count();
    }

    /** Returns the sum of the histograms of a timer metric over all its tags. */
    CumulativeLatencyHistogram latencies(MetricDefinition metric) {
        return CumulativeLatencyHistogram.of(registry.find(metric.meter()).timers());
    }

    /** Adds an action that the scraping thread runs before each scrape, for example to read a value that several gauges share. */
    public void beforeEachScrape(Runnable action) {
        beforeScrapes.add(action);
    }

    /** Returns all current metrics in the format that the Accept header prefers. Takes milliseconds: do not call it on an event loop. */
    public ScrapeResponse scrape(String accept, GaugeSeries... extra) {
        Format format = Format.preferred(accept);
        beforeScrapes.forEach(Runnable::run);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (GaugeSeries gauge : extra) {
            body.writeBytes(gauge.text().getBytes(StandardCharsets.UTF_8));
        }
        try {
            registry.scrape(body, format.contentType());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ScrapeResponse(format, body.toByteArray());
    }

    @Override
    public void close() {
        gcMetrics.close();
        registry.close();
    }

    private static void require(MetricDefinition metric, boolean kindFits) {
        if (!kindFits) {
            throw new IllegalArgumentException(metric + " is a " + metric.kind());
        }
    }
}

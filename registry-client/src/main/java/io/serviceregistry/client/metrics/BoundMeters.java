package io.serviceregistry.client.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one measured object in one meter registry. They hold a strong reference to the object until they are removed, so an
 * application need not retain a view that it only listens to.
 *
 * <p>Thread-safe.
 */
final class BoundMeters<T> {

    private final MeterRegistry registry;
    private final T subject;
    private final Tags tags;
    private final Queue<Meter> meters = new ConcurrentLinkedQueue<>();
    private volatile boolean removed;

    BoundMeters(MeterRegistry registry, T subject, Tags tags) {
        this.registry = registry;
        this.subject = subject;
        this.tags = tags;
    }

    /** Registers a function counter. Micrometer references the measured object only weakly here, but every object also has a gauge. */
    void counter(ClientMetric metric, Tags more, ToDoubleFunction<T> count) {
        keep(FunctionCounter.builder(metric.meter(), subject, count)
                .description(metric.description())
                .tags(tags.and(more))
                .register(registry));
    }

    void gauge(ClientMetric metric, Tags more, ToDoubleFunction<T> value) {
        keep(Gauge.builder(metric.meter(), subject, value)
                .description(metric.description())
                .tags(tags.and(more))
                .strongReference(true)
                .register(registry));
    }

    /** Registers an age gauge in the meter registry's base time unit. Its value is NaN while the age is unknown. */
    void age(ClientMetric metric, Function<T, @Nullable Duration> age) {
        keep(TimeGauge.builder(metric.meter(), subject, TimeUnit.NANOSECONDS, of -> {
                    Duration known = age.apply(of);
                    return known == null ? Double.NaN : known.toNanos();
                })
                .description(metric.description())
                .tags(tags)
                .strongReference(true)
                .register(registry));
    }

    Timer timer(ClientMetric metric, Tags more) {
        Timer timer = Timer.builder(metric.meter())
                .description(metric.description())
                .tags(tags.and(more))
                .register(registry);
        keep(timer);
        return timer;
    }

    /** Also removes a meter that a call registered while the others were being removed. */
    private void keep(Meter meter) {
        meters.add(meter);
        if (removed) {
            remove();
        }
    }

    void remove() {
        removed = true;
        for (Meter meter = meters.poll(); meter != null; meter = meters.poll()) {
            registry.remove(meter);
        }
    }
}

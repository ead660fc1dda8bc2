package io.serviceregistry.client.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.serviceregistry.client.RegistryClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Binds the metrics of a {@link RegistryClient} to Micrometer.
 *
 * <pre>{@code
 * new RegistryClientMetrics(client).bindTo(meterRegistry);
 * }</pre>
 *
 * <p>Every meter has the tag {@code client} with the client's name. Clients that share a meter registry need distinct names, because
 * Micrometer merges meters with equal names and tags. No other tag value comes from the registry or the application, so the number of
 * meters per client is bounded. Those of an RPC method appear with its first call. Only {@link ServiceViewMetrics} tags meters with service names.
 *
 * <p>The call timers record from the time of binding. All other meters read {@link RegistryClient#stats()} when they are scraped, and cost
 * nothing otherwise.
 *
 * <p>This class is thread-safe. Bound meters keep the client reachable until this binder is closed.
 */
public final class RegistryClientMetrics implements MeterBinder, AutoCloseable {

    private final RegistryClient client;
    private final Tags tags;
    private final Map<MeterRegistry, Bound> bound = new HashMap<>(); // guarded by this

    private record Bound(BoundMeters<RegistryClient> meters, CallTimers timers) {}

    /** Creates a binder for the client's metrics, without additional tags. */
    public RegistryClientMetrics(RegistryClient client) {
        this(client, List.of());
    }

    /** Creates a binder that adds the given tags to all of the client's metrics. */
    public RegistryClientMetrics(RegistryClient client, Iterable<Tag> tags) {
        this.client = client;
        this.tags = Tags.of("client", client.name()).and(tags);
    }

    /** Registers the client's meters. Has no effect if they are already bound to this meter registry. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (bound.containsKey(registry)) {
            return;
        }
        BoundMeters<RegistryClient> meters = new BoundMeters<>(registry, client, tags);
        CallTimers timers = new CallTimers(meters);
        new ClientStatsMeters(meters).bindAll();
        client.addCallObserver(timers);
        bound.put(registry, new Bound(meters, timers));
    }

    /** Removes the meters from all meter registries, so that a later client can reuse the name. May be called more than once. */
    @Override
    public synchronized void close() {
        bound.values().forEach(each -> {
            client.removeCallObserver(each.timers());
            each.meters().remove();
        });
        bound.clear();
    }
}

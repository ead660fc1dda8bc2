package io.serviceregistry.client.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import java.util.HashMap;
import java.util.Map;

/**
 * Binds the metrics of one {@link ServiceView} to Micrometer, tagged with its namespace and service. Intended for an application's few
 * critical dependencies: each view adds four meters, and {@link RegistryClientMetrics} already aggregates all views.
 *
 * <p>This class is thread-safe. Bound meters keep the view reachable until this binder is closed, so close it together with the view.
 */
public final class ServiceViewMetrics implements MeterBinder, AutoCloseable {

    private final ServiceView view;
    private final Tags tags;
    private final Map<MeterRegistry, BoundMeters<ServiceView>> bound = new HashMap<>(); // guarded by this

    /** Creates a binder for the metrics of a view that the given client opened. */
    public ServiceViewMetrics(RegistryClient client, ServiceView view) {
        this.view = view;
        ViewQuery query = view.query();
        this.tags = Tags.of("client", client.name(), "namespace", query.namespace(), "service", query.service());
    }

    /** Registers the view's meters. Has no effect if they are already bound to this meter registry. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (bound.containsKey(registry)) {
            return;
        }
        BoundMeters<ServiceView> meters = new BoundMeters<>(registry, view, tags);
        meters.age(ClientMetric.VIEW_AGE, of -> of.age().orElse(null));
        meters.gauge(ClientMetric.VIEW_FOLLOWING, Tags.empty(), of -> of.isConnected() ? 1 : 0);
        meters.gauge(
                ClientMetric.VIEW_INSTANCES,
                Tags.of("healthy", "true"),
                of -> of.current().healthy().size());
        meters.gauge(ClientMetric.VIEW_INSTANCES, Tags.of("healthy", "false"), of -> unhealthy(of.current()));
        bound.put(registry, meters);
    }

    /** Removes the view's meters from all meter registries. May be called more than once. */
    @Override
    public synchronized void close() {
        bound.values().forEach(BoundMeters::remove);
        bound.clear();
    }

    private static int unhealthy(ServiceSnapshot known) {
        return known.all().size() - known.healthy().size();
    }
}

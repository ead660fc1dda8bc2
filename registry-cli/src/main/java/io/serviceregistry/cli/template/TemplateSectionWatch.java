package io.serviceregistry.cli.template;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.ClusterDiscovery;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.internal.ServiceName;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Watches the instances that one section of a template selects. It is closed with its client. Not thread-safe. */
public final class TemplateSectionWatch {
    private final Supplier<ServiceSnapshot> current;
    private final Supplier<WatchState> state;
    private final BooleanSupplier stale;
    private final Supplier<List<String>> otherNamespaces;
    private final Consumer<Duration> awaitSynced;

    private TemplateSectionWatch(
            Supplier<ServiceSnapshot> current,
            Supplier<WatchState> state,
            BooleanSupplier stale,
            Supplier<List<String>> otherNamespaces,
            Consumer<Duration> awaitSynced) {
        this.current = current;
        this.state = state;
        this.stale = stale;
        this.otherNamespaces = otherNamespaces;
        this.awaitSynced = awaitSynced;
    }

    /** Starts watching one service, or all services of the namespace if the query has no service name. */
    public static TemplateSectionWatch open(RegistryClient client, TemplateSectionQuery section, CliClock clock) {
        ViewQuery query = section.view();
        ClusterDiscovery discovery = client.discovery(section.cluster());
        if (!query.service().isEmpty() && !query.namespace().equals(ServiceName.ALL_NAMESPACES)) {
            ServiceView view = discovery.view(query);
            return new TemplateSectionWatch(
                    view::current, view::state, view::isStale, view::otherNamespaces, view::awaitSynced);
        }
        InstanceWatch watch = discovery.watch(new WatchQuery(
                query.namespace(),
                query.service().isEmpty() ? List.of() : List.of(query.service()),
                InstanceFilter.ALL,
                query.selector(),
                ReadOptions.linearizable()));
        NamespaceSnapshots snapshots = new NamespaceSnapshots(!query.passingOnly());
        return new TemplateSectionWatch(
                () -> snapshots.of(watch.currentInCluster(), watch.restoredAtRevision(), clock.monotonicNanos()),
                watch::state,
                watch::isStale,
                List::of,
                watch::awaitSynced);
    }

    /** Returns the current snapshot, which is the same object until an instance changes. */
    public ServiceSnapshot current() {
        return current.get();
    }

    public WatchState state() {
        return state.get();
    }

    /** See {@link ServiceView#otherNamespaces}. */
    public List<String> otherNamespaces() {
        return otherNamespaces.get();
    }

    /** Returns true if the instances come from a stale mirror. */
    public boolean isStale() {
        return stale.getAsBoolean();
    }

    /** Returns true if the watch is connected to a node and receiving changes. */
    public boolean isConnected() {
        return state() instanceof WatchState.Following;
    }

    /** Waits for the first snapshot; throws as {@code ServiceView.awaitSynced} does. */
    public void awaitSynced(Duration timeout) {
        awaitSynced.accept(timeout);
    }
}
